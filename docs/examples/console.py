"""A BNG that reads its subscribers' events from the standard input. docs/guides/python-client.md shows how to run it.

Usage: console.py GATEWAY_ID, with these environment variables:
  NODES  the nodes' gRPC addresses, separated by commas
  CA     the file with the cluster's CA certificate
  KEY    an API key with the role bng
Each input line has the form: allocate|offer|confirm|decline|release SUBSCRIBER POOL [ADDRESS]
"""
import asyncio
import os
import sys
from pathlib import Path

from bng import Bng, Key
from nexus_client import CallError, Client


def stop_forwarding(key: Key, reason: str) -> None:
    """A real BNG removes the subscriber's route here, and ends the PPP or DHCP session."""
    print("end", key[0], reason)


async def handle(bng: Bng, line: str) -> None:
    words = line.split()
    try:
        match words:
            case ["allocate", subscriber, pool]:
                print("allocate", subscriber, (await bng.allocate((subscriber, pool))).ip)
            case ["offer", subscriber, pool]:
                print("offer", subscriber, (await bng.offer((subscriber, pool))).ip)
            case ["confirm", subscriber, pool, address]:
                print("confirm", subscriber, (await bng.confirm((subscriber, pool), address)).ip)
            case ["decline", subscriber, pool]:
                await bng.decline((subscriber, pool))
            case ["release", subscriber, pool]:
                await bng.release((subscriber, pool))
            case _:
                print("not an event:", *words)
    except CallError as error:
        print(*words[:2], "failed:", error)


async def main(gateway_id: str) -> None:
    client = Client(os.environ["NODES"].split(","), Path(os.environ["CA"]).read_bytes(), os.environ["KEY"])
    bng = Bng(client, gateway_id, Path(gateway_id + ".json"), stop_forwarding)
    timer = asyncio.create_task(bng.run())
    while line := await asyncio.to_thread(sys.stdin.readline):
        await handle(bng, line)
    timer.cancel()


if __name__ == "__main__":
    if len(sys.argv) != 2 or not {"NODES", "CA", "KEY"} <= os.environ.keys():
        sys.exit(__doc__)
    asyncio.run(main(sys.argv[1]))
