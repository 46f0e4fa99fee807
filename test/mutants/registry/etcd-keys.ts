import { type Mutant, byTest } from "../mutant.ts";

const store = "packages/services/src/store";
const rule = `${store}/auth/etcd-keys.ts`;
const ruleTest = `${store}/auth/etcd-keys.test.ts`;

/** Mutants of the guard of the keys of quorate-etcd, and of the expiry that a transaction keeps. */
export const etcdKeys: readonly Mutant[] = [
  {
    name: "list-includes-etcd-keys",
    rule: "R78",
    breaks: "a list or deletion of a shorter prefix reaches the keys of quorate-etcd",
    rewrites: [{ file: rule, from: " && !etcdRegisters.startsWith(target)) return [];", to: ") return [];" }],
    killer: byTest(ruleTest, "are left out of a list"),
  },
  {
    name: "silent-caller-is-always-a-gateway",
    rule: "R78",
    breaks: "a caller that does not ask reaches the keys of quorate-etcd at every format level",
    rewrites: [{ file: rule, from: "mayBeGateway && access.mayHaveOlderGateways", to: "mayBeGateway" }],
    killer: byTest(ruleTest, "are refused to a caller that says undefined"),
  },
  {
    name: "seal-admits-any-administrator",
    rule: "R79",
    breaks: "an anonymous caller creates an administrator, and reads a sealed namespace with its token",
    rewrites: [{ file: rule, from: "isClosed(access.userIndex.users) && ", to: "" }],
    killer: byTest(ruleTest, "is closed to an administrator that anyone could have created"),
  },
  {
    name: "authentication-before-seal",
    rule: "R79",
    breaks: "a gateway stores the key that signs tokens while the native ports are open",
    rewrites: [
      {
        file: "apps/etcd/src/gateway/auth/port-guard.ts",
        from: "      await this.update().catch(throwUnavailable);\n",
        to: "",
      },
    ],
    killer: byTest("apps/etcd/src/gateway/auth/port-guard.test.ts", "stays without authentication"),
  },
  {
    name: "get-does-not-keep-expiry",
    rule: "R70",
    breaks: "a transaction that gets and puts a key makes it permanent",
    rewrites: [{ file: `${store}/txn/plan.ts`, from: "keys.add(step.key);", to: "keys.has(step.key);" }],
    killer: byTest(`${store}/leases/kept-expiry.test.ts`, "gets the key before its put"),
  },
];
