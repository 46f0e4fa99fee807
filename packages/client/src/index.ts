export type {
  Autopilot,
  AutopilotAction,
  AutopilotAttempt,
  AutopilotNode,
  AutopilotSettings,
  AutopilotStatus,
} from "./autopilot.ts";
export type { Backup, BackupEntry, PutStateOptions } from "./backup/backup.ts";
export type { DeletePrefixOptions } from "./delete-prefix.ts";
export type { BackupFile, SaveBackupOptions, SavedBackup } from "./backup/file.ts";
export type { BackupInfo } from "./backup/stream.ts";
export type { Auth, AuthChange, Identity, Permission, Role, User } from "./users/auth.ts";
export { type Client, connect, type ConnectOptions } from "./client.ts";
export type {
  ChangeOptions,
  ChangePreview,
  Member,
  MemberRole,
  Members,
  MembershipChange,
  MembershipState,
  NewMemberOptions,
  Progress,
  ReconfigurationStatus,
  TargetMember,
} from "./cluster.ts";
export type { EffectAttempt, WorkOptions } from "./effects/options.ts";
export type { Worker } from "./effects/worker.ts";
export { type ErrorFacts, type MachineRefusal, type Outcome, QuorateError } from "./error.ts";
export type { ImportEntry, ImportedPage, ImportPageOptions } from "./import-page.ts";
export type { Health } from "./connection/health.ts";
export type { Inspectable, InspectOptions, Inspected, StoredRegister } from "./inspection/register.ts";
export type {
  CertificateFacts,
  Examined,
  HostFacts,
  LaneFacts,
  MemoryPlan,
  SecurityFinding,
} from "./inspection/examine.ts";
export type { DeleteOptions, Entry, ExpectedEntry, Written, PutOptions } from "./kv.ts";
export type { Election, Leader, Leadership } from "./leases/election.ts";
export { Fence } from "./leases/fence.ts";
export type { Lease, LeaseOptions } from "./leases/lease.ts";
export type { LeaseStatus, Leases, Life } from "./leases/leases.ts";
export type { Lock, LockOptions } from "./leases/lock.ts";
export type { ListOptions, ListedEntry, ListedState } from "./lists.ts";
export type {
  ExecuteOptions,
  ExecuteArguments,
  Executed,
  MachineState,
  PendingAlarm,
  TypedMachine,
  UntypedMachine,
} from "./machines.ts";
export type { BundleDeployment, DeployOptions, DeployResult, RollbackOptions } from "./deploy.ts";
export type { Deployment, MachineVersion, NodeMachines, ReloadOptions } from "./deployment.ts";
export type { ObservedState, WaitForOptions, Waitable } from "./watching/wait-for.ts";
export type { Failure, Failures, ListFailuresOptions, RetryFailureOptions } from "./failures.ts";
export type {
  InstanceDescription,
  Instances,
  ListedInstance,
  ListInstancesOptions,
  RepairResult,
  ReplaceStateOptions,
} from "./instances.ts";
export type { PendingEffect, PendingMessage, PendingWork } from "./pending.ts";
export type {
  CollectionStatus,
  HealthProblem,
  HealthReport,
  MemberStanding,
  NodeStatus,
  StatusOptions,
} from "./nodes.ts";
export type { CallOptions } from "./operations/runner.ts";
export type { Grouped, KeyEvent, StateEvent } from "./watching/events.ts";
export type { Follow, Followed, FollowedState } from "./watching/followed.ts";
export type { Watching } from "./watching/watcher.ts";
export type { Watch } from "./watching/watches.ts";
export type { WatchOptions, WatchedKeys, WatchedMachines } from "./watching/target.ts";
export type { TlsOptions } from "./tls/credentials.ts";
export type { OnceOptions } from "./operations/idempotency.ts";
export type { Transaction, TransactionMachine, UntypedTransactionMachine } from "./transactions/run.ts";
export type {
  TxnComparison,
  TxnOperation,
  TxnRequest,
  TxnResponse,
  TxnResult,
  TxnSubject,
} from "./transactions/txn.ts";
export type { JsonObject } from "./transactions/update.ts";
