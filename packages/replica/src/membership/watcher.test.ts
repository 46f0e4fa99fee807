import { type ConfigurationId, type Link, type NodeId, enterJoint, formed, leaveJoint } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Watcher, type WatcherOptions } from "./watcher.ts";

const member = (name: string) => ({ node: name as NodeId, store: name as StoreId, address: `memory://${name}` });
const stable = formed(member("a"), "c1" as ConfigurationId);
const joint = enterJoint(stable, [member("b")], "c2" as ConfigurationId);
const committed = leaveJoint(joint, "c3" as ConfigurationId);

/**
 * Returns the configurations that the monitor adopts when its read returns `found`, and the node has moved to `current`
 * during the read.
 */
async function adoptionsAfterRead(current: Link["configuration"], found: Link["configuration"]) {
  const adopt = vi.fn<(links: readonly Link[]) => Promise<void>>().mockResolvedValue();
  const inForce = { configuration: stable as Link["configuration"], onAdopted: () => {}, adopt };
  const look = async () => {
    inForce.configuration = current;
    return { kind: "chosen", link: { configuration: found, ballot: ballotOf(5) } };
  };
  const options = {
    inForce,
    register: { look },
    clock: createManualClock(),
    random: { uint32: () => 0 },
    watchMs: 100,
  };
  const watcher = new Watcher(options as unknown as WatcherOptions);
  onTestFinished(() => watcher.stop());
  expect(await watcher.look()).toBe(true);
  return adopt.mock.calls.flatMap(([links]) => links.map(({ configuration }) => configuration));
}

describe("the membership monitor's read of the configuration register", () => {
  it("adopts the successor of a stable configuration", async () => {
    expect(await adoptionsAfterRead(stable, joint)).toEqual([joint]);
  });

  it("does not adopt the commit of a membership change, which the new members may not have stored yet", async () => {
    expect(await adoptionsAfterRead(joint, committed)).toEqual([]);
  });
});
