import { keyAfter, withPrefix } from "@quorate/replica";
import { type Incompatibility, checkCompatibility, needsHigherVersion } from "../transitions/compatibility.ts";
import type { Machines } from "../transitions/hosted-machine.ts";
import type { BaseContext } from "../../store/base/context.ts";
import { requestDeadline } from "../../store/base/deadline.ts";
import { ServiceError } from "../../store/base/error.ts";
import { machinePrefix } from "../../store/base/instance-register.ts";

const page = { entriesMax: 256, bytesMax: 1024 * 1024 };
const quotedProblemsMax = 3;

/**
 * Throws INVALID_ARGUMENT if the code cannot use a stored instance or its pending work. Each instance is checked on its
 * own, so no snapshot is needed. `throwIfAbandoned` is called before each page. `acceptsDowngrade` ignores the states
 * and the work of higher versions, which wait for those versions.
 */
export async function verifyInstances(
  node: BaseContext,
  machines: Machines,
  throwIfAbandoned: () => void,
  acceptsDowngrade: boolean,
): Promise<void> {
  const problems: Incompatibility[] = [];
  const pages = async function* () {
    let range = withPrefix(machinePrefix);
    while (problems.length === 0) {
      throwIfAbandoned();
      const { entries, next } = await node.replica().list({ ...page, ...range }, requestDeadline(node));
      yield entries.map(({ key, current }) => ({ key, value: current.payload, tag: current.tag }));
      if (next === undefined) return;
      range = { ...range, from: keyAfter(next) };
    }
  };
  await checkCompatibility(machines, pages(), (problem) => {
    if (!acceptsDowngrade || !needsHigherVersion(problem)) problems.push(problem);
  });
  if (problems.length === 0) return;
  const quoted = problems
    .slice(0, quotedProblemsMax)
    .map(
      ({ machine, id, kind, name, message }) =>
        `${machine} ${JSON.stringify(id)}: ${kind}${name && ` ${JSON.stringify(name)}`}: ${message}`,
    );
  const message = `the code cannot use the stored instances: ${quoted.join("; ")}`;
  throw new ServiceError("INVALID_ARGUMENT", message, { check: "instances" });
}
