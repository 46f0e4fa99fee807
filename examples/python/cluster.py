"""Connects to a quorate cluster: follows the members, fails over between them, and retries whenever that is safe."""

import asyncio
import contextlib
import os
import random
import time
from pathlib import Path

import grpc
from grpc.aio import AioRpcError
from quorate.v1.cluster_pb2 import MemberListRequest, MemberWatchRequest
from quorate.v1.cluster_pb2_grpc import ClusterStub

ATTEMPT_SECONDS = 3
# Must stay below the ten minutes for which the cluster remembers an idempotency key.
CALL_SECONDS = 60

TRANSIENT_REASONS = {"NO_QUORUM", "OUTCOME_UNKNOWN", "NOT_READY", "DRAINING", "OVERLOADED", "NOT_A_MEMBER"}
BROKEN_CONNECTION = {"UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "INTERNAL"}


class Error(Exception):
    """A failed call. If `unknown` is set, it may have been applied, or may be applied later."""

    def __init__(self, message, reason="", *, transient=False, retry_after_ms=0, unknown=False):
        super().__init__(message)
        self.reason = reason
        # Whether the call may succeed later or on another node, not whether a retry is safe.
        self.transient = transient or reason in TRANSIENT_REASONS
        self.retry_after_ms = retry_after_ms
        self.unknown = unknown

    def __str__(self):
        return ("the outcome is unknown: " if self.unknown else "") + super().__str__()


def trailer(error, name):
    return dict(tuple(error.trailing_metadata() or ())).get(name, "")


def to_error(error):
    if not isinstance(error, AioRpcError):
        return error if isinstance(error, Error) else Error(str(error))
    reason = trailer(error, "quorate-reason")
    return Error(
        error.details(),
        reason,
        transient=not reason and error.code().name in BROKEN_CONNECTION,
        retry_after_ms=int(trailer(error, "grpc-retry-pushback-ms") or 0),
    )


def read_file_in(variable):
    return Path(path).read_bytes() if (path := os.environ.get(variable)) else None


def dial(url):
    scheme, _, address = url.partition("://")
    if not address:
        raise Error(f"an endpoint must start with http:// or https://, got {url!r}")
    options = [
        # The first is the timeout for connecting. By default, gRPC can take two minutes to notice that a node is back.
        ("grpc.min_reconnect_backoff_ms", ATTEMPT_SECONDS * 1000),
        ("grpc.max_reconnect_backoff_ms", 1000),
        # These end the streams of a node that hangs or is cut off.
        ("grpc.keepalive_time_ms", 10_000),
        ("grpc.http2.ping_timeout_ms", ATTEMPT_SECONDS * 1000),
        ("grpc.http2.max_pings_without_data", 0),
        # A batch of responses can exceed the default of 4 MiB.
        ("grpc.max_receive_message_length", 16 * 1024 * 1024),
    ]
    ca, key, certificate = map(read_file_in, ["QUORATE_CACERT", "QUORATE_KEY", "QUORATE_CERT"])
    # With a CA, no URL makes us send the token in plaintext.
    if scheme == "https" or ca:
        return grpc.aio.secure_channel(address, grpc.ssl_channel_credentials(ca, key, certificate), options)
    return grpc.aio.insecure_channel(address, options)


async def wait_until_connected(channel, metadata):
    """gRPC does not tell whether a failed call was sent, so a read tests a new connection first."""
    if channel.get_state() != grpc.ChannelConnectivity.READY:
        await ClusterStub(channel).MemberList(MemberListRequest(), metadata=metadata, timeout=ATTEMPT_SECONDS)


class Cluster:
    """A connection to one node at a time."""

    def __init__(self, endpoints):
        self._endpoints = endpoints
        self._current = endpoints[0]
        self._channels = {}
        self._epoch = 0
        self._urls = list(dict.fromkeys(endpoints))
        self._headers = {"quorate-cluster-id": os.environ.get("QUORATE_CLUSTER_ID")}
        if token := read_file_in("QUORATE_TOKEN_FILE"):
            self._headers["authorization"] = f"Bearer {token.decode().strip()}"

    @classmethod
    @contextlib.asynccontextmanager
    async def connect(cls, more_endpoints=()):
        """Waits for a node in QUORATE_ENDPOINTS or `more_endpoints`, and then follows the members."""
        self = cls([*os.environ.get("QUORATE_ENDPOINTS", "http://127.0.0.1:4270").split(","), *more_endpoints])
        view = await self.call(ClusterStub, "MemberList", MemberListRequest(), repeatable=True)
        # A restore creates a new cluster, in which our leases and locks mean nothing. It rejects calls with this id.
        self._headers["quorate-cluster-id"] = view.header.cluster_id
        self._set_members(view)
        following = asyncio.create_task(self.retry(self._follow_members))
        try:
            yield self
        finally:
            following.cancel()
            # If that task has failed for good, so has every other call.
            await asyncio.gather(following, *(one.close() for one in self._channels.values()), return_exceptions=True)

    async def call(self, stub, method, request, *, repeatable=False):
        """Makes a unary call, and retries it on other nodes for as long as that is safe.

        A call is `repeatable` if it is safe to apply twice, such as a read or a write with an idempotency key.
        Any other call is retried only if it was certainly not applied.
        """
        unknown = False  # Stays set: a later "not-applied" says nothing about an earlier attempt.
        deadline = time.monotonic() + CALL_SECONDS

        async def attempt(channel, metadata):
            nonlocal unknown
            await wait_until_connected(channel, metadata)
            try:
                return await getattr(stub(channel), method)(request, metadata=metadata, timeout=ATTEMPT_SECONDS)
            except AioRpcError as error:
                unknown = unknown or trailer(error, "quorate-outcome") != "not-applied"
                raise

        try:
            return await self.retry(attempt, lambda: (repeatable or not unknown) and time.monotonic() < deadline)
        except Error as error:
            error.unknown = unknown
            raise

    async def retry(self, attempt, may_retry=lambda: True):
        """Runs `attempt(channel, metadata)` on one node after another, until it returns or fails for good."""
        while True:
            url = self._current
            if url not in self._channels:
                self._channels[url] = dial(url)
            try:
                return await attempt(self._channels[url], [pair for pair in self._headers.items() if pair[1]])
            except (AioRpcError, Error) as failure:
                error = to_error(failure)
            if error.transient:
                self.fail_over(self._channels[url])
            if not (error.transient and may_retry()):
                raise error
            # An overloaded node says how long to wait. The random part keeps clients from returning all at once.
            await asyncio.sleep(max(error.retry_after_ms, 50) / 1000 * random.uniform(1, 2))

    def fail_over(self, channel):
        """Moves on to the next node, unless a concurrent call has already done so."""
        if self._channels.get(self._current) is channel:
            following = self._urls.index(self._current) + 1 if self._current in self._urls else 0
            self._current = self._urls[following % len(self._urls)]

    async def _follow_members(self, channel, metadata):
        async for view in ClusterStub(channel).MemberWatch(MemberWatchRequest(), metadata=metadata):
            self._set_members(view)
        raise Error("the node ended the stream", transient=True)

    def _set_members(self, view):
        if view.header.epoch >= self._epoch:  # Otherwise the node lags behind one that we have heard from.
            self._epoch = view.header.epoch
            urls = [member.peer_url for member in [*view.members, *view.joining] if member.role != "witness"]
            self._urls = list(dict.fromkeys(urls + self._endpoints))
