/** A failed call, with its gRPC status code. */
export class EtcdError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** Go's names of the gRPC status codes. */
export const codeNames: readonly string[] =
  `OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists PermissionDenied
  ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable DataLoss Unauthenticated`.split(
    /\s+/,
  );

const statuses = {
  emptyKey: [3, "key is not provided"],
  keyNotFound: [3, "key not found"],
  valueProvided: [3, "value is provided"],
  leaseProvided: [3, "lease is provided"],
  tooManyOps: [3, "too many operations in txn request"],
  duplicateKey: [3, "duplicate key given in txn request"],
  invalidSortOption: [3, "invalid sort option"],
  requestTooLarge: [3, "request is too large"],
  userEmpty: [3, "user name is empty"],
  roleEmpty: [3, "role name is empty"],
  authFailed: [3, "authentication failed, invalid user ID or password"],
  permissionNotGiven: [3, "permission not given"],
  invalidAuthManagement: [3, "invalid auth management"],
  leaseNotFound: [5, "requested lease not found"],
  memberNotFound: [5, "member not found"],
  permissionDenied: [7, "permission denied"],
  noSpace: [8, "mvcc: database space exceeded"],
  tooManyRequests: [8, "too many requests"],
  badTransferee: [9, "bad leader transferee"],
  leaseExists: [9, "lease already exists"],
  authNotEnabled: [9, "authentication is not enabled"],
  rootUserMissing: [9, "root user does not exist"],
  rootRoleMissing: [9, "root user does not have root role"],
  userExists: [9, "user name already exists"],
  userNotFound: [9, "user name not found"],
  roleExists: [9, "role name already exists"],
  roleNotFound: [9, "role name not found"],
  roleNotGranted: [9, "role is not granted to the user"],
  permissionNotGranted: [9, "permission is not granted to the role"],
  compacted: [11, "mvcc: required revision has been compacted"],
  futureRevision: [11, "mvcc: required revision is a future revision"],
  leaseTtlTooLarge: [11, "too large lease TTL"],
  noLeader: [14, "no leader"],
  stopped: [14, "server stopped"],
  timeout: [14, "request timed out"],
  unhealthy: [14, "unhealthy cluster"],
  corrupt: [15, "corrupt cluster"],
  invalidToken: [16, "invalid auth token"],
} as const;

/** Creates one of etcd's errors. Clients recognize them by their exact text. */
export function etcdError(name: keyof typeof statuses): EtcdError {
  const [code, text] = statuses[name];
  return new EtcdError(code, `etcdserver: ${text}`);
}

/** Whether `error` is the one of etcd's errors with this name. */
export function isEtcdError(error: unknown, name: keyof typeof statuses): boolean {
  return error instanceof EtcdError && error.message === `etcdserver: ${statuses[name][1]}`;
}
