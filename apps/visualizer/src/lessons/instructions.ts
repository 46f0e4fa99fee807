import { responseNameOf } from "../world/index.ts";

/** A button to press, identified by its label on the page. */
export type Instruction =
  | { readonly kind: "general"; readonly general: string; readonly press: string }
  | { readonly kind: "message"; readonly title: string; readonly press: string }
  | { readonly kind: "acceptor"; readonly acceptor: string; readonly press: string }
  | { readonly kind: "page"; readonly press: string };

/** An instruction as the label of the lesson's main button. Different instructions have different labels. */
export function instructionLabel(instruction: Instruction): string {
  const { press } = instruction;
  switch (instruction.kind) {
    case "general":
      return generalActions[press]?.(instruction.general) ?? `${press} ${instruction.general}`;
    case "message":
      return `${press} ${instruction.title}`;
    case "acceptor":
      return press.replace(/^\w+/, `$& ${instruction.acceptor}`);
    case "page":
      return press === "To the end" ? "Go to the end of the run" : press;
  }
}

/** The label of the button that runs a general until it waits for messages. */
export const next = "To next message";

const generalActions: Readonly<Record<string, (name: string) => string>> = {
  [next]: (name) => `Let ${name} continue`,
  "Finish call": (name) => `Run ${name}'s next operation`,
  "Time out": (name) => `Time out ${name}'s request`,
};

/** The instructions to press buttons on the card of a general (a proposer), in order. */
export function pressButtons(general: string, ...buttons: readonly string[]): readonly Instruction[] {
  return buttons.map((button) => ({ kind: "general", general, press: button }));
}

/**
 * The instructions to deliver a request to each given acceptor, and each response back. `request` has the form `prepare
 * 100`.
 */
export function deliverRoundTrip(
  request: string,
  general: string,
  ...acceptors: readonly string[]
): readonly Instruction[] {
  return acceptors.flatMap((acceptor) =>
    deliver(`${request} · ${general} → ${acceptor}`, `${responseNameOf(request)} · ${acceptor} → ${general}`),
  );
}

/** Like `deliverRoundTrip`, and then lets the general act on the responses. */
export function completePhase(request: string, general: string, ...acceptors: string[]): readonly Instruction[] {
  return [...deliverRoundTrip(request, general, ...acceptors), ...pressButtons(general, next)];
}

/** The instructions to deliver a request to acceptors that reject it, and each rejection back. */
export function deliverRejections(
  request: string,
  general: string,
  ...acceptors: readonly string[]
): readonly Instruction[] {
  return acceptors.flatMap((acceptor) =>
    deliver(`${request} · ${general} → ${acceptor}`, `refusal of ${request} · ${acceptor} → ${general}`),
  );
}

/** The instructions to deliver the messages with these titles. */
export function deliver(...titles: readonly string[]): readonly Instruction[] {
  return titles.map((title) => ({ kind: "message", title, press: "Deliver" }));
}

/** The instructions to drop the messages with these titles. */
export function drop(...titles: readonly string[]): readonly Instruction[] {
  return titles.map((title) => ({ kind: "message", title, press: "Drop" }));
}

/** Presses a button of an acceptor. */
export function pressAcceptorButton(name: string, button: string): readonly Instruction[] {
  return [{ kind: "acceptor", acceptor: name, press: button }];
}

/** Presses a button of the page. */
export function pressPageButton(button: string): readonly Instruction[] {
  return [{ kind: "page", press: button }];
}
