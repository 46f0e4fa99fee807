/// <reference lib="dom" />
import type { Locator, Page } from "playwright-core";

// User-level actions and queries. They use only the page's roles, names and texts, never its internals.

/** Locates a panel by its name. */
export function region(page: Page, name: string): Locator {
  return page.getByRole("region", { name, exact: true });
}

/** Locates a button in a panel. `at` is the title of the row that contains it. */
export function button(page: Page, panel: string, name: string, at?: string): Locator {
  const full = at === undefined ? name : `${name} ${at}`;
  return region(page, panel).getByRole("button", { name: full, exact: true });
}

/** Locates a drop-down list by its name. */
export function dropdown(page: Page, name: string): Locator {
  return page.getByRole("combobox", { name, exact: true });
}

/** Clicks a button in a panel. Rejects if the button is missing or disabled. */
export async function press(page: Page, panel: string, name: string, at?: string): Promise<void> {
  const target = button(page, panel, name, at);
  if (!(await target.isEnabled())) throw new Error(`${panel}: ${name} ${at ?? ""} is disabled`);
  await target.click();
}

/** Resolves after the page has repainted. */
export async function waitForRepaint(page: Page): Promise<void> {
  await page.evaluate(
    () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(resolve)))),
  );
}

/** Delivers messages in this order, each by its title. */
export async function deliver(page: Page, ...titles: readonly string[]): Promise<void> {
  for (const title of titles) await press(page, "Network", "Deliver", title);
}

/** The name of the response to each request of a proposer. */
const responseNames = { prepare: "promise", accept: "accepted" } as const;

/** Delivers a request, such as `prepare 100`, to each acceptor, and delivers each response. */
export async function deliverRoundTrips(
  page: Page,
  request: `${keyof typeof responseNames} ${number}`,
  general: string,
  ...acceptors: readonly string[]
): Promise<void> {
  const [name, ballot] = request.split(" ") as [keyof typeof responseNames, string];
  for (const acceptor of acceptors) {
    await deliver(
      page,
      `${request} · ${general} → ${acceptor}`,
      `${responseNames[name]} ${ballot} · ${acceptor} → ${general}`,
    );
  }
}

/** The titles of the messages in flight, in the order in which they are listed. */
export async function messagesInFlight(page: Page): Promise<readonly string[]> {
  const rows = region(page, "Network").getByRole("listitem");
  return await rows.evaluateAll((all) => all.map((row) => row.getAttribute("aria-label") ?? ""));
}

/** Returns the visible text of a panel, without button names and with whitespace collapsed. */
export async function panelText(page: Page, panel: string): Promise<string> {
  return (await region(page, panel).innerText()).replaceAll(/\s+/g, " ");
}

/** Reads the texts of several panels atomically. Rejects if a panel is missing. */
export async function panelTexts(page: Page, panels: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const found = await page
    .getByRole("region")
    .evaluateAll((all) =>
      all.map((panel) => [panel.getAttribute("aria-label") ?? "", (panel as HTMLElement).innerText] as const),
    );
  const texts = new Map(found);
  return Object.fromEntries(
    panels.map((panel) => {
      const text = texts.get(panel);
      if (text === undefined) throw new Error(`there is no panel ${panel}`);
      return [panel, text.replaceAll(/\s+/g, " ")];
    }),
  );
}

/** The panels that together show the current state of a run. */
export const statePanels = ["Lee", "Ross", "Network", "Acceptors", "Watch", "Operations", "Verdict"];
