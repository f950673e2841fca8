"""Calls a Nexus cluster over gRPC with TLS and an API key, and retries a failed call on the next node."""
from __future__ import annotations

import asyncio
import uuid
from time import monotonic
from typing import Any

import grpc
from google.rpc.error_details_pb2 import ErrorInfo, RetryInfo
from google.rpc.status_pb2 import Status
from nexus.v1.allocation_pb2_grpc import AllocationServiceStub
from nexus.v1.sync_pb2_grpc import SyncServiceStub

ATTEMPT_SECONDS = 3
CALL_SECONDS = 10  # for all attempts together; long enough for a leader election
FIRST_BACKOFF_SECONDS, LAST_BACKOFF_SECONDS = 0.05, 0.8
CHANNEL_OPTIONS = [
    ("grpc.max_reconnect_backoff_ms", 1000),  # the default is two minutes
    ("grpc.keepalive_time_ms", 30000),  # replaces a connection that has died silently
]


class CallError(Exception):
    """A failed call. Its text is Nexus' reason, such as POOL_EXHAUSTED, or else gRPC's description."""


class Client:
    """Sends a request to one node after another, until a node serves or refuses it."""

    def __init__(self, nodes: list[str], ca: bytes, api_key: str) -> None:
        tls = grpc.ssl_channel_credentials(ca)
        self.channels = [grpc.aio.secure_channel(node, tls, CHANNEL_OPTIONS) for node in nodes]
        self.metadata = [("authorization", "Bearer " + api_key)]
        self.node = 0

    async def call(self, method: str, request: Any) -> Any:
        """Calls SyncGateway or a write of AllocationService. Returns the response, or raises CallError."""
        needs_request_id = method != "SyncGateway"
        stub = AllocationServiceStub if needs_request_id else SyncServiceStub
        node, sent, backoff = self.node, monotonic(), FIRST_BACKOFF_SECONDS
        if needs_request_id:
            request.request_id = str(uuid.uuid4())
        while True:
            try:
                rpc = getattr(stub(self.channels[node]), method)
                return await rpc(request, timeout=ATTEMPT_SECONDS, metadata=self.metadata)
            except grpc.RpcError as error:
                reason, requested_delay = read_details(error)
                is_unavailable = error.code() == grpc.StatusCode.UNAVAILABLE
                may_retry = is_unavailable or reason in ("", "OUTCOME_UNKNOWN", "RATE_LIMITED")
                delay = max(backoff, requested_delay)
                if not may_retry or monotonic() + delay > sent + CALL_SECONDS:
                    raise CallError(reason or error.details()) from error
            self.node = node = (node + 1) % len(self.channels)
            backoff = min(2 * backoff, LAST_BACKOFF_SECONDS)
            await asyncio.sleep(delay)
            if needs_request_id:
                request.retry_age_ms = int((monotonic() - sent) * 1000)


def read_details(error: grpc.RpcError) -> tuple[str, float]:
    """Returns an error's reason and its retry delay in seconds. A timeout or a broken connection has neither."""
    info, retry = ErrorInfo(), RetryInfo()
    for detail in Status.FromString(error.trailing_metadata().get("grpc-status-details-bin", b"")).details:
        detail.Unpack(info)  # ignores a detail of another type
        detail.Unpack(retry)
    return info.reason, retry.retry_delay.ToMilliseconds() / 1000
