import type { Client } from "@quorate/client";
import type { Page } from "playwright-core";

/** Submits a token in the console's sign-in form. */
export async function signIn(page: Page, token: string): Promise<void> {
  await page.getByLabel("Token").fill(token);
  await page.getByRole("button", { name: "Sign in", exact: true }).click();
}

/** Adds a user who may read these prefixes of `kv/` or `machine/`, with a role of the same name. Resolves with its token. */
export async function addReader({ auth }: Client, user: string, ...prefixes: readonly string[]): Promise<string> {
  await auth.change({ addUser: user });
  await auth.change({ addRole: user });
  for (const on of prefixes)
    await auth.change({ grant: { role: user, permission: { right: "read", on, prefix: true } } });
  await auth.change({ giveRole: { user, role: user } });
  return (await auth.change({ addToken: user })).token ?? "";
}
