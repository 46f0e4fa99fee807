/** The same as `PromiseWithResolvers`, which a program that compiles for ES2022 lacks. */
interface Deferred<Value> {
  promise: Promise<Value>;
  resolve: (value: Value | PromiseLike<Value>) => void;
  reject: (reason?: unknown) => void;
}

/** Returns a promise and the functions that settle it, like `Promise.withResolvers`, which Node.js 20 lacks. */
export function createDeferred<Value>(): Deferred<Value> {
  const deferred = {} as Deferred<Value>;
  deferred.promise = new Promise((resolve, reject) => void Object.assign(deferred, { resolve, reject }));
  return deferred;
}
