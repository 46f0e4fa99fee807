"""Keeps the members of a cluster equal to a file, reports the result of each change, and takes backups.

It keeps no state, so it can be killed at any time.
"""

import argparse
import asyncio
import functools
import hashlib
import os
import sys
import time
from pathlib import Path

from cluster import Cluster, Error, to_error
from grpc.aio import AioRpcError
from quorate.v1.cluster_pb2 import (
    Change,
    ChangeOptions,
    ChangeProgress,
    Member,
    MemberListRequest,
    MemberWatchRequest,
    ReconfigureRequest,
)
from quorate.v1.cluster_pb2_grpc import ClusterStub
from quorate.v1.maintenance_pb2 import SaveBackupRequest
from quorate.v1.maintenance_pb2_grpc import MaintenanceStub


def read_members(file):
    """Reads a file with NAME=URL for each member."""
    members = []
    for entry in file.read_text().split():
        name, separator, url = entry.partition("=")
        if not separator:
            raise Error(f"a member must be NAME=URL, got {entry!r}")
        members.append(Member(name=name, peer_url=url))
    return members


async def reconcile(file, channel, metadata):
    """Requests the desired members. The cluster works out what to add, remove, move or fill again, if anything."""
    admin = ClusterStub(channel)
    epoch = (await admin.MemberList(MemberListRequest(), metadata=metadata)).header.epoch
    members = read_members(file)
    desired = " ".join(f"{member.name}={member.peer_url}" for member in members)
    options = ChangeOptions(
        # A repeated request has the same id, even after a restart. An abort raises the epoch, so the id is new.
        change_id=f"{hashlib.sha256(desired.encode()).hexdigest()[:16]}-{epoch}",
        # A request that was delayed must not undo a later change.
        expected_epoch=epoch,
    )
    # If this call fails after a change has begun, the cluster finishes or aborts it without us.
    async for progress in admin.Reconfigure(ReconfigureRequest(members=members, options=options), metadata=metadata):
        if progress.phase != ChangeProgress.DONE:
            continue
        if progress.HasField("result"):
            return f"changed by {progress.change_id}"
        return f"waiting for {' '.join(progress.silent)}" if progress.silent else f"converged on {desired}"
    raise Error("the node ended the stream", transient=True)


async def report_changes(cluster):
    """Prints the result of each change, whoever requested it. Starts with those that the cluster remembers."""
    reported = 0

    async def attempt(channel, metadata):
        nonlocal reported
        async for update in ClusterStub(channel).MemberWatch(MemberWatchRequest(with_changes=True), metadata=metadata):
            for change in update.changes:
                # Only at DONE may the removed nodes be turned off. After ABORTED, the added ones must be emptied.
                if change.epoch > reported and change.state in (Change.DONE, Change.ABORTED):
                    reported = change.epoch
                    names = (f"{field}={','.join(getattr(change, field))}" for field in ("added", "removed", "moved"))
                    print(f"change {change.id}:", Change.State.Name(change.state), *names, change.detail)
        raise Error("the node ended the stream", transient=True)

    await cluster.retry(attempt)


async def back_up(folder, period, channel, metadata):
    """Saves one backup in each period. The file is named after the period, so the folder tells whether one is due."""
    path = folder / time.strftime("%Y-%m-%dT%H%M%SZ.backup", time.gmtime(time.time() // period * period))
    if not path.exists():
        part, digest, expected = folder / "backup.part", hashlib.sha256(), ""
        # A backup holds all data, unencrypted.
        with open(part, "wb", opener=functools.partial(os.open, mode=0o600)) as file:
            stream = MaintenanceStub(channel).SaveBackup(SaveBackupRequest(), metadata=metadata)
            try:
                async for response in stream:
                    file.write(response.data)
                    digest.update(response.data)
                    expected = response.end.sha256
            finally:
                stream.cancel()
        if digest.hexdigest() != expected:
            raise Error("the backup does not match its checksum")
        # The file gets its name only when it is complete and on disk.
        await asyncio.to_thread(sync, part)
        part.rename(path)
        await asyncio.to_thread(sync, folder)
    return f"saved {path}"


def sync(path):
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


async def repeat(cluster, name, interval, task):
    """Runs a task at every interval, and prints its status or error whenever that changes."""
    last = None

    def show(status):
        nonlocal last
        if status != last:
            print(f"{name}: {status}")
        last = status

    async def attempt(channel, metadata):
        try:
            show(await task(channel, metadata))
        except (AioRpcError, Error, OSError) as failure:
            error = to_error(failure)
            show(f"failed: {error}")
            # No error is final: somebody may repair its cause. A transient one is retried at once, on another node.
            if error.transient:
                raise

    while True:
        await cluster.retry(attempt)
        await asyncio.sleep(interval)


async def main(args):
    # After a change, the desired members may be the only nodes that are left.
    urls = [member.peer_url for member in read_members(args.members_file)]
    async with Cluster.connect(urls) as cluster, asyncio.TaskGroup() as tasks:
        tasks.create_task(repeat(cluster, "members", args.interval, functools.partial(reconcile, args.members_file)))
        if args.backups:
            task = functools.partial(back_up, args.backups, args.backup_interval)
            tasks.create_task(repeat(cluster, "backup", args.interval, task))
        await report_changes(cluster)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--interval", type=float, default=5, help="the seconds between two reconciliations")
    parser.add_argument("--backups", type=Path, help="a folder for backups")
    parser.add_argument("--backup-interval", type=float, default=3600, help="the seconds between two backups")
    parser.add_argument("members_file", type=Path)
    sys.stdout.reconfigure(line_buffering=True)
    try:
        asyncio.run(main(parser.parse_args()))
    except* KeyboardInterrupt:
        pass
    except* (Error, OSError) as errors:
        print(*errors.exceptions, sep="\n", file=sys.stderr)
        sys.exit(1)
