import {
  type KVHandlers,
  type AuthHandlers,
  type ClusterHandlers,
  type LeaseHandlers,
  type LockHandlers,
  type MachineHandlers,
  type MaintenanceHandlers,
  txnOf,
} from "@quorate/protos/contract";
import {
  administrator,
  anyUser,
  anyWriter,
  keyPermission,
  listPermission,
  machinePermission,
  nothing,
  rangePermission,
  txnPermission,
} from "../auth/required-permissions.ts";
import type { RequiredPermission } from "../auth/rights.ts";

/** What a call needs, given its request; of a stream of requests, what it needs to begin. */
export interface Rule {
  readonly required: (request: never) => RequiredPermission;
  /** It is answered without a quorum, so where none is left it is decided by what this node knew last: people look for the cause then. */
  readonly isLocal?: (request: never) => boolean;
  /** Who calls matters even while nobody is asked: it is about the caller, or waits until users may have been enabled. */
  readonly isPersonal?: true;
  /** What an administrator's call is about, for the log. */
  readonly about?: (request: never) => string;
}

type RequestOf<Handler> = Handler extends (call: infer Call, ...others: never[]) => unknown
  ? Call extends { readonly request: infer Request }
    ? Request
    : unknown
  : never;

type Rules<Handlers> = {
  readonly [Name in keyof Handlers as string extends Name ? never : Name]: (
    request: RequestOf<Handlers[Name]>,
  ) => RequiredPermission;
};

const anybody = (): RequiredPermission => nothing;
const users = (): RequiredPermission => anyUser;
const administrators = (): RequiredPermission => administrator;
const writers = (): RequiredPermission => anyWriter;

const kv: Rules<KVHandlers> = {
  Get: ({ key }) => keyPermission("read", key),
  Put: ({ key }) => keyPermission("write", key),
  Delete: ({ key }) => keyPermission("write", key),
  CompareAndSet: ({ key }) => keyPermission("write", key),
  List: ({ keys, prefix }) => listPermission(keys, prefix),
  Txn: (request) => txnPermission(txnOf(request)),
  TxnOnce: ({ txn }) => (txn === null ? anyUser : txnPermission(txnOf(txn))),
};

const machine: Rules<MachineHandlers> = {
  Execute: ({ machine, id }) => machinePermission("execute", machine, id),
  Get: ({ machine, id }) => machinePermission("read", machine, id),
  Delete: ({ machine, id }) => machinePermission("write", machine, id),
  List: ({ machine, prefix }) => rangePermission(machine, prefix),
  Alarms: ({ machine, id }) => machinePermission("read", machine, id),
};

const lease: Rules<LeaseHandlers> = {
  Grant: writers,
  KeepAlive: writers,
  // And every key that goes with it, which its handler looks at.
  Revoke: writers,
  TimeToLive: users,
  Put: ({ key }) => keyPermission("write", key),
  PutOnce: ({ put }) => (put === null ? anyUser : keyPermission("write", put.key)),
  List: administrators,
};

/** A lock has the name of a key, and needs the right to write that. */
const lock: Rules<LockHandlers> = {
  Acquire: ({ name }) => keyPermission("write", name),
  Release: ({ name }) => keyPermission("write", name),
  Holder: ({ name }) => keyPermission("read", name),
};

const cluster: Rules<ClusterHandlers> = {
  // Every client finds the other nodes by it.
  MemberList: users,
  MemberAdd: administrators,
  MemberRemove: administrators,
  MemberReplace: administrators,
  Reconfigure: administrators,
  Upgrade: administrators,
  ReconfigurationStatus: users,
  Abort: administrators,
};

const maintenance: Rules<MaintenanceHandlers> = {
  Status: users,
  Inspect: ({ key, machine: name, id }) =>
    key === "" ? machinePermission("read", name, id) : keyPermission("read", key),
  // It costs the node something, and tells of its machine.
  Examine: administrators,
  Backup: administrators,
  // Whatever its transitions allow, and with alarms that run them.
  PutState: ({ machine: name, id }) => machinePermission("admin", name, id),
};

const auth: Rules<AuthHandlers> = {
  Status: anybody,
  WhoAmI: users,
  List: administrators,
  // Decided by the change itself, on the users as they are.
  Change: users,
};

const always = (): boolean => true;
const local: Readonly<Record<string, Rule["isLocal"]>> = {
  "/quorate.v1.Cluster/MemberList": always,
  "/quorate.v1.Cluster/ReconfigurationStatus": always,
  // Members that have all moved find a quorum again only by this. To be decided it takes one.
  "/quorate.v1.Cluster/Reconfigure": always,
  "/quorate.v1.Maintenance/Status": always,
  "/quorate.v1.Maintenance/Inspect": ({ withValue }: { readonly withValue: boolean }) => !withValue,
  "/quorate.v1.Maintenance/Examine": always,
  "/quorate.v1.Auth/Status": always,
  "/quorate.v1.Auth/WhoAmI": always,
};

const members: { readonly [Name in keyof ClusterHandlers]?: (request: RequestOf<ClusterHandlers[Name]>) => string } = {
  MemberAdd: ({ name }) => name,
  MemberRemove: ({ name }) => name,
  MemberReplace: ({ oldName, newName }) => `${oldName}: ${newName}`,
  Reconfigure: ({ members }) => members.map(({ name }) => name).join(", "),
};

const personal: ReadonlySet<string> = new Set(["quorate.v1.Auth", "quorate.v1.Lock"]);

function rulesOf(service: string, rules: Readonly<Record<string, Rule["required"]>>): (readonly [string, Rule])[] {
  return Object.entries(rules).map(([name, required]) => {
    const path = `/${service}/${name}`;
    const isLocal = local[path];
    const isPersonal = personal.has(service);
    const about = service === "quorate.v1.Cluster" ? members[name] : undefined;
    const more = { ...(isLocal && { isLocal }), ...(isPersonal && { isPersonal }), ...(about && { about }) };
    return [path, { required, ...more }] as const;
  });
}

/** Every call of gRPC. What is not here is refused while users are enabled. */
export const callRules: ReadonlyMap<string, Rule> = new Map([
  ...rulesOf("quorate.v1.KV", kv),
  ...rulesOf("quorate.v1.Machine", machine),
  ...rulesOf("quorate.v1.Lease", lease),
  ...rulesOf("quorate.v1.Lock", lock),
  ...rulesOf("quorate.v1.Cluster", cluster),
  ...rulesOf("quorate.v1.Maintenance", maintenance),
  ...rulesOf("quorate.v1.Auth", auth),
  // Each operation and each watch is decided by itself.
  ...rulesOf("quorate.v1.Session", { Operate: users }),
  ...rulesOf("quorate.v1.Watch", { Watch: users }),
  ...rulesOf("grpc.reflection.v1.ServerReflection", { ServerReflectionInfo: users }),
  ...rulesOf("grpc.reflection.v1alpha.ServerReflection", { ServerReflectionInfo: users }),
  ...rulesOf("grpc.health.v1.Health", { Check: anybody, Watch: anybody, List: anybody }),
]);
