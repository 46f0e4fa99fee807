/** Returns a promise and the functions that settle it, like `Promise.withResolvers`, which Node.js 20 lacks. */
export function createDeferred<Value>(): PromiseWithResolvers<Value> {
  const deferred = {} as PromiseWithResolvers<Value>;
  deferred.promise = new Promise((resolve, reject) => void Object.assign(deferred, { resolve, reject }));
  return deferred;
}
