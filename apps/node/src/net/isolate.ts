import type { Socket } from "node:net";
import type { Logger } from "../base/log.ts";

/** Wraps the handler of a connection so that an exception closes that connection instead of ending the process. */
export function isolateErrors<Connection extends Socket>(
  log: Logger,
  handle: (socket: Connection) => void,
): (socket: Connection) => void {
  return (socket) => {
    try {
      handle(socket);
    } catch (error) {
      log.error({ err: error, from: socket.remoteAddress }, "closed a connection after an error in its handler");
      socket.destroy();
    }
  };
}
