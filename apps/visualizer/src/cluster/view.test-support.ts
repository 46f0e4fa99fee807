import { type Command, Playback, type StageOptions } from "@quorate/simulator/stage";

/** A three-node run that has executed these commands, each until no work was pending. */
export async function runCommands(
  commands: readonly Command[],
  overrides: Partial<StageOptions> = {},
): Promise<Playback> {
  const options: StageOptions = { seed: 2, nodes: 3, birth: "form", mode: "flow", ...overrides };
  const playback = await Playback.open({ options, commands: [] });
  for (const command of commands) {
    const rejection = await playback.do(command);
    if (rejection !== undefined) throw new Error(`${command.kind} was refused: ${rejection}`);
    await playback.advance({ kind: "quiet" });
  }
  return playback;
}

/** A put through the first node. */
export const put: Command = { kind: "operate", node: "n1", operation: "put", key: "colour", value: "blue" };
