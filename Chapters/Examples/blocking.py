"""Reads two files while another task is runnable. When does it run?"""

import asyncio
import time


def read_blocking(name):
    time.sleep(0.2)
    return f"Finished reading {name}"


async def report(message):
    print(message)


async def main():
    first = asyncio.create_task(report("Task 1 ran"))
    print(read_blocking("a.txt"))
    await first

    second = asyncio.create_task(report("Task 2 ran"))
    print(await asyncio.to_thread(read_blocking, "b.txt"))
    await second


asyncio.run(main())
