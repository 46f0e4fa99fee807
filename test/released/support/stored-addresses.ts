import { syncBuiltinESMExports } from "node:module";
import net from "node:net";

// Loaded into a node with --import. The stored configuration has the members' original addresses, which other processes
// may use now. This redirects a connection to such an address to the member's current port, and fails every other
// connection.

const ports = new Map(Object.entries(JSON.parse(process.env["PORTS_TODAY"] ?? "{}") as Record<string, number>));
const connect = net.connect;

function connectToCurrentPort(address: net.TcpNetConnectOpts, onConnect?: () => void): net.Socket {
  const port = ports.get(String(address.port));
  if (port !== undefined) return connect({ ...address, port }, onConnect);
  const nowhere = new net.Socket();
  process.nextTick(() => nowhere.destroy(new Error(`nobody is at port ${address.port} any more`)));
  return nowhere;
}

Object.assign(net, { connect: connectToCurrentPort });
// The archived packages of the previous release import `connect` by name.
syncBuiltinESMExports();
