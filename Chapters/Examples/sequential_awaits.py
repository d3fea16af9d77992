"""Pings a slow server and a fast one. Which answers first?"""

import asyncio
import time


async def ping(server, delay):
    print(f"Asking {server}")
    await asyncio.sleep(delay)
    print(f"{server} answered")
    return f"{server} is up"


async def main():
    start = time.monotonic()
    a = await ping("A", delay=0.3)
    b = await ping("B", delay=0.1)
    print(a, "and", b)
    print(f"Took {time.monotonic() - start:.2f} seconds")


asyncio.run(main())
