import { readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import type { StatefulSet } from "./bootstrap.ts";

/** Where Kubernetes mounts the pod's service account credentials. */
const account = "/var/run/secrets/kubernetes.io/serviceaccount";
const requestTimeoutMs = 5_000;

/** The fields of the API response that are used. */
interface StatefulSetResponse {
  readonly metadata: { readonly deletionTimestamp?: string };
  readonly spec: { readonly replicas?: number; readonly ordinals?: { readonly start?: number } };
  readonly status?: { readonly replicas?: number };
}

/** Reads the StatefulSet's desired size. Resolves with undefined if it does not exist or is being deleted. */
export async function readStatefulSet(name: string): Promise<StatefulSet | undefined> {
  const readAccountFile = (file: string): string => readFileSync(join(account, file), "utf8").trim();
  const { status, body } = await requestApi(
    `/apis/apps/v1/namespaces/${readAccountFile("namespace")}/statefulsets/${name}`,
    {
      ca: readAccountFile("ca.crt"),
      headers: { authorization: `Bearer ${readAccountFile("token")}` },
    },
  );
  if (status === 404) return undefined;
  if (status !== 200)
    throw new Error(`cannot read the StatefulSet ${name} from the Kubernetes API (HTTP ${status}): ${body}`);
  const { metadata, spec, status: observed } = JSON.parse(body) as StatefulSetResponse;
  if (metadata.deletionTimestamp !== undefined) return undefined;
  return { replicas: spec.replicas ?? 1, first: spec.ordinals?.start ?? 0, pods: observed?.replicas ?? 0 };
}

function requestApi(
  path: string,
  options: { readonly ca: string; readonly headers: Readonly<Record<string, string>> },
): Promise<{ readonly status: number | undefined; readonly body: string }> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(requestTimeoutMs);
    const outgoing = request({ host, port, path, signal, ...options }, (response) => {
      let body = "";
      response.setEncoding("utf8").on("data", (text: string) => {
        body += text;
      });
      response.on("error", reject).on("end", () => resolve({ status: response.statusCode, body }));
    });
    outgoing.on("error", reject).end();
  });
}
