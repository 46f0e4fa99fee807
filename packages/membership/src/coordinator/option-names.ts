import { type OptionNames, checkOptions } from "@quorate/primitives";
import type { ChangeLimits, ChangeRequest } from "../change.ts";

const limitNames: OptionNames<ChangeLimits> = {
  probeMs: true,
  reachMs: true,
  graceMs: true,
  retryMs: true,
  catchUp: true,
  copyKeysPerSecond: true,
  copyBytesPerSecond: true,
  copyWindowBytes: true,
};

const requestNames: OptionNames<ChangeRequest> = {
  target: true,
  replace: true,
  replaceWiped: true,
  identity: true,
  dryRun: true,
  expectedEpoch: true,
  allowDegraded: true,
  upgrade: true,
};

/** Throws a TypeError for an unknown limit. `path` names the object. */
export function checkChangeLimits(limits: ChangeLimits | undefined, path: string): void {
  checkOptions(limits, limitNames, path);
}

/** Throws a TypeError for an unknown field, such as a misspelt `dryRun`. */
export function checkChangeRequest(request: ChangeRequest): void {
  checkOptions(request, requestNames, "request");
}
