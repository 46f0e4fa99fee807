import { describe, expect, it } from "vitest";
import { findMisspelledVariable } from "./misspelled-variables.ts";

describe("findMisspelledVariable", () => {
  it.each([
    ["QUORATE_DATADIR", "QUORATE_DATA_DIR"],
    ["QUORATE_DATA_DIRECTORY", "QUORATE_DATA_DIR"],
    ["QUORATE_LISTEN-URL", "QUORATE_LISTEN_URL"],
    ["QUORATE_LISTENHTTP_URL", "QUORATE_LISTEN_HTTP_URL"],
    ["QUORATE_ADVERTISED_URL", "QUORATE_ADVERTISE_URL"],
    ["QUORATE_INITAL_CLUSTER", "QUORATE_INITIAL_CLUSTER"],
    ["QUORATE_FROM", "QUORATE_FORM"],
    ["QUORATE_ENDPOINT", "QUORATE_ENDPOINTS"],
    ["quorate_data_dir", "QUORATE_DATA_DIR"],
  ])("reports %s as a misspelling of %s", (name, meant) => {
    expect(findMisspelledVariable({ [name]: "x" })).toContain(`did you mean ${meant}?`);
  });

  it.each([
    // Kubernetes defines these for a service named quorate.
    "QUORATE_SERVICE_HOST",
    "QUORATE_SERVICE_PORT_GRPC",
    "QUORATE_PORT",
    "QUORATE_PORT_4270_TCP_ADDR",
    "QUORATE_VERSION",
    "QUORATE_HOME",
    "QUORATE_NAMESPACE",
    "QUORATE_NAME",
    "QUORATE_CONFIG_FILE",
    "QUORATE_TIMEOUT",
    "DATADIR",
  ])("does not report %s", (name) => {
    expect(findMisspelledVariable({ [name]: "x" })).toBeUndefined();
  });
});

it("findMisspelledVariable ignores the variables of a Kubernetes service named quorate-discovery", () => {
  expect(
    findMisspelledVariable({ QUORATE_DISCOVERY_PORT: "tcp://10.0.0.1:1", QUORATE_DISCOVERY_SERVICE_HOST: "10.0.0.1" }),
  ).toBeUndefined();
});

it("findMisspelledVariable accepts both names of --wait-to-join, and ignores QUORATE_WAIT", () => {
  expect(
    findMisspelledVariable({ QUORATE_WAIT_TO_JOIN: "1", QUORATE_STANDBY: "1", QUORATE_WAIT: "5" }),
  ).toBeUndefined();
});
