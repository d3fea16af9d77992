"""Starts a task from a function. Which of the two finishes first?"""

import asyncio


def start_ping(server):
    async def ask():
        print(f"Asking {server}")
        return f"{server} is up"

    task = asyncio.create_task(ask())
    print("Returning the task")
    return task


async def main():
    ping = start_ping("A")
    print("Waiting")
    print(await ping)
    print(await ping)  # Does this ask A again?


asyncio.run(main())
