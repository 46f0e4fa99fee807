import type { SessionOperation, TxnStep } from "@quorate/protos/codecs";

/** Returns the approximate size of a request, counting only the fields that can be large. */
export function requestSizeOf(operation: SessionOperation | TxnStep): number {
  if (operation.kind === "txn") {
    const { compare, success, failure } = operation;
    const compareSizes = compare.map(({ target }) => (target?.kind === "value" ? target.value.length : 0));
    const stepSizes = [...success, ...failure].map((step) => (step === undefined ? 0 : requestSizeOf(step)));
    return [...compareSizes, ...stepSizes].reduce((sum, bytes) => sum + bytes, 0);
  }
  if (operation.kind === "execute") return operation.inputJson.length;
  if (operation.kind === "completeEffect") return operation.outputJson.length;
  return "value" in operation ? operation.value.length : 0;
}

/** Whether the cost of a request depends on state machine code, and not only on its size. */
export function runsMachineCode(request: SessionOperation): boolean {
  const steps = request.kind === "txn" ? [...request.success, ...request.failure] : [request];
  return steps.some((step) => step?.kind === "execute");
}
