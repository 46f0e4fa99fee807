import type { Http2Session, ServerHttp2Session } from "node:http2";
import { slowLinkMs } from "@quorate/primitives";
import { services } from "@quorate/protos/calls";

const backupPaths: ReadonlySet<unknown> = new Set([
  services.Maintenance.Backup.path,
  services.Maintenance.SaveBackup.path,
]);

/** The most that the kernels and a proxy are assumed to buffer ahead of a ping. */
const bufferedBytesMax = 16 * 1024 * 1024;

/** The replies to the pings that acknowledge an upload wait behind it. Node.js would send only ten. */
export const keepaliveOptions = { maxOutstandingPings: 1_000 } as const;

/** Sends a ping, bypassing {@link replaceKeepalive}. `onDone` is also called if it cannot be sent. */
export function sendPing(session: Http2Session, onDone: () => void = () => {}): void {
  if (session.destroyed) return onDone();
  (Object.getPrototypeOf(session) as { ping(onDone: () => void): void }).ping.call(session, onDone);
}

/**
 * Takes over the pings of grpc-js, which destroys three kinds of healthy connections. On a slow link, the ping or its
 * reply waits behind other data. Node.js sends no ping after a GOAWAY. And nginx applies backpressure by not reading,
 * so a ping waits for as long as the client of a backup does. TCP detects a dead host in the last two cases.
 */
export function replaceKeepalive(session: ServerHttp2Session, timeoutMs: number): void {
  let backups = 0;
  session.on("stream", (stream, headers) => {
    if (!backupPaths.has(headers[":path"])) return;
    backups++;
    stream.once("close", () => backups--);
  });
  let timer: NodeJS.Timeout | undefined;
  let deliveredBytes = 0;
  const probe = (): void => {
    const { bytesWritten } = session.socket;
    let { bytesRead } = session.socket;
    const check = (): void => {
      if (session.destroyed || session.socket.bytesRead === bytesRead) return session.destroy();
      ({ bytesRead } = session.socket);
      timer?.refresh();
    };
    timer = setTimeout(
      check,
      timeoutMs + slowLinkMs(Math.min(bytesWritten - deliveredBytes, bufferedBytesMax)),
    ).unref();
    sendPing(session, () => {
      clearTimeout(timer);
      timer = undefined;
      deliveredBytes = bytesWritten;
    });
  };
  const onPingDue = (onReply: (error: null) => void): boolean => {
    if (timer === undefined && !session.closed && !session.destroyed && backups === 0) probe();
    process.nextTick(onReply, null);
    return true;
  };
  session.ping = onPingDue as typeof session.ping;
}
