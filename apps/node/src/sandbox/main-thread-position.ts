import { type Debugger, Session } from "node:inspector";
import { SourceMap, type SourceMapPayload } from "node:module";
import { fileURLToPath } from "node:url";

/**
 * Pauses the main thread from a worker thread, and reports the innermost file and line of the user's code that it is
 * running. The main thread stays paused, so the process must be killed afterwards.
 */
export function locateMainThread(report: (location: string | undefined) => void): void {
  const session = new Session();
  const scripts = new Map<string, Debugger.ScriptParsedEventDataType>();
  session.connectToMainThread();
  session.on("Debugger.scriptParsed", ({ params }) => scripts.set(params.scriptId, params));
  session.on("Debugger.paused", ({ params }) => {
    const locations = params.callFrames.map(({ location }) =>
      userCodeLocationOf(location, scripts.get(location.scriptId)),
    );
    report(locations.find((location) => location !== undefined));
  });
  session.post("Debugger.enable", () => session.post("Debugger.pause"));
}

function userCodeLocationOf(
  { lineNumber, columnNumber = 0 }: Debugger.Location,
  script: Debugger.ScriptParsedEventDataType | undefined,
): string | undefined {
  if (script === undefined || !script.url.startsWith("file:") || script.url.includes("/node_modules/"))
    return undefined;
  const [, encoded] = /^data:.*;base64,(.*)$/.exec(script.sourceMapURL ?? "") ?? [];
  const map = encoded && new SourceMap(JSON.parse(Buffer.from(encoded, "base64").toString()) as SourceMapPayload);
  const entry = map ? map.findEntry(lineNumber, columnNumber) : {};
  return `${fileURLToPath(script.url)}:${("originalLine" in entry ? Number(entry.originalLine) : lineNumber) + 1}`;
}
