import type { JSX } from "preact";
import type { ConsoleRoute } from "../ui/routes.ts";
import { BacklogPanel } from "./BacklogPanel.tsx";
import { CodePanel } from "./CodePanel.tsx";
import { InstancesPanel } from "./InstancesPanel.tsx";
import type { Backlog } from "./overview-api.ts";
import { mayOnSomeInstance } from "./permissions.ts";
import type { Polled } from "./use-polled.ts";

interface MachinesPageProps {
  readonly base: string;
  readonly route: ConsoleRoute;
  readonly machines: readonly string[];
  readonly backlog: Polled<Backlog>;
}

/** The code, the backlogs and the instances of the state machines. */
export function MachinesPage({ base, route, machines, backlog }: MachinesPageProps): JSX.Element {
  return (
    <>
      <CodePanel base={base} voterMachines={backlog.value?.machines ?? []} />
      {mayOnSomeInstance("read") && <BacklogPanel {...backlog} />}
      {machines.length > 0 && <InstancesPanel base={base} route={route} machines={machines} />}
    </>
  );
}
