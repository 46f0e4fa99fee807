"""Shows how an application uses quorate: a plain write, batched writes, work under a lock, and a watch."""

import argparse
import asyncio
import contextlib
import json
import signal
import sys
import uuid
from pathlib import Path

from cluster import Cluster, Error
from quorate.v1.kv_pb2 import GetRequest, PutRequest, TxnOnceRequest, TxnRequest
from quorate.v1.kv_pb2_grpc import KVStub
from quorate.v1.lease_pb2 import LeaseGrantRequest, LeaseKeepAliveRequest, LeaseRevokeRequest
from quorate.v1.lease_pb2_grpc import LeaseStub
from quorate.v1.lock_pb2 import LockAcquireRequest
from quorate.v1.lock_pb2_grpc import LockStub
from quorate.v1.session_pb2 import SessionRequest
from quorate.v1.watch_pb2 import WatchCreate, WatchEvent, WatchRequest
from quorate.v1.watch_pb2_grpc import WatchStub
from session import Session

# The number of concurrent puts of `load`. Only those can share a batch.
WRITERS = 512


@contextlib.asynccontextmanager
async def lease(cluster, ttl):
    """Renews a new lease while the block runs, and then revokes it. Cancels the block before the lease can expire."""
    now = asyncio.get_running_loop().time
    sent = now()

    async def renew():
        nonlocal sent
        try:
            while True:
                await asyncio.sleep(sent + ttl / 4 - now())
                # We can rely on the lease for 7/8 of the TTL after the last successful renewal was sent.
                async with asyncio.timeout_at(sent + ttl * 7 / 8):
                    sent = now()
                    await cluster.call(LeaseStub, "KeepAlive", LeaseKeepAliveRequest(id=lease_id), repeatable=True)
        except (Error, TimeoutError) as error:
            raise Error(f"the lease is lost: {error!r}") from error

    # Each attempt gets its own id, so a late one cannot bring this lease back. It leaves an empty lease, which expires.
    lease_id = (await cluster.call(LeaseStub, "Grant", LeaseGrantRequest(ttl_ms=ttl * 1000), repeatable=True)).id
    try:
        async with asyncio.TaskGroup() as tasks:
            renewing = tasks.create_task(renew())
            yield lease_id
            renewing.cancel()
    finally:
        # If this fails, the lease expires.
        with contextlib.suppress(Error, TimeoutError):
            async with asyncio.timeout(5):
                await cluster.call(LeaseStub, "Revoke", LeaseRevokeRequest(id=lease_id), repeatable=True)


@contextlib.asynccontextmanager
async def lock(cluster, name, ttl):
    """Waits for a lock, and yields its fencing token. Cancels the block before another client can get the lock."""
    async with lease(cluster, ttl) as lease_id:
        # Calls with the same lease share one place in the queue.
        request = LockAcquireRequest(name=name, lease=lease_id, wait_ms=2000)
        while not (response := await cluster.call(LockStub, "Acquire", request, repeatable=True)).acquired:
            pass
        yield response.fence


async def count(cluster, key):
    """Increments a key ten times a second, exactly once for each line that it prints."""
    version = (await cluster.call(KVStub, "Get", GetRequest(key=key), repeatable=True)).version
    while True:
        txn = TxnRequest(
            # A holder that was paused may have lost the lock without noticing.
            compare=[{"key": key, "version": version}],
            success=[{"put": {"key": key, "value": str(version + 1).encode()}}],
        )
        # With an idempotency key, a retry returns the result of the first attempt.
        request = TxnOnceRequest(idempotency_key=uuid.uuid4().hex, txn=txn)
        if not (await cluster.call(KVStub, "TxnOnce", request, repeatable=True)).succeeded:
            raise Error(f"another client has written {key}")
        version += 1
        print("counted", version)
        await asyncio.sleep(0.1)


async def load(session, file):
    """Puts the "KEY VALUE" lines of a file in any order, and logs each key that fails."""
    stored = failed = 0

    async def write(lines):
        nonlocal stored, failed
        for line in lines:
            key, _, value = line.removesuffix(b"\n").partition(b" ")
            try:
                await session.do(SessionRequest(put=PutRequest(key=key, value=value)))
                stored += 1
            except (Error, ValueError) as error:  # A key must be UTF-8.
                print(f"{key.decode(errors='replace')}: {error}", file=sys.stderr)
                failed += 1

    with Path(file).open("rb") as lines:
        await asyncio.gather(*(write(lines) for _ in range(WRITERS)))
    print("stored", stored)
    if failed:
        raise Error(f"failed {failed}")


async def watch(cluster, prefix, changed):
    """Calls `changed` with all keys under a prefix, at first and after changes. Never shows part of a transaction."""
    values, position = {}, ""

    async def attempt(channel, metadata):
        nonlocal position
        request = WatchRequest(create=WatchCreate(prefix=prefix, after=position))
        stream = WatchStub(channel).Watch(metadata=metadata)
        pending, loading = [], not position
        try:
            await stream.write(request)
            async for response in stream:
                for told in response.watches:
                    for event in told.events:
                        pending.append(event)
                        loading = (loading or event.kind == WatchEvent.RESET) and event.kind != WatchEvent.SYNCED
                        if not (loading or event.more):
                            apply(values, pending)
                            pending, position = [], event.position
                            changed(values)
                    if told.HasField("error"):
                        wait = int(told.error.metadata.get("retryAfterMs", 0))
                        raise Error(told.error.message, told.error.reason, retry_after_ms=wait)
        finally:
            stream.cancel()
        raise Error("the node ended the stream", transient=True)

    await cluster.retry(attempt)


def apply(values, events):
    for event in events:
        match event.kind:
            case WatchEvent.RESET:  # The node cannot resume from our position, and sends all keys again.
                values.clear()
            case WatchEvent.PUT:
                values[event.key] = event.value.decode(errors="replace")
            case WatchEvent.DELETE:
                values.pop(event.key, None)


async def main(args):
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    async with Cluster.connect() as cluster:
        match args.command:
            case ["put", key, value]:
                # Not repeatable: a first attempt that is applied late could overwrite a later write.
                await cluster.call(KVStub, "Put", PutRequest(key=key, value=value.encode()))
            case ["load", file]:
                await load(Session(cluster), file)
            case ["count", key]:
                async with lock(cluster, key, args.ttl) as fence:
                    # Send the fencing token to any other system that the lock protects.
                    print("locked with fence", fence)
                    await count(cluster, key)
            case ["watch", prefix]:
                await watch(cluster, prefix, lambda values: print(json.dumps(values, sort_keys=True)))
            case _:
                raise Error("the command must be put KEY VALUE, load FILE, count KEY or watch PREFIX")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ttl", type=int, default=15, help="the TTL of the lease, in seconds")
    parser.add_argument("command", nargs="+", help="put KEY VALUE, load FILE, count KEY or watch PREFIX")
    sys.stdout.reconfigure(line_buffering=True)
    try:
        asyncio.run(main(parser.parse_args()))
    except* (KeyboardInterrupt, asyncio.CancelledError):
        pass
    except* (Error, OSError) as errors:
        print(*errors.exceptions, sep="\n", file=sys.stderr)
        sys.exit(1)
