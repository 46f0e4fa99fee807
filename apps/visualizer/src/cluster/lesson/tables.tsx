import type { RegisterView, StageView } from "@quorate/simulator/stage";
import type { JSX } from "preact";
import type { Controller } from "../controller.ts";
import { describeRecord, formatBallot, labels } from "../labels.ts";
import { RegisterTable } from "../panels/RegisterTable.tsx";
import { roleOf } from "../roles.ts";
import { registerOn } from "./script.ts";
import { counterKey, reservationsOn } from "./tickets.ts";
import { accounts } from "./transactions.ts";
import { lessonKey, storedValue } from "./witness.ts";

const text = labels.lesson;

/** The cluster whose nodes a table shows. */
export interface DisksProps {
  readonly view: StageView;
  readonly controller: Controller;
}

/** The role, epoch and stored value of each node. */
export function WitnessDisks({ view }: DisksProps): JSX.Element {
  return (
    <RegisterTable label={text.disks} columns={[labels.node, text.role, text.epoch, text.valueOf(lessonKey)]}>
      {view.nodes.map(({ name, adopted }) => (
        <tr key={name}>
          <th scope="row">{name}</th>
          <td>{roleOf(view, name)}</td>
          <td>{adopted?.epoch}</td>
          <td>{storedValue(view, name) ?? labels.nothing}</td>
        </tr>
      ))}
    </RegisterTable>
  );
}

/** The accounts and transaction records on each node's disk. */
export function TransactionDisks({ view }: DisksProps): JSX.Element {
  return (
    <RegisterTable label={text.disks} columns={[labels.node, ...accounts, labels.record]}>
      {view.nodes.map(({ name, records }) => (
        <tr key={name}>
          <th scope="row">{name}</th>
          {accounts.map((key) => (
            <AcceptedValue key={key} register={registerOn(view, name, key)} />
          ))}
          <td>{records?.map(describeRecord).join("; ") ?? labels.nothing}</td>
        </tr>
      ))}
    </RegisterTable>
  );
}

/** The promise and the accepted value of the counter on each node's disk, and who has reserved it there. */
export function CounterDisks({ view, controller }: DisksProps): JSX.Element {
  return (
    <RegisterTable label={text.disks} columns={[labels.node, labels.promised, labels.accepted, text.reservedFor]}>
      {view.nodes.map(({ name }) => {
        const register = registerOn(view, name, counterKey);
        const [holder, waiting] = reservationsOn(name, controller.playback?.chronicle.paths ?? []);
        return (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{register?.promised === undefined ? labels.nothing : formatBallot(register.promised)}</td>
            <AcceptedValue register={register} />
            <td>
              {holder ?? labels.nothing}
              {waiting !== undefined && <span class="accepted-ballot">{text.waits(waiting)}</span>}
            </td>
          </tr>
        );
      })}
    </RegisterTable>
  );
}

function AcceptedValue({ register }: { readonly register: RegisterView | undefined }): JSX.Element {
  return (
    <td>
      {register?.value ?? labels.nothing}
      {register?.accepted !== undefined && <span class="accepted-ballot">{formatBallot(register.accepted)}</span>}
    </td>
  );
}
