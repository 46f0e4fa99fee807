import type { IContainer } from "kubernetes-models/v1/Container";
import type { IVolume } from "kubernetes-models/v1/Volume";
import { advertisedUrlFor, podIdentityEnv } from "./container.ts";
import { httpPort, name, peerPort } from "./names.ts";

const folder = "/certificates";
const httpsProbe = (port: string) => ({ httpGet: { port, scheme: "HTTPS" as const } });

/** The node uses one certificate for clients and peers, and the CLI in its container uses the same one. */
const container: IContainer = {
  name,
  env: [
    ...podIdentityEnv,
    { name: "QUORATE_INSECURE", value: "false" },
    { name: "QUORATE_LISTEN_URL", value: `https://0.0.0.0:${peerPort}` },
    { name: "QUORATE_LISTEN_HTTP_URL", value: `https://0.0.0.0:${httpPort}` },
    { name: "QUORATE_ADVERTISE_URL", value: advertisedUrlFor("https") },
    { name: "QUORATE_CERT_FILE", value: `${folder}/tls.crt` },
    { name: "QUORATE_KEY_FILE", value: `${folder}/tls.key` },
    { name: "QUORATE_TRUSTED_CA_FILE", value: `${folder}/ca.crt` },
    { name: "QUORATE_CACERT", value: `${folder}/ca.crt` },
    { name: "QUORATE_CERT", value: `${folder}/tls.crt` },
    { name: "QUORATE_KEY", value: `${folder}/tls.key` },
  ],
  startupProbe: httpsProbe("http"),
  readinessProbe: httpsProbe("http"),
  livenessProbe: httpsProbe("http"),
  volumeMounts: [{ name: "certificates", mountPath: folder, readOnly: true }],
};

/** The secret uses cert-manager's file names. */
const certificates: IVolume = { name: "certificates", secret: { secretName: "quorate-tls", defaultMode: 0o440 } };

/** The kustomize patch that enables TLS in the StatefulSet. */
export const encrypted = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name },
  spec: {
    template: {
      metadata: { annotations: { "prometheus.io/scheme": "https" } },
      spec: { containers: [container], volumes: [certificates] },
    },
  },
};
