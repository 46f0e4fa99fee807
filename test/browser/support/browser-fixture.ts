import { hangMs } from "@quorate/harness/wait";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { launchChromium } from "./chromium.ts";
import { type Site, startSite } from "./site.ts";

/** Opens pages in a real browser for the tests of one file. */
export interface BrowserFixture {
  /** Returns the site's base URL, which ends with a slash. */
  baseUrl(): string;
  /** Opens a page in a new browser context, like a first-time visitor. */
  open(url: string, options?: BrowserContextOptions): Promise<Page>;
  /** Ignores page errors that match the pattern until the end of the test, for tests that cause them on purpose. */
  ignoreErrors(pattern: RegExp): void;
  /** Opens the served site. `rest` is appended to the base URL, such as `#lessons`. */
  visit(rest?: string, options?: BrowserContextOptions): Promise<Page>;
}

const desktop = { width: 1280, height: 800 };
/** The maximum length of page text that is printed for a failed test. */
const SHOWN_MAX = 6_000;

/**
 * Starts a browser and the site for the tests of this file. After each test its pages are closed. A console error, an
 * uncaught exception or a failed request fails the test, and a failed test prints the text of its pages.
 */
export function useBrowser(): BrowserFixture {
  let browser: Browser | undefined;
  let site: Site | undefined;
  const pages: Page[] = [];
  const problems: string[] = [];
  const ignoredPatterns: RegExp[] = [];

  beforeAll(async () => {
    [browser, site] = await Promise.all([launchChromium(), startSite()]);
  });
  afterAll(async () => {
    await Promise.all([browser?.close(), site?.close()]);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") for (const page of pages) console.error(await describePage(page));
    await Promise.all(pages.splice(0).map((page) => page.context().close()));
    const allowed = ignoredPatterns.splice(0);
    const wrong = problems.splice(0).filter((problem) => !allowed.some((pattern) => pattern.test(problem)));
    expect(wrong, "page errors").toEqual([]);
  });

  const open = async (url: string, options: BrowserContextOptions = {}): Promise<Page> => {
    if (browser === undefined) throw new Error("the browser is not started");
    const context = await browser.newContext({ viewport: desktop, locale: "en", reducedMotion: "reduce", ...options });
    context.setDefaultTimeout(hangMs);
    const page = await context.newPage();
    pages.push(page);
    collectPageErrors(page, problems);
    await page.goto(url);
    return page;
  };
  const baseUrl = (): string => {
    if (site === undefined) throw new Error("the site is not started");
    return site.url;
  };
  return {
    baseUrl,
    open,
    ignoreErrors: (pattern) => void ignoredPatterns.push(pattern),
    visit: (rest = "#code", options = {}) => open(`${baseUrl()}${rest}`, options),
  };
}

function collectPageErrors(page: Page, problems: string[]): void {
  page.on("console", (message) => {
    if (message.type() === "error") problems.push(`console: ${message.text()}`);
  });
  page.on("pageerror", (error) => problems.push(`uncaught: ${error.stack ?? error.message}`));
  page.on("requestfailed", (request) => {
    const why = request.failure()?.errorText ?? "";
    // A request that the page aborted, on navigation or at its own timeout, is not an error.
    if (why !== "net::ERR_ABORTED") problems.push(`not loaded: ${request.url()} ${why}`);
  });
}

async function describePage(page: Page): Promise<string> {
  if (page.isClosed()) return "(a page that is closed)";
  const panels = await page.getByRole("region").or(page.getByRole("status")).allInnerTexts();
  const text = panels.filter((panel) => !/^(Engine|Machine)\n/.test(panel)).join("\n");
  return `${page.url().slice(0, 200)}\n${text.replaceAll(/\s*\n\s*/g, "\n").slice(0, SHOWN_MAX)}`;
}
