"""Keeps a BNG's session table, and synchronizes it with Nexus by the rules in docs/guides/grpc.md.

All code runs on one asyncio event loop, so nothing else changes the table between two awaits.
"""
from __future__ import annotations

import asyncio
import json
import logging
import os
import uuid
from collections.abc import Callable, Collection
from pathlib import Path
from time import monotonic
from typing import Any, NamedTuple

from google.protobuf.json_format import MessageToDict, ParseDict
from nexus.v1.allocation_pb2 import AllocateRequest, Allocation, ConfirmRequest, ReleaseRequest
from nexus.v1.sync_pb2 import SessionEnd, SyncGatewayRequest, SyncGatewayResponse, TablePage

from nexus_client import CallError, Client

RETRY_SECONDS = 1
PAGE_SIZE = 500
log = logging.getLogger("bng")

# A subscriber id and a pool id. A dual-stack subscriber therefore has two sessions.
Key = tuple[str, str]


class Session(NamedTuple):
    allocation: Allocation
    token: str  # the consistency token of the latest response about this address
    up_since: float


def force_to_disk(path: Path) -> None:
    """Without this, a power cut could bring back an older session table, and Nexus would free addresses in use."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


class Bng:
    """A session table that is saved in a file.

    on_end(key, reason) must stop the use of that session's address before it returns.
    """

    def __init__(self, client: Client, gateway_id: str, file: Path, on_end: Callable[[Key, str], None]) -> None:
        self.client, self.id, self.file, self.on_end = client, gateway_id, file, on_end
        self.process_id = str(uuid.uuid4())
        # For each key, the one request whose response still counts. The BNG has abandoned any other request.
        self.pending: dict[Key, AllocateRequest | ConfirmRequest] = {}
        self.sessions: dict[Key, Session] = {}
        for (subscriber, pool), fields, token in json.loads(file.read_text()) if file.exists() else []:
            self.sessions[subscriber, pool] = Session(ParseDict(fields, Allocation()), token, monotonic())

    def save(self) -> None:
        draft = self.file.with_suffix(".new")
        draft.write_text(json.dumps([(key, MessageToDict(s.allocation), s.token) for key, s in self.sessions.items()]))
        force_to_disk(draft)
        draft.replace(self.file)
        force_to_disk(self.file.parent)

    async def allocate(self, key: Key, **fields: Any) -> Allocation:
        return await self.acquire("Allocate", key, AllocateRequest(**fields))

    async def offer(self, key: Key, **fields: Any) -> Allocation:
        return await self.acquire("Offer", key, AllocateRequest(**fields))

    async def confirm(self, key: Key, ip: str, **fields: Any) -> Allocation:
        return await self.acquire("Confirm", key, ConfirmRequest(ip=ip, **fields))

    async def acquire(self, method: str, key: Key, request: AllocateRequest | ConfirmRequest) -> Allocation:
        request.subscriber_id, request.pool_id = key
        request.gateway_id, request.synchronizes = self.id, True
        self.pending[key] = request
        try:
            response = await self.client.call(method, request)
            if self.pending.get(key) is not request:  # the subscriber has disconnected or sent a newer request
                raise CallError("abandoned")
        finally:
            if self.pending.get(key) is request:
                del self.pending[key]
        allocation: Allocation = response.allocation
        earlier = self.sessions.get(key)
        if method != "Offer":
            if earlier and earlier.allocation.ip != allocation.ip:
                self.on_end(key, "REPLACED")  # the next table frees the earlier address
            self.sessions[key] = Session(allocation, response.token, monotonic())
        elif earlier and earlier.allocation.ip == allocation.ip:  # Nexus would refuse a release with the older token
            self.sessions[key] = earlier._replace(token=response.token)
        self.save()
        return allocation

    async def decline(self, key: Key) -> None:
        await self.release(key, "DECLINED", "Decline")

    async def release(self, key: Key, reason: str = "HUNG_UP", method: str = "Release") -> None:
        self.pending.pop(key, None)  # a delayed response must not start a session on the released address
        if key not in self.sessions:
            return
        self.on_end(key, reason)
        session = self.sessions.pop(key)
        try:
            self.save()
        except OSError:  # a restart would bring the session back, so the table must keep its address
            self.sessions[key] = session
            raise
        a, token, _ = session
        request = ReleaseRequest(subscriber_id=a.subscriber_id, duid=a.duid, iaid=a.iaid, pool_id=a.pool_id, ip=a.ip,
                                 generation=a.generation, gateway_id=self.id, token=token)
        try:
            await self.client.call(method, request)
        except CallError as error:
            if str(error) not in ("NO_SUCH_ALLOCATION", "GENERATION_CHANGED"):
                log.warning("%s failed: %s", method, error)  # the next table frees the address

    async def run(self) -> None:
        """Keeps all leases. No error ends a session or this loop, because only its calls tell Nexus which sessions have ended."""
        while True:
            try:
                response = await self.sync()
                if response.table_wanted:
                    response = await self.send_table(response.table_token)
                if response.asked and not response.table_wanted:
                    response = await self.send_table(response.table_token, set(response.asked))
                await asyncio.sleep(response.next_call_ms / 1000)
            except Exception as error:
                log.warning("SyncGateway failed: %s", error, exc_info=not isinstance(error, CallError))
                await asyncio.sleep(RETRY_SECONDS)

    async def send_table(self, token: str, asked: Collection[str] = ()) -> SyncGatewayResponse:
        """Uploads the whole table, or only the sessions on the asked addresses. Returns the last response."""
        # No await separates the next two lines, so they read one instant, which is later than the table token.
        sessions = [s.allocation for s in self.sessions.values() if not asked or s.allocation.ip in asked]
        pending = [subscriber for subscriber, _ in self.pending]
        size = max(len(sessions), len(pending), 1)
        if asked and size > PAGE_SIZE:  # only the whole table may have several pages
            return await self.send_table(token)
        for number, start in enumerate(range(0, size, PAGE_SIZE)):
            stop = start + PAGE_SIZE
            response = await self.sync(TablePage(token=token, number=number, last=stop >= size, asked=asked,
                                                 sessions=sessions[start:stop], pending=pending[start:stop]))
        return response

    async def sync(self, page: TablePage | None = None) -> SyncGatewayResponse:
        sent = monotonic()
        request = SyncGatewayRequest(gateway_id=self.id, process_id=self.process_id, table=page)
        response: SyncGatewayResponse = await self.client.call("SyncGateway", request)
        if response.result.unplaced:  # Nexus does not keep these addresses for the BNG
            example = MessageToDict(response.result.unplaced_sessions[0])
            log.warning("Nexus could not place %d sessions, such as %s", response.result.unplaced, example)
        if response.end:
            await self.end_sessions(response.end, sent)
        return response

    async def end_sessions(self, orders: Collection[SessionEnd], sent: float) -> None:
        """Obeys the orders of a call that was sent at the given time. They do not apply to a later session."""
        reasons = {(e.subscriber_id, e.duid, e.iaid, e.pool_id, e.ip): e.reason for e in orders}
        for key in list(self.sessions):
            if (session := self.sessions.get(key)) and session.up_since < sent:
                a = session.allocation
                if reason := reasons.get((a.stored_subscriber_id or a.subscriber_id, a.duid, a.iaid, a.pool_id, a.ip)):
                    try:
                        await self.release(key, reason)
                    except Exception:  # an error in on_end or save must not hold up the other sessions and the table
                        log.exception("Ending the session of %s failed", key)
