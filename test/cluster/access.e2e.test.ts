import { type Client, connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

/** Creates a user with a role and returns a token for that user. */
async function createUser(
  client: Client,
  user: string,
  role: string,
): Promise<{ readonly token: string; readonly id: string }> {
  await client.auth.change({ addUser: user });
  await client.auth.change({ giveRole: { user, role } });
  const { token = "", tokenId: id = "" } = await client.auth.change({ addToken: user });
  return { token, id };
}

it("every node, including one added later, enforces permissions, and revoking a token ends its open watch", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
    const clients: Client[] = [];
    const connectTo = (node: string, token?: string): Client => {
      const made = connect({ endpoints: [cluster.node(node).info.grpcUrl], timeoutMs: hangMs, token });
      clients.push(made);
      return made;
    };
    try {
      const open = connectTo("n1");
      await open.put("app/1", "x");
      const ada = await createUser(open, "ada", "admin");
      const root = connectTo("n1", ada.token);
      await root.auth.change({ addRole: "app" });
      const grant = { role: "app", permission: { right: "read", on: "kv/app/", prefix: true } };
      await root.auth.change({ grant });
      const eve = await createUser(root, "eve", "app");
      await root.auth.change({ enabled: true });
      const rejectedWith = (reason: string) => expect.objectContaining({ reason, outcome: "not-applied" });
      await expect(open.put("app/1", "y")).rejects.toEqual(rejectedWith("UNAUTHENTICATED"));

      const reader = connectTo("n2", eve.token);
      await expect(reader.put("app/1", "y")).rejects.toEqual(rejectedWith("PERMISSION_DENIED"));
      const seen: string[] = [];
      const watching = (async () => {
        for await (const event of reader.watch({ prefix: "" })) if (event.type === "put") seen.push(event.key);
      })();
      watching.catch(() => undefined);
      await eventually("the first key", () => (seen.includes("app/1") ? true : undefined));
      await root.put("other", "x");
      await root.put("app/2", "x");
      await eventually("the next key", () => (seen.includes("app/2") ? true : undefined));
      expect(seen).toEqual(["app/1", "app/2"]);

      // Users are replicated like data, so a new member has them whichever member leaves.
      const { grpcUrl } = (await cluster.start("n4", ["--standby"])).info;
      await root.replaceMember("n1", "n4", grpcUrl);
      const late = connectTo("n4", eve.token);
      expect(Buffer.from((await late.get("app/1"))?.value ?? []).toString()).toBe("x");
      await connectTo("n4", ada.token).auth.change({ revokeToken: eve.id });
      await expect(watching).rejects.toEqual(rejectedWith("UNAUTHENTICATED"));
      await expect(late.get("app/1")).rejects.toEqual(rejectedWith("UNAUTHENTICATED"));
    } finally {
      for (const each of clients) each.close();
    }
  });
});
