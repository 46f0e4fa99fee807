import { mapConcurrently } from "@quorate/primitives";
import { type Address, fetchDescription, sendRepair } from "./instance/api.ts";
import { fetchByCondition } from "./machine-api.ts";
import type { ApiResponse } from "./node-api.ts";
import { mayOnInstance } from "./permissions.ts";

/** Browsers open six connections per host, and the page's polls need some. */
const concurrency = 4;

/** Ends the backoff of all retrying effects that the user may repair, and resolves with their number. Stops after a page with a refusal. */
export async function retryAllEffects(
  base: string,
  machine: string,
  newSignal: () => AbortSignal,
): Promise<ApiResponse<number>> {
  let [count, after] = [0, undefined as string | undefined];
  do {
    const page = await fetchByCondition(base, { condition: "retrying", machine, after, limit: 100 }, newSignal());
    if (page.kind !== "ok") return page;
    const repairable = page.value.items.filter((item) => mayOnInstance("admin", item.machine, item.id));
    const responses = await mapConcurrently(repairable, concurrency, (item) =>
      retryEffects({ ...item, base }, newSignal),
    );
    for (const response of responses.flat()) {
      if (response.kind === "ok") count += Number(response.value);
      // The effect or its instance may have ended since it was listed.
      else if (response.reason !== "NAME_NOT_FOUND" && response.reason !== "KEY_NOT_FOUND") return response;
    }
    after = page.value.next;
  } while (after !== undefined);
  return { kind: "ok", value: count };
}

async function retryEffects(address: Address, newSignal: () => AbortSignal): Promise<readonly ApiResponse<boolean>[]> {
  const described = await fetchDescription(address, newSignal());
  if (described.kind !== "ok") return [described];
  const responses: ApiResponse<boolean>[] = [];
  for (const { effectId: effect, error, isRunning } of described.value.effects) {
    if (error === undefined || isRunning) continue;
    responses.push(await sendRepair(address, "retry-effect", JSON.stringify({ effect }), newSignal()));
  }
  return responses;
}
