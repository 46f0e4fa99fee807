import { describe, expect, it } from "vitest";
import { listingStatusOf, storeMismatchError } from "./identity.ts";
import { readOptions } from "../settings/options.ts";
import { mergeFlagSources } from "../settings/sources.ts";

const self = { name: "n2", store: "new", address: "http://127.0.0.1:4271" };
const other = { name: "n1", storeId: "s1", peerUrl: "http://127.0.0.1:4270", role: "voter", zone: "" };
const lost = { name: "n2", storeId: "old", peerUrl: "http://127.0.0.1:4271", role: "voter", zone: "" };
const itself = { name: "n2", storeId: "new", peerUrl: "http://127.0.0.1:4271", role: "voter", zone: "" };

describe("listingStatusOf", () => {
  it.each([
    ["returns unknown if no member has the node's name", [other], [], "unknown"],
    ["returns listed if the node's store is a member", [other, itself], [], "listed"],
    [
      "returns listed if the node's store is joining to replace its lost store",
      [other, lost],
      [other, itself],
      "listed",
    ],
    ["returns other-store if a member has the node's name and another store", [other, lost], [], "other-store"],
    [
      "returns other-store if a joining member has the node's name and another store",
      [other],
      [other, lost],
      "other-store",
    ],
  ])("%s", (_, members, joining, kind) => {
    expect(listingStatusOf({ members, joining }, self).kind).toBe(kind);
  });
});

describe("the STORE_MISMATCH error for a wiped data directory", () => {
  it("contains the shell-quoted start and `member replace` commands that recover the node", () => {
    const flags = {
      name: "n2",
      "data-dir": "/data/n 2",
      "listen-url": "http://127.0.0.1:4271",
      "listen-http-url": "http://127.0.0.1:4281",
      machines: ["/m/icbm.ts"],
      "allowed-hosts": "q.example.com",
      cors: "https://app.example.com",
      "request-timeout": "1500ms",
      "reconfig-timeout": "1m",
      "max-value-bytes": "64KiB",
      "log-level": "warn",
      "log-format": "console",
      "warning-unary-request-duration": "1s",
    };
    const header = { clusterId: "c1", member: "n1", epoch: "3" };
    const options = readOptions(mergeFlagSources(flags, {}));
    const error = storeMismatchError({ members: [other, lost], header }, lost, self, options);
    expect(error).toMatchObject({ reason: "STORE_MISMATCH", exitCode: 5 });
    expect(error.message.split("\n").filter((line) => line.startsWith("  "))).toEqual([
      "  quorate start --wait-to-join --name n2 --data-dir '/data/n 2' --listen-url http://127.0.0.1:4271 " +
        "--listen-http-url http://127.0.0.1:4281 --machines /m/icbm.ts --allowed-hosts q.example.com " +
        "--cors https://app.example.com --request-timeout 1500ms --reconfig-timeout 60000ms --max-value-bytes 64KiB " +
        "--log-level warn --log-format console --warning-unary-request-duration 1000ms",
      "  quorate member replace n2 n2 --peer-urls http://127.0.0.1:4271 --endpoints http://127.0.0.1:4270",
    ]);
  });
});
