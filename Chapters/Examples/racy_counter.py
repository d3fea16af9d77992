"""Increments a counter from five tasks. What's its final value?"""

import asyncio
import time


class Counter:
    def __init__(self):
        self.value = 0

    async def increment(self):
        current = self.value
        await asyncio.sleep(0.1)
        self.value = current + 1


async def main():
    start = time.monotonic()
    counter = Counter()
    async with asyncio.TaskGroup() as group:
        for _ in range(5):
            group.create_task(counter.increment())
    print(f"The counter is {counter.value}")
    print(f"Took {time.monotonic() - start:.2f} seconds")


asyncio.run(main())
