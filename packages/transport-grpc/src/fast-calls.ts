/**
 * Turns off V8's fast API calls for the process, unless its command line asks for them. Node.js 26 aborts if such a call
 * causes a full garbage collection that discards its caller. grpc-js makes one that can for every stream, so a process
 * that uses it cannot avoid them (docs/internals/assumptions.md).
 */
export function disableFastApiCalls(): void {
  if (process.execArgv.includes("--turbo-fast-api-calls")) return;
  process.getBuiltinModule("node:v8").setFlagsFromString("--no-turbo-fast-api-calls");
}
