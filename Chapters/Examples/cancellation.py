"""Cancels a task once. How many of its sleeps are interrupted?"""

import asyncio


async def sleep_twice():
    for number in (1, 2):
        try:
            await asyncio.sleep(0.2)
            print(f"Sleep {number} finished")
        except asyncio.CancelledError:
            print(f"Sleep {number} was interrupted")
    print("Reached the end")


async def main():
    task = asyncio.create_task(sleep_twice())
    await asyncio.sleep(0)  # A task that's canceled before it starts never runs.
    task.cancel()
    await task


asyncio.run(main())
