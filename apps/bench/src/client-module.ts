import type * as ClientModule from "@quorate/client";

/** Imports the `@quorate/client` of a build, by default that of this checkout. */
export async function importClient(url = "@quorate/client"): Promise<typeof ClientModule> {
  return (await import(url)) as typeof ClientModule;
}
