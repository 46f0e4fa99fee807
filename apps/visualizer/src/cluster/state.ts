import { type Signal, signal } from "@preact/signals";
import type { StageView } from "@quorate/simulator/stage";
import { Controller } from "./controller.ts";

/** The panels of the phone layout, one of which is shown. */
export const tabs = ["node", "ask", "messages", "members", "walls", "events", "diagram", "fresh"] as const;
/** The name of a phone layout panel. */
export type Tab = (typeof tabs)[number];

/** View state that is not part of the run. */
export interface ViewState {
  readonly node: Signal<string>;
  /** The frame that is selected; 0 for none. */
  readonly frame: Signal<number>;
  readonly tab: Signal<Tab>;
  /** Whether the user is drawing a partition. */
  readonly isDrawing: Signal<boolean>;
}

/** The state shared by the page's components. */
export interface PageState {
  readonly controller: Controller;
  readonly viewState: ViewState;
}

/** What a panel shows and controls. */
export interface PanelProps {
  readonly state: PageState;
  readonly view: StageView;
}

/** Creates the initial page state. */
export function newPageState(): PageState {
  return {
    controller: new Controller(),
    viewState: { node: signal("n1"), frame: signal(0), tab: signal<Tab>("node"), isDrawing: signal(false) },
  };
}
