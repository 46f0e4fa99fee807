import { expect, it } from "vitest";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { realRandom, silentLog } from "../testing/platform.test-support.ts";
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
