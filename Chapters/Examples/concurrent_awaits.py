"""Pings two servers concurrently. Which lines could change places?"""

import asyncio
import time


async def ping(server, delay):
    print(f"Asking {server}")
    await asyncio.sleep(delay)
    print(f"{server} answered")
    return f"{server} is up"


async def ping_both():
    a, b = await asyncio.gather(ping("A", delay=0.3), ping("B", delay=0.1))
    print(a, "and", b)


async def main():
    start = time.monotonic()
    await ping_both()
    print(f"Took {time.monotonic() - start:.2f} seconds")


asyncio.run(main())
