import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { findMisspelledVariable, knownVariables } from "./misspelled-variables.ts";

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
    ["QUORATE_CLUSTERID", "QUORATE_CLUSTER_ID"],
    ["QUORATE_KYE", "QUORATE_KEY"],
    ["QUORATE_TOKENFILE", "QUORATE_TOKEN_FILE"],
    ["QUORATE_DISCOVERY_ENABLED", "QUORATE_DISCOVERY"],
    ["QUORAT_ENDPOINTS", "QUORATE_ENDPOINTS"],
    ["QOURATE_TOKEN", "QUORATE_TOKEN"],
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
    "QUORATE_CLUSTER_PORT",
    "QUORATE_CLUSTER_SERVICE_HOST",
    "QUORATE_ENDPOINTS_PORT_4270_TCP",
    "QUORATE_SEED",
    "QUORATE_LOCK",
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

it("findMisspelledVariable knows every variable that the programs name", () => {
  const apps = join(import.meta.dirname, "../../..");
  const sources = globSync("{node,etcd}/src/**/*.ts", { cwd: apps, exclude: ["**/*.test*.ts"] });
  const named = sources.flatMap(
    (file) => readFileSync(join(apps, file), "utf8").match(/(?<=")QUORATE_[A-Z_]+(?=")/g) ?? [],
  );
  expect(named).toContain("QUORATE_CLUSTER_ID");
  expect([...new Set(named).difference(new Set(knownVariables))]).toEqual(["QUORATE_WAIT"]);
});
