"""A test DHCP server (RFC 2131) on the manual's bng.py. It serves the pool "homes" on the bridge "access".

Usage: server.py BNG LEASE_SECONDS NODES CA_FILE KEY_FILE. The client's host name is its subscriber id.
A subscriber id on standard input means that this line has gone down.
"""
import asyncio
import socket
import sys
from pathlib import Path
from time import monotonic, strftime

from bng import Bng
from nexus_client import CallError, Client

DISCOVER, OFFER, REQUEST, ACK, NAK = 1, 2, 3, 5, 6
PAD, HOST_NAME, REQUESTED_ADDRESS, LEASE_TIME, MESSAGE_TYPE, SERVER_ID, END = 0, 12, 50, 51, 53, 54, 255
POOL, ADDRESS, NO_ADDRESS = "homes", "100.64.0.1", "0.0.0.0"


def log(*words):
    print(strftime("%T"), *words)


def parse_options(packet):
    options, at = {}, 240
    while packet[at] != END:
        if packet[at] != PAD:
            options[packet[at]] = packet[at + 2:at + 2 + packet[at + 1]]
            at += 1 + packet[at + 1]
        at += 1
    return options


class Server:
    def __init__(self, bng, lease_seconds, tasks):
        self.bng, self.lease_seconds, self.tasks = bng, lease_seconds, tasks
        self.acknowledged = dict.fromkeys(bng.sessions, monotonic())
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"access")
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        self.socket.bind(("", 67))
        asyncio.get_running_loop().add_reader(self.socket, lambda: tasks.create_task(self.serve(self.socket.recv(1500))))

    async def serve(self, packet):
        options = parse_options(packet)
        kind, key = options[MESSAGE_TYPE][0], (options[HOST_NAME].decode(), POOL)
        if key in self.bng.pending:  # a retransmission
            return
        try:
            if kind == DISCOVER:
                self.reply(packet, OFFER, (await self.bng.offer(key, mac=packet[28:34].hex(":"))).ip)
            elif kind == REQUEST:
                ip = socket.inet_ntoa(options.get(REQUESTED_ADDRESS, packet[12:16]))
                if REQUESTED_ADDRESS in options:  # a renewal has none, and needs no call
                    await self.bng.confirm(key, ip)
                    log("up", key[0], ip)
                if key in self.bng.sessions and self.bng.sessions[key].allocation.ip == ip:
                    self.acknowledged[key] = monotonic()
                    self.reply(packet, ACK, ip)
                else:
                    self.reply(packet, NAK, NO_ADDRESS)
        except CallError as error:
            log("refused", key[0], error)

    def reply(self, request, kind, ip):
        header = b"\2" + request[1:16] + socket.inet_aton(ip) + request[20:240]
        options = [MESSAGE_TYPE, 1, kind, SERVER_ID, 4, *socket.inet_aton(ADDRESS)]
        if kind != NAK:
            options += [LEASE_TIME, 4, *self.lease_seconds.to_bytes(4, "big")]
        self.socket.sendto(header + bytes([*options, END]), ("255.255.255.255", 68))

    async def expire(self):
        """Ends a session one lease time after its lease, so that Nexus can report a move first."""
        while True:
            await asyncio.sleep(1)
            for key in self.bng.sessions:
                if monotonic() - self.acknowledged[key] > 2 * self.lease_seconds:
                    self.tasks.create_task(self.bng.release(key, "EXPIRED"))


async def main(name, lease_seconds, nodes, ca_file, key_file):
    client = Client(nodes.split(","), Path(ca_file).read_bytes(), Path(key_file).read_text())
    bng = Bng(client, name, Path(__file__).with_name(name + ".json"), lambda key, reason: log("end", key[0], reason))
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(Server(bng, int(lease_seconds), tasks).expire())
        tasks.create_task(bng.run())
        log("listening")
        while line := await asyncio.to_thread(sys.stdin.readline):
            tasks.create_task(bng.release((line.strip(), POOL)))
        sys.exit()


asyncio.run(main(*sys.argv[1:]))
