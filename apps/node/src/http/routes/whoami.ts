import { anyUser } from "@quorate/services/internal";
import * as v from "valibot";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, boolean, string } from "../schemas.ts";

const permission = v.object({
  right: string("Such as `read`, `write`, `execute` or `admin`."),
  on: string("`kv/KEY` or `machine/NAME/ID`."),
  prefix: boolean("Whether the permission covers everything that starts with `on`."),
});

/** A standby answers this route itself, so that a user can sign in to any node's console during an outage. */
export const whoAmIRoute: Route = defineRoute({
  id: "whoAmI",
  summary: "Show the caller's user name, roles and permissions",
  method: "GET",
  path: "/v1/whoami",
  statuses: { 200: "The caller." },
  result: v.object({
    enabled: boolean("Whether authentication is enabled. While it is not, every caller may do everything."),
    user: v.nullable(string("Null if authentication is disabled and the credentials match no user.")),
    roles: arrayOf(string()),
    permissions: arrayOf(permission),
  }),
  access: { permission: () => anyUser, isLocal: () => true, needsCaller: true },
  async handle({ access, caller }, _, reply) {
    const { name: user = null, roles = [], rights } = caller.known ?? {};
    const permissions = (rights?.grants ?? []).map(({ right, on, isPrefix }) => ({ right, on, prefix: isPrefix }));
    const enabled = access.userIndex.users.isEnabled;
    return reply.type("application/json").send(JSON.stringify({ enabled, user, roles, permissions }));
  },
});
