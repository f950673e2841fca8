"""Checks the manual's bng.py against orders of messages that a real cluster rarely produces."""
import asyncio
import tempfile
import unittest
from pathlib import Path
from unittest.mock import AsyncMock, Mock, patch

from bng import PAGE_SIZE, Bng
from nexus.v1.allocation_pb2 import AllocateResponse, Allocation
from nexus.v1.sync_pb2 import SessionEnd, SyncGatewayResponse, TablePageResult, UnplacedSession
from nexus_client import CallError

ANN, BOB = ("ann", "lab"), ("bob", "lab")
LEASE = {"subscriber_id": "ann", "pool_id": "lab", "ip": "192.0.2.2"}
GRANT = AllocateResponse(allocation=Allocation(**LEASE, generation=7), token="grant")
END = SyncGatewayResponse(end=[SessionEnd(**LEASE, reason="MOVED")])


class BngTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.calls, self.ended = asyncio.Queue(), []
        file = Path(self.enterContext(tempfile.TemporaryDirectory()), "table.json")
        self.bng = Bng(self, "bng-1", file, lambda *end: self.ended.append(end))

    async def call(self, _, request):
        answer = asyncio.Future()
        self.calls.put_nowait((request, answer.set_result))
        return await answer

    async def next_call(self):
        """Returns the next request, and the function that answers it."""
        return await asyncio.wait_for(self.calls.get(), 10)

    async def start(self, coroutine):
        return asyncio.create_task(coroutine), *await self.next_call()

    async def connect_ann(self):
        task, request, answer = await self.start(self.bng.allocate(ANN))
        self.assertTrue(request.synchronizes)
        answer(GRANT)
        await task

    async def test_answer_after_a_hang_up_is_ignored(self):
        task, _, answer = await self.start(self.bng.allocate(ANN))
        await self.bng.release(ANN)
        answer(GRANT)
        with self.assertRaises(CallError):
            await task
        self.assertEqual(self.bng.sessions, {})

    async def test_end_spares_a_later_session(self):
        await self.connect_ann()
        task, _, answer = await self.start(self.bng.sync())
        await self.connect_ann()
        answer(END)
        await asyncio.wait_for(task, 10)
        self.assertEqual(self.ended, [])

    async def test_end_releases_with_generation_and_token(self):
        await self.connect_ann()
        _task, _, answer = await self.start(self.bng.sync())
        answer(END)
        release, _ = await self.next_call()
        self.assertEqual((self.ended, release.generation, release.token), ([(ANN, "MOVED")], 7, "grant"))

    async def test_answer_lists_asked_sessions_and_all_pending_subscribers(self):
        await self.connect_ann()
        _dial = await self.start(self.bng.allocate(BOB))
        _task, _, answer = await self.start(self.bng.run())
        answer(SyncGatewayResponse(table_token="table", asked=["192.0.2.9"]))
        page = (await self.next_call())[0].table
        self.assertEqual((page.token, page.last, page.asked, len(page.sessions), page.pending), ("table", True, ["192.0.2.9"], 0, ["bob"]))

    async def test_unplaced_sessions_are_logged(self):
        task, _, answer = await self.start(self.bng.sync())
        answer(SyncGatewayResponse(result=TablePageResult(unplaced=2, unplaced_sessions=[UnplacedSession(ip="192.0.2.2", reason="NO_POOL")])))
        with self.assertLogs("bng", "WARNING") as logged:
            await task
        self.assertRegex(logged.output[0], "place 2 sessions.*NO_POOL")

    async def test_timer_logs_any_error_and_calls_again(self):
        self.enterContext(patch("bng.RETRY_SECONDS", 0))
        self.bng.sync = AsyncMock(side_effect=[ValueError("unexpected"), CallError("NO_LEADER"), asyncio.CancelledError])
        with self.assertLogs("bng") as logs, self.assertRaises(asyncio.CancelledError):
            await self.bng.run()
        self.assertEqual(len(logs.records), 2)

    async def test_failed_on_end_keeps_its_session_and_blocks_no_other(self):
        await self.connect_ann()
        other = {**LEASE, "subscriber_id": "bob", "ip": "192.0.2.3"}
        self.bng.sessions[BOB] = self.bng.sessions[ANN]._replace(allocation=Allocation(**other))
        self.bng.on_end = Mock(side_effect=[OSError("line card"), None])
        _task, _, answer = await self.start(self.bng.run())
        with self.assertLogs("bng"):
            answer(SyncGatewayResponse(end=[*END.end, SessionEnd(**other, reason="MOVED")], table_wanted=True))
            release, answer = await self.next_call()
        answer(None)
        page = (await self.next_call())[0].table
        self.assertEqual((release.subscriber_id, [session.subscriber_id for session in page.sessions]), ("bob", ["ann"]))

    async def test_failed_save_keeps_the_session_in_the_table(self):
        await self.connect_ann()
        self.bng.save = Mock(side_effect=OSError("disk full"))
        _task, _, answer = await self.start(self.bng.run())
        with self.assertLogs("bng"):
            answer(SyncGatewayResponse(end=END.end, table_wanted=True))
            page = (await self.next_call())[0].table
        self.assertEqual((page.last, len(page.sessions)), (True, 1))

    async def test_pages_show_one_instant(self):
        await self.connect_ann()
        self.bng.sessions.update({(str(n), "lab"): self.bng.sessions[ANN] for n in range(PAGE_SIZE)})
        _task, first, answer = await self.start(self.bng.send_table("table"))
        self.bng.sessions.clear()
        answer(SyncGatewayResponse())
        second, _ = await self.next_call()
        pages = [(page.number, page.last, len(page.sessions)) for page in (first.table, second.table)]
        self.assertEqual(pages, [(0, False, PAGE_SIZE), (1, True, 1)])


unittest.main()
