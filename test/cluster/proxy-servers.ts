import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { join } from "node:path";
import { spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { root } from "../../tools/workspace.ts";

/** A proxy that serves gRPC and REST on one TLS port. */
export interface Proxy {
  readonly url: string;
  /** Makes it load its configuration again. It may return before that has happened. */
  reload(): void;
  stop(): Promise<void>;
}

/** The URLs of a node behind a proxy. */
export interface Upstream {
  readonly grpcUrl: string;
  readonly httpUrl: string;
}

/** A proxy's program, and a folder with `ca.pem`, `proxy.pem` and `proxy.key`, which also gets its other files. */
export interface Installation {
  readonly program: string;
  readonly folder: string;
}

/** `configure` writes the configuration for a listen address, and returns the arguments of the program. */
async function startProxy(
  { program, folder }: Installation,
  configure: (address: string) => readonly string[],
  reloadSignal?: NodeJS.Signals,
): Promise<Proxy> {
  const address = `127.0.0.1:${await freePort()}`;
  const proxy = spawnProcess(program, configure(address), { stdio: ["ignore", "ignore", "inherit"], detached: true });
  const url = `https://${address}`;
  const stop = async (): Promise<void> => void (await proxy.kill());
  await eventually(`the start of ${program}`, async () => {
    const request = get(`${url}/livez`, { ca: readFileSync(join(folder, "ca.pem")), agent: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return response.resume().statusCode === 200;
  }).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { url, stop, reload: () => void (reloadSignal ? proxy.child.kill(reloadSignal) : configure(address)) };
}

/** `server` returns the content of the `http` block for a listen address. */
function startNginx(installation: Installation, server: (address: string) => string): Promise<Proxy> {
  const pathOf = (name: string): string => join(installation.folder, name);
  const configure = (address: string): readonly string[] => {
    const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
      (name) => `${name}_temp_path ${pathOf(name)};`,
    );
    // Under root, the worker would run as a user who cannot enter the folder.
    const user = process.getuid?.() === 0 ? "user root;" : "";
    const main = `daemon off; ${user} pid ${pathOf("nginx.pid")}; events {}`;
    writeFileSync(pathOf("nginx.conf"), `${main} http { access_log off; ${paths.join(" ")}\n${server(address)} }`);
    return ["-c", pathOf("nginx.conf"), "-e", "stderr"];
  };
  return startProxy(installation, configure, "SIGHUP");
}

/** Starts nginx with deploy/nginx/quorate.conf, in front of three nodes with TLS. */
export function startShippedNginx(installation: Installation, nodes: readonly Upstream[]): Promise<Proxy> {
  return startNginx(installation, (address) =>
    readFileSync(join(root, "deploy/nginx/quorate.conf"), "utf8")
      .replaceAll(/10\.0\.0\.(\d):(42\d0)/g, (_, number: string, port: string) => {
        const { grpcUrl, httpUrl } = nodes.at(Number(number) - 1)!;
        return new URL(port === "4270" ? grpcUrl : httpUrl).host;
      })
      .replace("listen 443", `listen ${address}`)
      .replaceAll("store.example.com", "localhost")
      .replaceAll("/etc/quorate", installation.folder),
  );
}

function startDefaultNginx(installation: Installation, { grpcUrl, httpUrl }: Upstream): Promise<Proxy> {
  const { folder } = installation;
  return startNginx(
    installation,
    (address) => `server {
      listen ${address} ssl http2; ssl_certificate ${folder}/proxy.pem; ssl_certificate_key ${folder}/proxy.key;
      location /quorate.v1. { grpc_pass ${new URL(grpcUrl).host}; }
      location /grpc. { grpc_pass ${new URL(grpcUrl).host}; }
      location / { proxy_pass ${httpUrl}; }
    }`,
  );
}

/** HAProxy has no default timeouts, so these are the ones of Debian's configuration. */
function startDefaultHaproxy(installation: Installation, { grpcUrl, httpUrl }: Upstream): Promise<Proxy> {
  const pathOf = (name: string): string => join(installation.folder, name);
  const configure = (address: string): readonly string[] => {
    writeFileSync(pathOf("proxy.pem.key"), readFileSync(pathOf("proxy.key")));
    writeFileSync(
      pathOf("haproxy.cfg"),
      `defaults
        mode http
        timeout connect 5s
        timeout client 50s
        timeout server 50s
      frontend clients
        bind ${address} ssl crt ${pathOf("proxy.pem")} alpn h2,http/1.1
        use_backend grpc if { req.hdr(content-type) -m beg application/grpc }
        default_backend rest
      backend grpc
        server n1 ${new URL(grpcUrl).host} proto h2
      backend rest
        server n1 ${new URL(httpUrl).host}\n`,
    );
    return ["-W", "-db", "-f", pathOf("haproxy.cfg")];
  };
  return startProxy(installation, configure, "SIGUSR2");
}

function startDefaultTraefik(installation: Installation, { grpcUrl, httpUrl }: Upstream): Promise<Proxy> {
  const pathOf = (name: string): string => join(installation.folder, name);
  let version = 0;
  const configure = (address: string): readonly string[] => {
    // Traefik watches the file, and ignores a configuration that has not changed.
    const priority = ++version;
    const routers = {
      grpc: { rule: "HeaderRegexp(`content-type`, `^application/grpc`)", service: "grpc", tls: {} },
      rest: { rule: "PathPrefix(`/`)", service: "rest", tls: {}, priority },
    };
    const to = (url: string) => ({ loadBalancer: { servers: [{ url }] } });
    const services = { grpc: to(grpcUrl.replace("http:", "h2c:")), rest: to(httpUrl) };
    const defaultCertificate = { certFile: pathOf("proxy.pem"), keyFile: pathOf("proxy.key") };
    const tls = { stores: { default: { defaultCertificate } } };
    writeFileSync(pathOf("traefik.yaml"), JSON.stringify({ http: { routers, services }, tls }));
    return [
      `--entryPoints.clients.address=${address}`,
      `--providers.file.filename=${pathOf("traefik.yaml")}`,
      "--global.checkNewVersion=false",
    ];
  };
  return startProxy(installation, configure);
}

/** Starts a proxy with its default settings in front of a plaintext node, by the name of its program. */
export const defaultProxies = { nginx: startDefaultNginx, haproxy: startDefaultHaproxy, traefik: startDefaultTraefik };
