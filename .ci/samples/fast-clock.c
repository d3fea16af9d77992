// Preloading this imitates a slower machine for the watchdog, by speeding up the clock that it reads.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (syscall(SYS_clock_gettime, clock, time) != 0) return -1;
  // On Linux, the clock of a particular thread has a negative ID.
  if (clock < 0) {
    long long nanoseconds = (time->tv_sec * 1000000000LL + time->tv_nsec) * SLOWDOWN;
    time->tv_sec = nanoseconds / 1000000000;
    time->tv_nsec = nanoseconds % 1000000000;
  }
  return 0;
}
