import type { JSX } from "preact";
import { Button } from "../ui/controls.tsx";
import { labels } from "./labels.ts";
import { type Choice, type ClientView, type Scene, type ServerView, sceneOf } from "./scene.ts";
import type { Slide } from "./slides.ts";

interface DiagramProps {
  readonly slide: Slide;
  readonly frame: number;
  /** Called when the moving messages have arrived. */
  readonly onArrival: () => void;
  /** Whether the learner's answer to the step's question is right; undefined before the first answer. */
  readonly isRight: boolean | undefined;
  readonly onChoice: (choice: Choice) => void;
}

/** The clients above the servers, with the network between them. */
export function Diagram({ slide, frame, onArrival, isRight, onChoice }: DiagramProps): JSX.Element {
  const scene = sceneOf(slide, frame);
  const { terms, step } = slide;
  const columnOf = (name: string | undefined) => scene.servers.findIndex(({ server }) => server === name) + 1;
  return (
    <section class="panel course-diagram" aria-label={labels.diagram} style={{ "--servers": scene.servers.length }}>
      {step.card === undefined ? (
        <>
          <div class="course-clients">
            {scene.clients.map((view, index) => (
              <Client
                key={view.name}
                view={view}
                index={index}
                kind={terms.includes("proposers") ? labels.proposer : labels.client}
              />
            ))}
          </div>
          <Network scene={scene} onArrival={onArrival} />
        </>
      ) : (
        <Card slide={slide} />
      )}
      <div class="course-servers">
        {scene.servers.map((view) => (
          <Server key={view.server} view={view} kind={terms.includes("acceptors") ? labels.acceptor : labels.server} />
        ))}
      </div>
      <div class="course-groups">
        {scene.groups.map(({ label, client, servers }) => (
          <p
            key={label}
            class={client === undefined ? "" : `general-${client}`}
            style={{ gridColumn: `${columnOf(servers[0])} / ${columnOf(servers.at(-1)) + 1}` }}
          >
            {label}
            <span class="visually-hidden">: {servers.join(", ")}</span>
          </p>
        ))}
        {scene.choices.length > 0 && (
          <div class="course-choices" role="group" aria-label={labels.choices}>
            {scene.choices.map((choice) => (
              <Button
                key={choice.list.join()}
                label={labels.choice(choice.list)}
                isPressed={choice.isRight === isRight}
                onPress={() => onChoice(choice)}
              />
            ))}
          </div>
        )}
      </div>
    </section>
  );
}

function Client({
  view,
  index,
  kind,
}: {
  readonly view: ClientView;
  readonly index: number;
  readonly kind: string;
}): JSX.Element {
  const { name, ballot, replies, proposal, saved } = view;
  return (
    <div class={`course-client general-${index}`}>
      <p class="course-name">
        <strong>{name}</strong> <small>{kind}</small> {ballot !== undefined && <b>{labels.ballot(ballot)}</b>}
      </p>
      {view.status !== undefined && <p class="course-status">{view.status}</p>}
      {replies.map(({ server, list, accepted = 0, isHighest }) => (
        <p key={server} class={`course-row ${isHighest ? "is-highest" : ""}`}>
          <small>{labels.replyOf(server)}</small> <span>{labels.list(list)}</span>
          {accepted > 0 && (
            <small class="course-accepted">
              {isHighest && <b>{labels.highest} </b>}
              {labels.acceptedAt(accepted)}
            </small>
          )}
        </p>
      ))}
      {proposal !== undefined && (
        <p class="course-row">
          <small>{labels.proposal}</small> <b>{labels.list(proposal)}</b>
        </p>
      )}
      {saved.length > 0 && (
        <p class="course-row course-saved">
          <small>{labels.saved}</small>
          <span>
            {saved.map(({ item, isLost }) => (
              <b key={item} class={isLost ? "is-lost" : ""}>
                {isLost ? labels.lost(item) : item}{" "}
              </b>
            ))}
          </span>
        </p>
      )}
    </div>
  );
}

/** A server's disk. Each field has its content as its key, so that a change restarts its highlight. */
function Server({ view, kind }: { readonly view: ServerView; readonly kind: string }): JSX.Element {
  const { server, list, isUp, isChosen, role } = view;
  const content = isUp ? labels.list(list) : labels.diskFailed;
  const ballots = (["promised", "accepted"] as const).filter((field) => isUp && view[field] !== undefined);
  return (
    <div class={`course-server ${isUp ? "" : "is-failed"} ${isChosen ? "has-chosen" : ""}`} data-role={role}>
      <p class="course-name">
        <strong>{server}</strong> <small>{role === "member" ? kind : labels[role]}</small>
      </p>
      {ballots.map((field) => (
        <p key={`${field} ${view[field]}`} class="course-ballot">
          <small>{labels[field]}</small> <b>{view[field] === 0 ? "–" : view[field]}</b>
        </p>
      ))}
      <p key={content} class={`course-list ${list.length === 0 ? "is-blank" : ""}`}>
        {content}
        {isChosen && <small>{labels.chosen}</small>}
      </p>
    </div>
  );
}

function Network({ scene, onArrival }: { readonly scene: Scene; readonly onArrival: () => void }): JSX.Element {
  const { clients, servers, messages, isMoving } = scene;
  const centerOf = (index: number, row: readonly unknown[]) => `${(100 * (index + 0.5)) / row.length}%`;
  return (
    <div class={`course-network ${isMoving ? "is-moving" : ""}`}>
      <svg aria-hidden="true">
        {clients.flatMap(({ name }, client) =>
          servers.map((_, server) => {
            const kind = messages.find((each) => each.client === client && each.server === server)?.kind ?? "idle";
            return (
              <line
                key={`${name} ${server}`}
                class={`general-${client}`}
                data-kind={kind}
                x1={centerOf(client, clients)}
                y1="0"
                x2={centerOf(server, servers)}
                y2="100%"
              />
            );
          }),
        )}
      </svg>
      {messages.map(({ id, client, server, kind, label }, index) => (
        <p
          key={id}
          class={`course-message general-${client}`}
          data-kind={kind}
          style={{ "--client": centerOf(client, clients), "--server": centerOf(server, servers) }}
          onAnimationEnd={index === 0 ? onArrival : undefined}
        >
          {(kind === "dropped" || kind === "delayed") && !isMoving ? labels[kind] : label}
        </p>
      ))}
    </div>
  );
}

function Card({ slide: { step, result } }: { readonly slide: Slide }): JSX.Element {
  if (step.card === "machine") {
    return <pre class="course-card">{/^function add\(.*?^\}/ms.exec(result.compiled.scenario.texts.machine)?.[0]}</pre>;
  }
  return (
    <ol class="course-card">
      {labels.rules.map(([rule, detail]) => (
        <li key={rule}>
          <strong>{rule}</strong> {detail}
        </li>
      ))}
    </ol>
  );
}
