// What the examples assume and their pages say only in prose, such as a running node. A block that needs nothing has no entry.

/** The setup and expectations for running one code block. The available shell functions are defined in `session.sh`. */
export interface BlockContext {
  /** Shell commands to run before and after the block. */
  readonly before?: string;
  readonly after?: string;
  /** Code around a fragment of a program. A fragment that uses `client` also gets one, connected to the default port. */
  readonly prelude?: string;
  readonly epilogue?: string;
  /** Replaces a placeholder that the reader would replace. */
  readonly replace?: readonly [placeholder: string, value: string];
  /** Saves the block under this name instead of running it. */
  readonly saveAs?: string;
  /** For a program that never exits: it passes once its output matches this `grep` pattern. */
  readonly until?: string;
  /** Must match the standard output of the block and of `after`. Match values, not the wording of messages. */
  readonly prints?: RegExp;
  /** Why the block cannot run here. `coverage.test.ts` still checks its syntax, scripts and flags. */
  readonly notRun?: string;
}

/** The programs and setup that the examples of one page need. */
export interface PageContext {
  /** Programs beyond Bash, curl, Node.js and quorate. Their directories are added to PATH. */
  readonly programs?: readonly string[];
  /** Shell commands to run before the first block. */
  readonly setup?: string;
  /** The context of each code block, keyed by an excerpt that occurs in exactly one block of the page. */
  readonly blocks?: Readonly<Record<string, BlockContext>>;
}

const rehearsed = { notRun: "needs Docker or Kubernetes; `npm run rehearse` reads this block and runs it" };
const installed = { notRun: "builds for minutes; a test in test/consume reads this block and runs it" };
const downloadsModules = { notRun: "needs the network; .ci/install-tools installs the same programs" };
const builtByExamples = { notRun: "a test in test/examples reads this block and runs it" };
/** The benchmarks take up to hours. With `--list`, they validate their arguments and print the selected workloads. */
const listsWorkloads = { before: "use_scripts --list", prints: /^put\/256\/128B/m };

const importDefineMachine = `import { defineMachine } from "@quorate/machine";`;
const copyIcbm = `cp "$REPOSITORY/packages/machine/examples/icbm.ts" .`;
const saveScript = (name: string, body: string): string =>
  `printf '#!/bin/sh\\n%s\\n' '${body}' >${name}; chmod +x ${name}`;

/** All hosts are this one. Remote commands are only parsed, so that its user accounts are not changed. */
const stubRemoteHosts = `mkdir -p /etc/quorate
  ssh() { bash -n -c "\${*:2}"; }
  scp() { local target=\${!#}; cp "\${@:1:$#-1}" "\${target#*:}"; }`;

/** Starts the cluster that the deployment guide sets up. `start_host NUMBER FLAGS...` starts one more of its nodes. */
const startDeployedCluster = `quorate cert n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3
  start_host() {
    quorate start --name n$1 --data-dir host$1 --listen-url https://10.0.0.$1:4270 --listen-http-url https://10.0.0.$1:4280 \\
      --cert-file certs/n$1.pem --key-file certs/n$1.key --trusted-ca-file certs/ca.pem --client-cert-auth "\${@:2}"
  }
  start_host 1 --form
  for n in 2 3; do start_host $n --join https://10.0.0.1:4270; done
  export QUORATE_ENDPOINTS=https://10.0.0.1:4270,https://10.0.0.2:4270,https://10.0.0.3:4270
  export QUORATE_CACERT=certs/ca.pem QUORATE_CERT=certs/client.pem QUORATE_KEY=certs/client.key
  quorate user add alice --role admin --out alice.token
  quorate auth enable --token-file alice.token
  export QUORATE_TOKEN_FILE=alice.token
  quorate put greeting hello`;

/** Runs a command that starts a node with the variables of a systemd environment file, and without the workstation's. */
const startWithEnvironment = (file: string, command: string): string =>
  `(unset \${!QUORATE_@}; set -a; source ${file}; ${command}) >${file}.json & await_output ready ${file}.json $!`;

/** A machine definition with one transition, which accepts and stores any input. */
function machineSource(name: string, initial: object, transition: string): string {
  const anyInput = `{ "~standard": { version: 1, vendor: "test", validate: (value) => ({ value }) } }`;
  const transitions = `{ ${transition}: { input: ${anyInput}, apply: (state, input) => ({ state: { ...state, input } }) } }`;
  return `defineMachine({ name: "${name}", initial: ${JSON.stringify(initial)}, transitions: ${transitions} })`;
}

function saveMachine(name: string, initial: object, transition: string): string {
  return `cat >${name}.ts <<'END'\n${importDefineMachine}\nexport default ${machineSource(name, initial, transition)};\nEND`;
}

/** The contexts of all pages, by path. */
export const contexts: Readonly<Record<string, PageContext>> = {
  "README.md": {
    blocks: {
      "npm start": { notRun: "runs the demo and `npm test`, for minutes" },
      "npm run pack": installed,
      "quorate-client.tgz": { notRun: "test/consume runs it, after the commands that build the tarball" },
      "quorate put greeting": { prints: /^OK \S+\ngreeting\nhello$/m },
    },
  },
  "docs/getting-started/quick-start.md": {
    blocks: {
      "quorate put greeting": { prints: /^hello$[^]*^holding the lock$[^]*hello/m },
      compareAndSet: { after: "quorate get greeting", prints: /^bye$/m },
      "quorate put survivors": { before: "kill -9 $!", prints: /^n3, unreachable/m },
      "member replace": { prints: /n3 replaced by n4[^]*^2$/m },
    },
  },
  "docs/getting-started/installation.md": {
    blocks: {
      "git+file": installed,
      "npm run pack": installed,
      "quorate-client.tgz": {
        after: `"$npm_config_prefix/bin/quorate" version; node -e 'import("@quorate/client")'`,
      },
    },
  },
  "docs/guides/custom-register.md": {
    blocks: {
      "node counter.mts": { prints: /members: a b c\n.*a: 1\n.*c: 2\nmembers: a b c\n.*a: 3\n.*c: 4\n/ },
      "tls: {": {
        before: "quorate cert n1=10.0.0.1 n2=10.0.0.2",
        prelude: `
          import assert from "node:assert/strict";
          import { readFileSync } from "node:fs";
          import { connect } from "node:tls";
          import { once } from "node:events";
          import { addMember } from "@quorate/replica";
          import { openLevelStore } from "@quorate/store-level";
          import { deadlineIn, serveReplica } from "@quorate/transport-grpc";
          const pem = (name: string) => readFileSync("certs/" + name);
          const tls = { ca: pem("ca.pem"), cert: pem("n2.pem"), key: pem("n2.key") };
          const n2 = await serveReplica({
            node: "n2", address: "https://10.0.0.2:4270", store: openLevelStore({ directory: "n2" }), tls,
          });`,
        epilogue: `
          await n2.replica.change("key", () => ({ kind: "write", payload: new Uint8Array(1), output: null }), deadlineIn(60_000));
          // A client without a certificate must not receive the server's first HTTP/2 frame.
          const anonymous = connect({ host: "10.0.0.1", port: 4270, ca, ALPNProtocols: ["h2"] });
          await assert.rejects(once(anonymous, "data"));
          await Promise.all([n1.close(), n2.close()]);`,
      },
    },
  },
  "docs/guides/custom-store.md": {
    blocks: {
      "node --test": { before: "test -f sqlite-store.mts", prints: /\bpass [1-9]\d\n.*fail 0$/m },
      "node node.mts": { prints: /^visits: 1\nvisits: 2$/m },
    },
  },
  "docs/guides/embedding.md": {
    blocks: {
      "const peers": {
        before: "export NAME=a",
        prelude: `${importDefineMachine}
          const order = ${machineSource("order", {}, "pay")};
          const all = { a: "http://10.0.0.1:4270", b: "http://10.0.0.2:4270", c: "http://10.0.0.3:4270" };
          const others = ["b", "c"].map((name) => open({ name, peers: all, machines: [order], insecure: true }));`,
        epilogue: `
          await db.machine(order, "1").execute("pay", {});
          for (const member of [db, ...(await Promise.all(others))]) await member.close();`,
      },
    },
  },
  "docs/guides/etcd-auth.md": { programs: ["etcdctl"] },
  "docs/guides/etcd.md": {
    programs: ["etcdctl", "patroni"],
    // PostgreSQL refuses to run as root, and leaves the process group. Namespaces hide the user and end it with the page.
    setup: `patroni() {
      HOME=$PWD exec unshare --map-user=65534 --map-group=65534 --pid --kill-child --mount-proc patroni "$@"
    }`,
    blocks: {
      "kill -9": { before: "until quorate endpoint health --endpoints 127.0.0.1:2382 >&2; do sleep 0.5; done" },
      "member add": { prints: /^m4, member, .* voter/m },
      "quorate cert": { prints: /started, s1, .*https:\/\/127.0.0.1:2375/ },
      "--namespace": { prints: /^OK$/m },
    },
  },
  "docs/guides/etcd-migration.md": {
    programs: ["etcd", "etcdctl"],
    // The blocks show the first host of each cluster. These functions do the same for the other two.
    setup: `start_etcd() {
        etcd --unsafe-no-fsync --log-level error --name e$1 \\
          --{listen,advertise}-client-urls=http://10.0.0.$1:2379 --{listen,initial-advertise}-peer-urls=http://10.0.0.$1:2380 "\${@:2}" &
      }
      start_member() {
        env quorate-etcd --name m$1 --data-dir $2 --insecure --log-level error --initial-cluster $members \\
          --listen-client-urls http://10.0.0.1$1:2379 --listen-peer-urls http://10.0.0.1$1:2380 >$2.out &
      }
      members=m1=http://10.0.0.11:2380,m2=http://10.0.0.12:2380,m3=http://10.0.0.13:2380
      start_etcd 1 --data-dir source.etcd --initial-cluster e1=http://10.0.0.1:2380
      until etcdctl --endpoints 10.0.0.1:2379 put greeting hello; do kill -0 $!; done
      for step in "user add root:secret" "user add app:word" "auth enable"; do etcdctl --endpoints 10.0.0.1:2379 $step; done`,
    blocks: {
      "--listen-client-urls": {
        before: "start_member 2 m2; start_member 3 m3",
        replace: ["quorate-etcd", "background_until ready quorate-etcd"],
      },
      "migrate --from": { replace: ["quorate-etcd", "background_until following quorate-etcd"] },
      "--finish": { prints: /authentication is enabled[^]*^hello$/m },
      "snapshot status": { prints: /^totalKey +1$/m },
      "quorate-etcd.old": {
        before: "stop_all",
        after: `for n in 2 3; do
            quorate-etcd snapshot restore snapshot.db --data-dir restored$n \\
              --name m$n --initial-advertise-peer-urls http://10.0.0.1$n:2380 --initial-cluster $members
            start_member $n restored$n
          done
          start_member 1 /var/lib/quorate-etcd
          await_output ready /var/lib/quorate-etcd.out $!
          etcdctl --endpoints 10.0.0.11:2379 get greeting`,
        prints: /^hello$/m,
      },
      "--namespace copy": {
        after: `background_until ready quorate-etcd --namespace copy --listen-client-urls http://127.0.0.1:2373 \\
            --endpoints http://10.0.0.11:2380 --token-file /var/lib/quorate-etcd/node/quorate-pass
          etcdctl --endpoints 127.0.0.1:2373 get greeting`,
        prints: /^hello$/m,
      },
      "backup save": {
        after: `start_node --restore cluster.backup
          background_until ready quorate-etcd --listen-client-urls http://127.0.0.1:2374 \\
            --endpoints http://127.0.0.1:4270 --token-file n1.quorate/quorate-pass
          etcdctl --endpoints 127.0.0.1:2374 get greeting`,
        prints: /^hello$/m,
      },
      "--bump-revision": {
        after: `for n in 2 3; do
            etcdctl snapshot restore empty.db --bump-revision $((revision + 1000000000)) --mark-compacted \\
              --data-dir e$n --name e$n --initial-advertise-peer-urls http://10.0.0.$n:2380 \\
              --initial-cluster e1=http://10.0.0.1:2380,e2=http://10.0.0.2:2380,e3=http://10.0.0.3:2380
            start_etcd $n --data-dir e$n
          done
          start_etcd 1 --data-dir /var/lib/etcd
          until etcdctl --endpoints 10.0.0.1:2379 endpoint health; do kill -0 $!; done`,
      },
      "copy-back": {
        after: `etcdctl --endpoints 10.0.0.1:2379 get greeting -w fields
          etcdctl --endpoints 10.0.0.1:2379 watch greeting --rev $revision 2>&1 || true`,
        prints: /^hello$[^]*"ModRevision" : \d{10,}$[^]*has been compacted/m,
      },
    },
  },
  "docs/guides/grpc.md": {
    programs: ["grpcurl", "python-grpc-tools-protoc"],
    blocks: {
      "quorate-cluster-id: $cluster": { prints: /"aGVsbG8="/ },
      "Health/Check": { prints: /"SERVING"[^]*"aGVsbG8="[^]*"output_?[jJ]son": "1"/ },
      // There is no network, so pip must find the packages that .ci/install-tools installed.
      "pip install": {
        before: `export PIP_NO_INDEX=1 PYTHONPATH=$(python3 -c 'import grpc_tools; print(grpc_tools.__path__[0] + "/..")')`,
        after: "command -v python",
        prints: /\.venv\/bin\/python$/m,
      },
      "python controller.py": {
        prints: /^change \S+: DONE added=n4 removed=n1 [^]*^members: converged on n2\S+ n3\S+ n4\S+$[^]*^counted \d+$/m,
      },
      "python hello.py": { prints: /bye\nREVISION_MISMATCH not-applied\nvisits: 2\n[^]*visits: 3\n/ },
      "-cacert": {
        before: `stop_all
          quorate cert n1=10.0.0.1
          start_node --data-dir secure --listen-url https://10.0.0.1:4270 \\
            --cert-file certs/n1.pem --key-file certs/n1.key --trusted-ca-file certs/ca.pem --client-cert-auth
          export QUORATE_ENDPOINTS=https://10.0.0.1:4270
          export QUORATE_CACERT=certs/ca.pem QUORATE_CERT=certs/client.pem QUORATE_KEY=certs/client.key
          quorate user add alice --role admin --out alice.token
          quorate auth enable --token-file alice.token`,
        prints: /"name": "n1"/,
      },
    },
  },
  "docs/guides/idempotency.md": {
    setup: `${saveMachine("account", {}, "withdraw")}\nstart_node --machines account.ts`,
    blocks: { idempotencyKey: { prelude: `import account from "./account.ts"; const requestId = "request-1";` } },
  },
  "docs/guides/import-export.md": {
    setup: "start_node; quorate put app/name shop",
    blocks: {
      "quorate export": {
        before: `quorate start --form --name target --insecure \\
          --listen-url http://10.0.0.9:4270 --listen-http-url http://10.0.0.9:4280`,
        after: "quorate get app/name --endpoints http://10.0.0.9:4270",
        prints: /^shop$/m,
      },
      valueBase64: {
        saveAs: "sample.jsonl",
        after: "quorate import sample.jsonl; quorate get app/session/7",
        prints: /^alice$/m,
      },
      // Stubs that print sample output replace etcd and Consul.
      etcdctl: {
        before: `etcdctl() { echo '{"header":{"revision":2},"kvs":[{"key":"YQ==","value":"ZXRjZA=="}],"count":1}'; }`,
        after: "quorate get a",
        prints: /^etcd$/m,
      },
      "consul kv": {
        before: `consul() { echo '[{"key":"b","flags":0,"value":"Y29uc3Vs"}]'; }`,
        after: "quorate get b",
        prints: /^consul$/m,
      },
    },
  },
  "docs/guides/keys.md": {
    setup: "start_node",
    blocks: { "client.listKeys(": { prints: /config\/limit 2\nconfig\/limit\n/ } },
  },
  "docs/guides/leases.md": { setup: "start_node" },
  "docs/guides/locks.md": {
    setup: "start_node",
    blocks: {
      "./report.sh": { before: saveScript("report.sh", "echo fence=$QUORATE_FENCE"), prints: /fence=\d+/ },
      "election.observe": { until: "undefined" },
    },
  },
  "docs/guides/deploying-machines.md": {
    blocks: {
      "quorate machines status #": {
        before: "start_node --allow-deploy --machines ledger.ts",
        prints: /deployed \w{12}: ledger version 2[^]*rolled back to \w{12}/,
      },
      "quorate machines bundle": { prints: /"state":"active"/ },
      "client.machines.deploy": { prints: /active/ },
      "quorate machines check": { prints: /voter, ledger, 2, / },
    },
  },
  "docs/guides/operating-actors.md": {
    programs: ["jq"],
    blocks: {
      "client.work(": { before: "start_node --machines invoice.ts" },
      "list retrying": { prints: /^invoice, 7, charge, .*fetch failed, .*ECONNREFUSED/m },
      "quorate history": { prints: /"card":"\[redacted\]"[^]*"unpaid" -> "waived"/ },
    },
  },
  "docs/guides/results.md": {
    blocks: { "quorate wait": { before: "start_node --machines report.ts", prints: /"pages": ?3[^]*report\.pdf/ } },
  },
  "docs/guides/effects.md": {
    programs: ["jq"],
    blocks: {
      "/v1/effects/signup/poll": { before: "start_node --machines signup.ts", prints: /sent as receipt 1/ },
    },
  },
  "docs/guides/machines.md": {
    blocks: {
      "quorate execute": { before: "start_node --machines counter.ts", prints: /2\n$/ },
      // The node from the previous example still uses the default ports.
      "quorate dev": {
        replace: ["counter.ts", "counter.ts --listen-url http://127.0.0.1:0 --listen-http-url http://127.0.0.1:0"],
        prints: /loaded counter/,
      },
      "migrate:": {
        prelude: `${importDefineMachine}
          const order = defineMachine({ name: "order", initial: {}, transitions: { pay: { apply: (state) => ({ state }) } },`,
        epilogue: "}); console.log(order.version);",
        prints: /^2$/m,
      },
    },
  },
  "docs/guides/testing.md": {
    setup: `cp "$REPOSITORY/examples/shop/src/shop.ts" .`,
    blocks: { "await simulate(": { prints: /^seed \d+ failed in the invariant: the card was charged \d times/m } },
  },
  "examples/go/README.md": { blocks: { "go install": downloadsModules, "go build": builtByExamples } },
  "examples/python/README.md": { blocks: { "pip install": downloadsModules, "grpc_tools.protoc": builtByExamples } },
  "examples/shop/README.md": {
    blocks: {
      "vitest run": { prints: /\b9 passed/ },
      "quorate dev": {
        replace: ["node worker.ts &", "node worker.ts >worker.log &"],
        after: "await_output mail worker.log $!; cat worker.log",
        prints: /is paid\n[^]*^charge 900 cents to 4242\nmail to buyer@example.com: Order \w+ is paid$/m,
      },
    },
  },
  "docs/guides/transactions.md": {
    setup: `${copyIcbm}\nstart_node --machines icbm.ts`,
    blocks: {
      '"compare"': {
        before: "quorate put account/a 10",
        saveAs: "txn.json",
        after: "curl --data @txn.json http://127.0.0.1:4280/v1/txn",
        prints: /"succeeded":true/,
      },
      'value("account/a")': {
        before: "quorate put account/a 10",
        saveAs: "txn.txt",
        after: "quorate txn - <txn.txt",
        prints: /^SUCCESS$/m,
      },
    },
  },
  "docs/guides/watches.md": {
    setup: `${saveMachine("orders", {}, "pay")}
      start_node --machines orders.ts
      quorate put config/limit 10
      quorate execute orders 1 pay {}`,
    blocks: {
      "client.watch(": { until: "config/limit" },
      "client.follow(": { prints: /put config\/limit/ },
      "./reload.sh": { before: saveScript("reload.sh", "echo reloaded $(cat)"), prints: /reloaded 10/ },
      EventSource: {
        before: "export NODE_OPTIONS=--experimental-eventsource",
        // A browser resolves the URL against its page.
        replace: ['"/v1/', '"http://127.0.0.1:4280/v1/'],
        epilogue: `events.addEventListener("synced", () => { console.log(...config); events.close(); });`,
        prints: /config\/limit', '10'/,
      },
    },
  },
  "docs/operations/authentication.md": {
    blocks: {
      "new.token": {
        before: "stop_all; unset QUORATE_TOKEN_FILE QUORATE_ENDPOINTS",
        after: "start_node; until quorate get billing/1; do sleep 0.1; done",
        prints: /^paid$/m,
      },
    },
  },
  "docs/operations/backup.md": {
    setup: startDeployedCluster,
    blocks: {
      "--passphrase-file": {
        before: `mkdir -p /etc/quorate; echo a long passphrase >/etc/quorate/backup.key
          QUORATE_TOKEN_FILE=archiver.token`,
        after: `quorate backup get /backups/*.backup greeting --passphrase-file /etc/quorate/backup.key
          QUORATE_TOKEN_FILE=alice.token`,
        prints: /^hello/m,
      },
      "quorate get greeting": { prints: /^hello$/m },
      QUORATE_RESTORE: {
        before: "stop_all; rm -r host?; cp monday.backup /etc/quorate",
        saveAs: "restore.env",
        after: startWithEnvironment("restore.env", "start_host 1"),
      },
      QUORATE_JOIN: {
        saveAs: "join.env",
        after: `${startWithEnvironment("join.env", "start_host 2")}
          quorate get greeting --endpoints https://10.0.0.2:4270`,
        prints: /^hello$/m,
      },
    },
  },
  "docs/operations/deployment.md": {
    blocks: {
      "quorate cert": { before: stubRemoteHosts },
      QUORATE_NAME: { saveAs: "quorate.env", after: "start_machines quorate.env" },
      "--insecure": {
        before: `stop_all
          unset \${!QUORATE_@}
          for n in 2 3; do
            quorate start --insecure --name n$n --listen-url http://10.0.0.$n:4270 --listen-http-url http://10.0.0.$n:4280 \\
              --initial-cluster n1=http://10.0.0.1:4270,n2=http://10.0.0.2:4270,n3=http://10.0.0.3:4270 &
          done`,
        after: "quorate put greeting hello --endpoints http://10.0.0.1:4270",
      },
    },
  },
  "docs/operations/autopilot.md": { blocks: { "kill -9 $n3": { prints: /remove n3.*add n4.*done/ } } },
  "docs/operations/disaster-recovery.md": { blocks: { "quorate rescue": { prints: /hello\n$/ } } },
  "docs/operations/membership.md": {
    programs: ["grpcurl"],
    blocks: {
      "member replace": { prints: /^n1,.*\nn4,.*\ngreeting\nhello$/m },
      MemberRemove: { prints: /DONE"[^]*"name": "n5"[^]*DONE"[^]*DONE"/ },
      "node resize.mts": { prints: /^n1 n7$/m },
      "quorate cert": { before: `stop_all\n${stubRemoteHosts}\n${startDeployedCluster}` },
      QUORATE_NAME: { saveAs: "n4.env", after: startWithEnvironment("n4.env", "quorate start --data-dir host4") },
      "-cacert": { after: "quorate member list", prints: /DONE"[^]*^n2,.*\nn4,/m },
    },
  },
  "docs/operations/witness.md": {
    blocks: {
      "--form": { prints: /^w1,.*, witness, -$/m },
      "kill -9": { prints: /^hello$[^]*^n2,.*, suspended, -$/m },
      "--role voter": { prints: /^w2,.*, witness, -$/m },
    },
  },
  "docs/operations/standbys.md": {
    blocks: {
      "--form": { prints: /^hello$[^]*^s1,.*, standby, west$/m },
      "member add": { prints: /^s1,.*, voter, west$[^]*^s1,.*, standby, west$/m },
      "await open(": { prints: /^standby hello$/m },
    },
  },
  "docs/operations/upgrading.md": { setup: "start_node" },
  "docs/reference/performance.md": {
    blocks: { "npm run bench": { ...listsWorkloads, prints: /^core\/transfers-3000/m } },
  },
  "apps/bench/README.md": { blocks: { "npm run bench": listsWorkloads } },
  "packages/harness/README.md": {
    setup: `mkdir -p node_modules/@quorate; ln -s "$REPOSITORY/packages/harness" node_modules/@quorate/harness`,
  },
  "apps/demo/README.md": {
    blocks: { "npm start": { notRun: "runs the demo four times, for about a minute each" } },
  },
  "apps/node/README.md": { blocks: { "await open(": { before: "provide @quorate/machine" } } },
  "apps/visualizer/README.md": {
    blocks: {
      "npm run visualizer": {
        before: `use_scripts; npm() { background_until http:// env npm "$@"; }`,
        after: "curl http://127.0.0.1:4173/",
        prints: /<title>/,
      },
    },
  },
  "deploy/README.md": {
    blocks: {
      "docker build": rehearsed,
      "down --volumes": rehearsed,
      "compose.tls.yaml": rehearsed,
      newName: rehearsed,
      "generic quorate-tls": rehearsed,
      "generic quorate-admin": rehearsed,
      "kubectl exec": rehearsed,
      QUORATE_NAME: {
        saveAs: "quorate.env",
        after: "start_machines quorate.env; export QUORATE_ENDPOINTS=http://10.0.0.1:4270",
      },
      // Runs the command of the unit on each of the three hosts.
      ETCD_NAME: {
        saveAs: "etcd.env",
        after: `(
          unit=$(sed -n 's|/var/lib/||; s/^ExecStart=//p' "$REPOSITORY/deploy/quorate-etcd-member.service")
          for n in 1 2 3; do env $(sed "/CLUSTER/!{s/m1/m$n/; s/0.1:/0.$n:/}" etcd.env) $unit$n & done
          until curl -sf http://10.0.0.3:2379/v3/cluster/member/list --data {}; do kill -0 $!; sleep 0.2; done
          kill $(jobs -p); wait)`,
        prints: /"name":"m2"/,
      },
      // Runs the command of the unit, and then that of the manifest on another port.
      GATEWAY_FLAGS: {
        after: `eval "background_until ready $(sed -n 's/^ExecStart=//p' "$REPOSITORY/deploy/quorate-etcd.service")"
          curl http://10.0.0.1:2379/v3/kv/put --data '{"key":"YQ==","value":"Yg=="}'
          background_until ready quorate-etcd --name pod $(
            sed -n 's|//quorate:|//10.0.0.2:|; s/$(POD_IP)/10.0.0.2/; s/:2379/:2479/; s/^ *- --/--/p' \\
              "$REPOSITORY/deploy/kubernetes/gateway/quorate-etcd.yaml")
          curl http://10.0.0.2:2381/livez http://10.0.0.2:2381/readyz
          curl http://10.0.0.2:2479/v3/kv/range --data '{"key":"YQ=="}'`,
        prints: /"value":"Yg=="/,
      },
      "--no-discovery": {
        before: "quorate put greeting hello; unset QUORATE_ENDPOINTS",
        replace: ["https://store.example.com:443", "http://10.0.0.2:4270"],
        prints: /^hello$/m,
      },
    },
  },
  "packages/client/README.md": {
    setup: `provide @quorate/machine zod
      ${copyIcbm}
      start_node --machines icbm.ts`,
    blocks: {
      "client.addMember(": {
        before: `quorate start --wait-to-join --name n4 --machines icbm.ts \\
          --insecure --listen-url http://10.0.0.4:4270 --listen-http-url http://10.0.0.4:4280`,
        prints: /^DONE /m,
      },
      "readings.map(": { prelude: `const readings = [{ key: "a", value: "1" }, { key: "b", value: "2" }];` },
    },
  },
  "packages/simulator/README.md": {
    blocks: { "npm run simulate -- --seeds": { before: "use_scripts", replace: ["20000", "5"] } },
  },
};
