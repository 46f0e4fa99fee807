"""Sends the operations of concurrent tasks in batches, which cost a node far less than unary calls."""

import asyncio
import itertools
import time

from cluster import ATTEMPT_SECONDS, CALL_SECONDS, Error, to_error, trailer, wait_until_connected
from grpc.aio import AioRpcError
from quorate.v1.session_pb2 import SessionRequests
from quorate.v1.session_pb2_grpc import SessionStub

# This paces a session. An operation that a node has refused keeps its place while it waits for its retry, so each
# refusal leaves room for one less, and retries cannot add to the load.
OPERATIONS_MAX = 256
# A batch is sent once it has this size, because a message above 16 KiB may have to wait for the node's memory.
BATCH_BYTES = 15 * 1024
# A larger message would end the stream, and leave the outcomes of other operations unknown.
REQUEST_BYTES_MAX = 4 * 1024 * 1024
# The node gives up before we do, so that it can tell us the outcome.
NODE_TIMEOUT_MS = ATTEMPT_SECONDS * 1000 * 5 // 6


class Session:
    """Lasts as long as the connection to the cluster. One is enough for a process."""

    def __init__(self, cluster):
        self._cluster = cluster
        self._places = asyncio.Semaphore(OPERATIONS_MAX)
        self._streams = {}

    async def do(self, request, *, repeatable=False):
        """Runs a `SessionRequest`, whose id and timeout it sets, and retries it by the rules of `Cluster.call`."""
        if (size := request.ByteSize()) > REQUEST_BYTES_MAX:
            raise Error(f"a request must have at most {REQUEST_BYTES_MAX} bytes, got {size}")
        unknown = False  # Stays set: a later "not-applied" says nothing about an earlier attempt.
        deadline = time.monotonic() + CALL_SECONDS

        async def attempt(channel, metadata):
            nonlocal unknown
            if channel not in self._streams or not self._streams[channel].accepting:
                self._streams[channel] = Stream(channel, metadata, lambda: self._cluster.fail_over(channel))
            try:
                return await self._streams[channel].do(request)
            except Error as error:
                unknown = unknown or error.unknown
                raise

        async with self._places:
            if time.monotonic() >= deadline:
                raise Error(f"the operation could not start within {CALL_SECONDS}s")
            try:
                return await self._cluster.retry(
                    attempt, lambda: (repeatable or not unknown) and time.monotonic() < deadline
                )
            except Error as error:
                error.unknown = unknown
                raise


class Stream:
    """One call of `Session.Operate`."""

    def __init__(self, channel, metadata, on_draining):
        self.accepting = True
        self._ids = itertools.count(1)
        self._unsent = {}  # The requests by id, oldest first.
        self._answers = {}  # The futures of their results, until the caller has left.
        self._changed = asyncio.Event()
        self._task = asyncio.create_task(self._run(channel, metadata, on_draining))

    async def do(self, request):
        """Makes one attempt at an operation."""
        request.id = number = next(self._ids)
        request.timeout_ms = NODE_TIMEOUT_MS
        answer = self._answers[number] = asyncio.get_running_loop().create_future()
        self._unsent[number] = request
        self._changed.set()
        try:
            async with asyncio.timeout(ATTEMPT_SECONDS):
                response = await answer
        except TimeoutError:
            raise Error("the node did not respond in time", transient=True, unknown=number not in self._unsent) from None
        finally:
            del self._answers[number]
            self._unsent.pop(number, None)
        if not response.HasField("error"):
            return response
        failure = response.error
        wait = int(failure.metadata.get("retryAfterMs", 0))
        raise Error(failure.message, failure.reason, retry_after_ms=wait, unknown=failure.outcome != "not-applied")

    async def _run(self, channel, metadata, on_draining):
        """Passes each response to its caller until the stream ends."""
        # A node that ends the stream with OK has answered every request that it started.
        ending, unknown = Error("the node ended the stream", transient=True), False
        try:
            await wait_until_connected(channel, metadata)
            async for batch in SessionStub(channel).Operate(self._batches(), metadata=metadata):
                if batch.draining:  # The requests that we have sent still get their responses.
                    on_draining()
                    self._stop_accepting(Error("the node is shutting down", transient=True))
                for response in batch.responses:
                    if (answer := self._answers.get(response.id)) and not answer.done():
                        answer.set_result(response)
        except AioRpcError as error:
            ending, unknown = to_error(error), trailer(error, "quorate-outcome") != "not-applied"
        self._stop_accepting(ending)
        self._fail(self._answers, ending, unknown)

    async def _batches(self):
        """Yields the requests that are waiting in one message. It never waits for more."""
        while self.accepting:
            batch, size = SessionRequests(), 0
            while self._unsent and size < BATCH_BYTES:
                batch.requests.append(request := self._unsent.pop(next(iter(self._unsent))))
                size += request.ByteSize()
            if batch.requests:
                yield batch
            else:
                self._changed.clear()
                await self._changed.wait()

    def _stop_accepting(self, error):
        self.accepting = False
        self._fail(self._unsent, error, unknown=False)
        self._changed.set()

    def _fail(self, numbers, error, unknown):
        for number in numbers:
            if not self._answers[number].done():
                # Each caller gets its own error, in which it records the outcome of all its attempts.
                facts = {"transient": error.transient, "retry_after_ms": error.retry_after_ms, "unknown": unknown}
                self._answers[number].set_exception(Error(error.args[0], error.reason, **facts))
