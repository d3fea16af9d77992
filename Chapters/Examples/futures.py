"""Passes a reply from one task to another. When does the waiter wake up?"""

import asyncio


async def deliver_reply(future):
    print("Delivering the reply")
    future.set_result("A is up")
    print("Delivered the reply")


async def main():
    future = asyncio.get_running_loop().create_future()
    delivery = asyncio.create_task(deliver_reply(future))
    print("Waiting")
    print(await future)
    await delivery


asyncio.run(main())
