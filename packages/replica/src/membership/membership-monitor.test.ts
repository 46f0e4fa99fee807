import {
  type ConfigurationId,
  type ConfigurationEntry,
  type NodeId,
  enterJoint,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { MembershipMonitor, type MembershipMonitorOptions } from "./membership-monitor.ts";

const member = (name: string) => ({ node: name as NodeId, store: name as StoreId, address: `memory://${name}` });
const stable = initialConfiguration(member("a"), "c1" as ConfigurationId);
const joint = enterJoint(stable, [member("b")], "c2" as ConfigurationId);
const committed = leaveJoint(joint, "c3" as ConfigurationId);

/**
 * Returns the configurations that the monitor adopts when its read returns `found`, and the node has moved to `current`
 * during the read.
 */
async function adoptionsAfterRead(
  current: ConfigurationEntry["configuration"],
  found: ConfigurationEntry["configuration"],
) {
  const adopt = vi.fn<(links: readonly ConfigurationEntry[]) => Promise<void>>().mockResolvedValue();
  const currentConfiguration = {
    configuration: stable as ConfigurationEntry["configuration"],
    onAdopted: () => {},
    confirm: () => {},
    adopt,
  };
  const readChosen = async () => {
    currentConfiguration.configuration = current;
    return { kind: "chosen", link: { configuration: found, ballot: ballotOf(5) } };
  };
  const options = {
    currentConfiguration,
    register: { readChosen },
    clock: createManualClock(),
    random: { uint32: () => 0 },
    watchMs: 100,
  };
  const monitor = new MembershipMonitor(options as unknown as MembershipMonitorOptions);
  onTestFinished(() => monitor.stop());
  expect(await monitor.refreshConfiguration()).toBe(true);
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
