import type { Txn, TxnStep } from "@quorate/protos/codecs";
import { type Cost, costOfRead, costOfWrite } from "../../store/admission/cost.ts";
import type { LaneName } from "../../store/admission/gate.ts";
import { anyUser, keyPermission, machinePermission } from "../../store/auth/context.ts";
import type { RequiredPermission, Right } from "../../store/auth/rights.ts";
import {
  type InstanceName,
  instancePrefix,
  instanceRegister,
  machinePrefix,
} from "../../store/base/instance-register.ts";
import { defaultEntries, entriesMax, keyPrefix } from "../../store/kv/list.ts";
import type { Operation } from "../operation.ts";

// The permissions, lanes and costs that several operations share.

type Steps = Pick<Txn<TxnStep>, "compare" | "success" | "failure">;

/** For an operation that tells any user what this node knows, also during an outage. */
export const localStatusRule: Omit<Operation<unknown, never>, "run"> = {
  permission: () => anyUser,
  isLocal: () => true,
  lane: "control",
};

/** For an operation that writes the one key that it names. */
export const keyWriteRule: Omit<Operation<{ readonly key: string }, never>, "run"> = {
  permission: ({ key }) => keyPermission("write", key),
  cost: keyWriteCost,
};

/** For an operation that needs a permission on the one instance that it names. */
export function instanceRule<Input extends InstanceName>(
  right: Right,
  cost: (input: Input) => Cost,
): Omit<Operation<Input, never>, "run"> {
  return { permission: ({ machine, id }) => machinePermission(right, machine, id), lane: "machines", cost };
}

/** The permission to list the instances of a machine, or with an empty name those of all machines. */
export function instanceListPermission({ machine }: { readonly machine: string }): RequiredPermission {
  return { kind: "some", right: "read", within: machine === "" ? machinePrefix : instancePrefix(machine) };
}

export function keyReadCost({ key }: { readonly key: string }): Cost {
  return costOfRead([keyPrefix + key]);
}

export function keyWriteCost({ key, value }: { readonly key: string; readonly value?: Uint8Array }): Cost {
  return costOfWrite([keyPrefix + key], value?.length);
}

export function instanceReadCost({ machine, id }: InstanceName): Cost {
  return costOfRead([instanceRegister(machine, id)]);
}

/** The cost of describing an instance's pending work, for which some of its receivers are read. */
export function pendingWorkCost({ machine, id }: InstanceName): Cost {
  return costOfRead([instanceRegister(machine, id)], 1);
}

export function instanceWriteCost({ machine, id }: InstanceName, valueBytes = 0): Cost {
  return costOfWrite([instanceRegister(machine, id)], valueBytes);
}

/** The cost of a list, or with `keys` that of an atomic read. */
export function pageCost({ limit, keys = [] }: { readonly limit: number; readonly keys?: readonly string[] }): Cost {
  if (keys.length > 0) return costOfRead(keys.map((key) => keyPrefix + key));
  return costOfRead([], limit > 0 ? Math.min(limit, entriesMax) : defaultEntries);
}

export function txnLane({ registers }: Cost): LaneName {
  return registers.some((register) => register.startsWith(machinePrefix)) ? "machines" : "keys";
}

export function txnCost({ compare, success, failure }: Steps): Cost {
  const registers = new Set<string>();
  let valueBytes = 0;
  for (const { key, machine, id, target } of compare) {
    registers.add(key === "" ? instanceRegister(machine, id) : keyPrefix + key);
    if (target?.kind === "value") valueBytes += target.value.length;
  }
  for (const step of [...success, ...failure]) {
    if (step === undefined) continue;
    registers.add("key" in step ? keyPrefix + step.key : instanceRegister(step.machine, step.id));
    valueBytes += "value" in step ? step.value.length : "inputJson" in step ? step.inputJson.length : 0;
  }
  return costOfWrite([...registers], valueBytes, compare.length + success.length + failure.length);
}
