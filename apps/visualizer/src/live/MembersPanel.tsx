import type { JSX } from "preact";
import { Panel } from "../ui/controls.tsx";
import { shortenId } from "./format.ts";
import { RingsDrawing } from "./RingsDrawing.tsx";
import type { LiveState } from "./state.ts";
import { describeConfiguration, buildMemberRows, formatRole, buildStandbyRows } from "./views.ts";
import { labels } from "./labels.ts";
import { Cell, Problem, Table } from "./list-controls.tsx";

/** Shows the members and standbys, their reachability from this node, and the quorum sets. */
export function MembersPanel({ state }: { readonly state: LiveState }): JSX.Element {
  const { membership, membershipProblem, status, failure } = state;
  const problem = membershipProblem && labels.members.unavailable(membershipProblem);
  const rows = buildMemberRows(state);
  const all = [...rows, ...buildStandbyRows(state)];
  const hasZones = all.some(({ zone }) => zone !== undefined);
  const { members: text } = labels;
  const columns = [text.node, text.part, ...(hasZones ? [text.zone] : []), text.reach, text.data, text.url, text.store];
  return (
    <Panel label={text.title} class="live-panel">
      {membership === undefined ? (
        <p>{status?.clusterId === null ? text.none : (problem ?? labels.pages.loading)}</p>
      ) : (
        <>
          {failure === undefined && <Problem problem={problem && `${problem} ${labels.outdatedMembers}`} isStale />}
          <p>{describeConfiguration(membership)}</p>
          <RingsDrawing membership={membership} rows={rows} />
          <Table label={text.title} class="live-members" columns={columns}>
            {all.map(({ reach, data, isFaulty, ...member }) => (
              <tr role="row" key={member.storeId}>
                <th scope="row" role="rowheader">
                  {member.name}
                </th>
                <Cell name={text.part}>{formatRole(member)}</Cell>
                {hasZones && <Cell name={text.zone}>{member.zone ?? text.noZone}</Cell>}
                <Cell name={text.reach} class={`live-reach-${reach}`}>
                  {text.reaches[reach]}
                </Cell>
                <Cell name={text.data} class={isFaulty ? "live-faulty" : undefined}>
                  {data}
                </Cell>
                <Cell name={text.url} class="live-long">
                  {/* A line breaks before the host or the port, rather than inside either. */}
                  {member.peerUrl.split(/(?<=\/\/)|(?=:\d+$)/).flatMap((part) => [part, <wbr />])}
                </Cell>
                <Cell name={text.store} title={member.storeId}>
                  <span class="mono">{shortenId(member.storeId)}</span>
                </Cell>
              </tr>
            ))}
          </Table>
        </>
      )}
    </Panel>
  );
}
