// Preloading this imitates a busy machine for a runner: its threads start late, and its backtrace
// takes longer than a call may block. The file at MARKER shows that a backtrace was delayed.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

struct thread {
  void *(*body)(void *);
  void *argument;
  sigset_t mask;
};

static bool is_runner(void) { return strstr(program_invocation_short_name, "Runner") != NULL; }

static void *start_late(void *pointer) {
  struct thread thread = *(struct thread *)pointer;
  free(pointer);
  if (is_runner()) sleep(1);
  pthread_sigmask(SIG_SETMASK, &thread.mask, NULL);
  return thread.body(thread.argument);
}

// As in glibc, a new thread blocks every signal until it first runs.
int pthread_create(pthread_t *id, const pthread_attr_t *attributes, void *(*body)(void *),
                   void *argument) {
  __typeof__(pthread_create) *create = dlsym(RTLD_NEXT, "pthread_create");
  struct thread *thread = malloc(sizeof *thread);
  sigset_t all, mask;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &mask);
  *thread = (struct thread){body, argument, mask};
  int result = create(id, attributes, start_late, thread);
  pthread_sigmask(SIG_SETMASK, &mask, NULL);
  return result;
}

// Swift's crash handler calls this after it has suspended the other threads.
int socketpair(int domain, int type, int protocol, int sockets[2]) {
  if (is_runner()) {
    close(creat(MARKER, 0600));
    sleep(7);
  }
  return syscall(SYS_socketpair, domain, type, protocol, sockets);
}
