import { expect, it } from "vitest";
import { checkRepositoryLinks, findRemoteInstalls } from "./publication.ts";

const url = "git+https://example.com/team/store.git";
const isReported = (text: string): boolean => findRemoteInstalls("a.md", text, url).length > 0;

it("findRemoteInstalls reports commands that fetch the project from a registry or a URL", () => {
  const commands = [
    "Run `npm install --global quorate`.",
    "pnpm add zod \\\n  @quorate/client@1",
    'npm i "git+https://example.org/a/quorate.git"',
    "npx quorate dev",
    "git clone git@example.org:a/quorate.git",
    "docker pull example.org/quorate:1",
    "resources: [example.com/team/store/deploy]",
  ];
  expect(commands.filter((command) => !isReported(command))).toEqual([]);
});

it("findRemoteInstalls accepts local paths and other packages", () => {
  const commands = [
    'npm install --global "git+file://$PWD" && quorate version',
    'npm install "$CLONE"/packed/quorate-node.tgz zod # provides quorate',
    "npx --no-install quorate dev",
  ];
  expect(commands.filter(isReported)).toEqual([]);
});

it("checkRepositoryLinks reports each link that differs from the root's address", () => {
  const manifest = { name: "a", version: "1", repository: { url }, bugs: "https://example.com/team/store/issues" };
  expect(checkRepositoryLinks({ path: "a", manifest }, url)).toEqual([]);
  expect(checkRepositoryLinks({ path: "a", manifest }, "git+https://example.org/moved.git")).toHaveLength(2);
});
