import type { JSX } from "preact";
import { Panel } from "../ui/controls.tsx";
import { consoleHash } from "../ui/routes.ts";
import { RelativeTime } from "./details.tsx";
import { formatBytes } from "./format.ts";
import { labels } from "./labels.ts";
import { Cell, Problem, Table } from "./list-controls.tsx";
import { type Deployment, fetchDeployment } from "./overview-api.ts";
import { mayOnSomeInstance } from "./permissions.ts";
import { usePolledRequest } from "./use-polled.ts";

const text = labels.code;

interface CodePanelProps {
  readonly base: string;
  /** Shown if the node only proxies requests and has no code of its own. */
  readonly voterMachines: Deployment["machines"];
}

/** The versions of the node's machines, and the deployments that the cluster stores. */
export function CodePanel({ base, voterMachines }: CodePanelProps): JSX.Element {
  const { value, problem, isStale } = usePolledRequest(base, (signal) => fetchDeployment(base, signal));
  return (
    <Panel label={text.title} class="live-panel">
      <Problem problem={problem ?? value?.problem} isStale={isStale} />
      {value !== undefined && <Versions {...value} voterMachines={voterMachines} />}
      {value !== undefined && value.deployments.length > 0 && <Deployments {...value} />}
    </Panel>
  );
}

function Versions({ machines: own, hash, voterMachines }: Deployment & Omit<CodePanelProps, "base">): JSX.Element {
  const [machines, source] = own.length > 0 ? [own, text.fromFiles] : [voterMachines, text.fromVoter];
  if (machines.length === 0) return <p>{text.none}</p>;
  return (
    <>
      <p class="live-note">
        {hash === undefined ? (
          source
        ) : (
          <>
            {text.running} <Hash hash={hash} />
          </>
        )}
      </p>
      <Table label={text.title} columns={[text.machine, text.version, text.fingerprint]}>
        {machines.map(({ name, version, fingerprint }) => (
          <tr role="row" key={name}>
            <th scope="row" role="rowheader" class="mono">
              {mayOnSomeInstance("read", name) ? <a href={consoleHash("machines", name)}>{name}</a> : name}
            </th>
            <Cell name={text.version}>{version}</Cell>
            <Cell name={text.fingerprint} class="live-long">
              <Hash hash={fingerprint} />
            </Cell>
          </tr>
        ))}
      </Table>
    </>
  );
}

function Deployments({ deployments, hash: running }: Deployment): JSX.Element {
  return (
    <>
      <h3>{text.deployments}</h3>
      {deployments[0]?.hash !== running && <Problem problem={text.outdated} />}
      <Table label={text.deployments} columns={[text.hash, text.status, text.size, text.deployed]}>
        {deployments.map(({ hash, atMs, user, bytes }, index) => (
          <tr role="row" key={index}>
            <th scope="row" role="rowheader">
              <Hash hash={hash} />
            </th>
            <Cell name={text.status}>{text.statuses[index] ?? text.earlier}</Cell>
            <Cell name={text.size}>{formatBytes(bytes)}</Cell>
            <Cell name={text.deployed}>
              <RelativeTime atMs={atMs} isPast />
              {user !== undefined && <small>{user}</small>}
            </Cell>
          </tr>
        ))}
      </Table>
    </>
  );
}

function Hash({ hash }: { readonly hash: string }): JSX.Element {
  return <code title={hash}>{hash.slice(0, 12)}</code>;
}
