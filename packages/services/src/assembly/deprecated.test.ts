import { expect, expectTypeOf, it } from "vitest";
import type { executeTransition } from "../actors/instances/write.ts";
import { ManualClock } from "../store/base/manual-clock.test-support.ts";
import { realRandom, silentLog } from "../testing/platform.test-support.ts";
import type { put } from "../store/writes/write.ts";
import type { TxnContext } from "./deprecated.ts";
import { createServices } from "./services.ts";

it("the queries of release 0.5.0 answer, or name their replacement", () => {
  const services = createServices({ name: "n1", clock: new ManualClock(), random: realRandom, log: silentLog });
  const { conditions, describeTtlExcess, effects, failureIndex } = services;
  expect(describeTtlExcess()).toBeUndefined();
  expect(() => conditions.from("paused", "")).toThrow("use client.instances.list");
  expect(() => failureIndex.has("register")).toThrow("use client.failures.list");
  expect(() => failureIndex.alarmsOf("register")).toThrow("use failureIndex.failedAlarms");
  expect(() => effects.waiting()).toThrow("use client.pending");
  expect(() => effects.replaced()).toThrow("use client.pending");
  expect(() => effects.hasOffer({ register: "register", topic: "topic" })).toThrow("use client.pending");
});

it("the context of release 0.6.0 serves for writes to keys and to instances", () => {
  expectTypeOf<TxnContext>().toExtend<Parameters<typeof put>[0]>();
  expectTypeOf<TxnContext>().toExtend<Parameters<typeof executeTransition>[0]>();
});
