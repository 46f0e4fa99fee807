import { mkdir } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, type Members, QuorateError, connect } from "@quorate/client";
import { type EmbeddedNode, type OpenOptions, open } from "@quorate/node";
import { fromSnapshot } from "@quorate/node/internal";
import { messageOf, shellQuote } from "@quorate/primitives";
import { readStagedSettings } from "../snapshot/staging.ts";
import { inspectDataDirectory, isLearnerDirectory, readPeerUrls, restrictDataDirectory } from "./data-directory.ts";
import { forceNewCluster } from "./force-new-cluster.ts";
import { Roster, type RosterView, hasRoomForVoter } from "./roster.ts";
import { type NodeSettings, type Peer, StartRefusal, witnessZone } from "./settings.ts";

/** Receives the log entries of a member's node. */
export type NodeLog = (entry: {
  readonly level: Exclude<NodeSettings["logLevel"], "silent" | undefined>;
  readonly message: string;
}) => void;

export interface NodeContext {
  readonly settings: NodeSettings;
  readonly log: NodeLog;
  /** Stops the node, or cancels its start. */
  readonly signal: AbortSignal;
}

const retryMs = 200;
const requestTimeoutMs = 2_000;
const reminderMs = 5_000;

/** Opens a member's node, and forms or joins its cluster on the first start. Resolves when it reaches a quorum. */
export async function openMemberNode(context: NodeContext): Promise<EmbeddedNode> {
  const { settings } = context;
  const { initial, isWitness } = settings;
  await restrictDataDirectory(settings.dataDir);
  try {
    const isReplaced = await forceNewCluster({
      ...settings,
      isRequested: settings.forcesNewCluster,
      hasQuorum: (url) => hasQuorum(settings, url),
      warn: (message) => context.log({ level: "warn", message }),
    });
    if (isReplaced)
      return await openWith(context, { waitToJoin: true, dir: inspectDataDirectory(settings.dataDir).directory });
    if (initial === undefined) return await restart(context);
    if (initial.state === "new" && !isWitness) return await formCluster(context, initial.others);
    return await joinCluster(
      context,
      initial.others.map(({ url }) => url),
    );
  } catch (error) {
    throw explain(error, settings);
  }
}

async function openWith({ settings, log: write, signal }: NodeContext, options: OpenOptions): Promise<EmbeddedNode> {
  const { name, directory: dir, listenUrl: listen, url: advertise, tls, token, failoverTimeoutMs, logLevel } = settings;
  const role: OpenOptions = settings.isWitness ? { role: "witness", zone: witnessZone } : { zone: settings.zone };
  // The member's flags have been checked for --insecure.
  const network = { listen, advertise, tls, token, insecure: true, peersOnly: tls?.clientCertAuth };
  const staged = readStagedSettings(settings.dataDir);
  const origin = { [fromSnapshot]: staged && { cluster: staged.sourceCluster } };
  await mkdir(dir, { recursive: true, mode: 0o700 });
  const log: NodeLog = (entry) => write({ ...entry, message: translateFlags(entry.message, settings) });
  return await open({
    name,
    dir,
    failoverTimeoutMs,
    log,
    logLevel,
    signal,
    allowEtcdKeys: true,
    ...network,
    ...role,
    ...origin,
    ...options,
  });
}

function restart(context: NodeContext): Promise<EmbeddedNode> {
  const { directory, url, seeds, isWitness } = context.settings;
  const hasMoved = (readPeerUrls(directory)?.address ?? url) !== url;
  // With `join`, any other node whose store is not a member's would add itself without an admission.
  const usesSeeds = seeds.length > 0 && (hasMoved || isLearnerDirectory(directory));
  return openWith(context, {
    ...(usesSeeds ? { join: seeds } : { waitToJoin: true }),
    role: isWitness ? "witness" : "voter",
  });
}

/** Only the voters form a cluster. To find them, the node first listens without a cluster, and asks the others. */
async function formCluster(context: NodeContext, others: readonly Peer[]): Promise<EmbeddedNode> {
  const form = (voters: readonly Peer[]): Promise<EmbeddedNode> =>
    openWith(context, { peers: Object.fromEntries([context.settings, ...voters].map(({ name, url }) => [name, url])) });
  // Passing `peers` would replace the member list that an interrupted founder has stored.
  if (context.settings.initial?.hasList !== true) return await openWith(context, {});
  if (others.length === 0) return await form([]);
  return await openWhile(context, { waitToJoin: true }, (inner) => findVoters(inner, others), form);
}

async function joinCluster(context: NodeContext, urls: readonly string[]): Promise<EmbeddedNode> {
  const admit = (inner: NodeContext) => waitForAdmission(inner, urls);
  const refuse = () => Promise.reject(removedRefusal(context.settings));
  const join = (role: OpenOptions["role"]) =>
    openWhile(context, { join: urls, role }, (inner) => waitForWithdrawal(inner, urls), refuse);
  // The voters of a new cluster wait until they have heard from its witness.
  if (context.settings.initial?.state === "new") return await openWhile(context, { waitToJoin: true }, admit, join);
  return await join(await admit(context));
}

/** Opens the node while a task runs. If the task ends first, closes the node and continues with `next`. */
async function openWhile<Result>(
  context: NodeContext,
  options: OpenOptions,
  task: (context: NodeContext) => Promise<Result>,
  next: (result: Result) => Promise<EmbeddedNode>,
): Promise<EmbeddedNode> {
  const done = new AbortController();
  const inner = { ...context, signal: AbortSignal.any([context.signal, done.signal]) };
  const [opened, result] = await Promise.allSettled([
    openWith(inner, options).finally(() => done.abort()),
    task(inner).finally(() => done.abort()),
  ]);
  if (opened.status === "fulfilled") return opened.value;
  if (opened.reason !== inner.signal.reason) throw opened.reason;
  if (result.status === "rejected") throw result.reason;
  return await next(result.value);
}

async function findVoters(context: NodeContext, others: readonly Peer[]): Promise<readonly Peer[]> {
  const urls = others.map(({ url }) => url);
  return await askUntilAnswered(context, urls, "waiting for all members of --initial-cluster", async (client) => {
    const answers = await Promise.allSettled(urls.map((url) => client.status(url, { signal: context.signal })));
    if (answers.some((answer) => answer.status === "fulfilled" && answer.value.stage === "member")) {
      await requireListed(client, context);
      // The cluster has already formed and will send its configuration, so the witness need not be filtered out.
      return others;
    }
    const zones = answers.map((answer) => {
      if (answer.status === "rejected") throw answer.reason;
      return answer.value.zone;
    });
    return others.filter((_, index) => zones[index] !== witnessZone);
  });
}

/** Rejects unless the running cluster has this node's name. The node itself checks that it has that member's store. */
async function requireListed(client: Client, { settings, signal }: NodeContext): Promise<void> {
  const { members, joining } = await client.members({ signal });
  if (![...members, ...joining].some(({ name }) => name === settings.name))
    throw new StartRefusal(`the cluster is already running without ${settings.name}; ${rejoinAdvice(settings)}`);
}

/** Resolves with the role in which the node may join. */
function waitForAdmission(context: NodeContext, urls: readonly string[]): Promise<OpenOptions["role"]> {
  const { settings, signal } = context;
  const { name, url, namespace, isWitness } = settings;
  return askUntilAnswered(context, urls, "cannot join yet", async (client) => {
    const view = await new Roster(client, namespace).read({ signal });
    const { cluster, seats } = view;
    const seat = seats.find(({ peerUrl }) => peerUrl === url);
    if (!isAdmitted(view, settings))
      throw new StartRefusal(`the cluster has no member with the peer URL ${url}; run ${addCommand(settings)} first`);
    if (seat?.hasJoined && seat.node?.name !== name) throw lostDataRefusal(settings);
    // The node itself checks that it has that member's store.
    if (seat?.hasJoined) return isWitness ? "witness" : "voter";
    const conflict = findJoinConflict(cluster, settings);
    if (conflict !== undefined) throw new Error(`${conflict}; waiting for \`etcdctl member remove\``);
    if (seat === undefined) await requireFormed(client, urls, signal);
    if (isWitness) return "witness";
    return seat?.admission?.isLearner === true || !hasRoomForVoter(cluster) ? "standby" : "voter";
  });
}

/** The witness must not join before all initial voters have. */
async function requireFormed(client: Client, urls: readonly string[], signal: AbortSignal): Promise<void> {
  for (const url of urls) {
    const { stage, member } = await client.status(url, { signal });
    if (stage !== "member") throw new Error(`${member} is still forming the cluster`);
  }
}

/** A node retries its join indefinitely, and must not succeed after `etcdctl member remove`. */
function waitForWithdrawal(context: NodeContext, urls: readonly string[]): Promise<void> {
  const { settings, signal } = context;
  return askUntilAnswered(context, urls, "cannot read the member list", async (client) => {
    const roster = new Roster(client, settings.namespace);
    while (isAdmitted(await roster.read({ signal }), settings)) await sleep(retryMs, undefined, { signal });
  });
}

/** An initial witness needs no admission, but only once: the roster's key exists after it has joined. */
function isAdmitted({ seats, revision }: RosterView, { url, initial }: NodeSettings): boolean {
  return seats.some(({ peerUrl }) => peerUrl === url) || (initial?.state === "new" && revision === undefined);
}

function findJoinConflict({ members }: Members, { name, isWitness }: NodeSettings): string | undefined {
  if (members.some((member) => member.name === name)) return `another member is named ${name}`;
  if (!isWitness) return undefined;
  if (members.some(({ role }) => role === "witness")) return "the cluster already has a witness";
  return members.length > 2 ? `a witness requires at most two other members, got ${members.length}` : undefined;
}

async function askUntilAnswered<Answer>(
  { settings, log, signal }: NodeContext,
  endpoints: readonly string[],
  activity: string,
  ask: (client: Client) => Promise<Answer>,
): Promise<Answer> {
  for (let remindAt = performance.now() + retryMs; ; await sleep(retryMs, undefined, { signal })) {
    // A new client has no reconnection backoff.
    const client = connectToPeers(settings, endpoints);
    try {
      return await ask(client);
    } catch (error) {
      if (error instanceof StartRefusal || signal.aborted) throw error;
      if (error instanceof QuorateError && error.reason === "UNAUTHENTICATED")
        throw new StartRefusal("the cluster has native authentication; pass an administrator's token in --token-file");
      if (performance.now() < remindAt) continue;
      remindAt = performance.now() + reminderMs;
      log({ level: "warn", message: `${activity}: ${messageOf(error)}` });
    } finally {
      client.close();
    }
  }
}

function connectToPeers(settings: NodeSettings, endpoints: readonly string[]): Client {
  const { peerCertFile: cert, peerKeyFile: key, peerTrustedCaFile: ca, peerAutoTls } = settings.tls ?? {};
  const tls = settings.tls && { cert, key, ca, insecureSkipVerify: peerAutoTls };
  return connect({
    endpoints,
    tls,
    token: settings.token,
    timeoutMs: requestTimeoutMs,
    discovery: false,
    allowEtcdKeys: true,
  });
}

async function hasQuorum(settings: NodeSettings, url: string): Promise<boolean> {
  const client = connectToPeers(settings, [url]);
  const health = await client.health(url).catch(() => undefined);
  client.close();
  return health === "serving";
}

/** Replaces the advice of `open`, which names its options, with advice for this command. */
export function explain(error: unknown, settings: NodeSettings): unknown {
  if (!(error instanceof QuorateError || error instanceof TypeError)) return error;
  const reason = error instanceof QuorateError ? error.reason : "INVALID_ARGUMENT";
  if (error instanceof QuorateError && "claimedBy" in error.metadata) return claimedRefusal(error.metadata, settings);
  if (reason === "NOT_A_MEMBER") return removedRefusal(settings);
  const owner = reason === "STORE_MISMATCH" ? /belongs to member (\S+) \(store/.exec(error.message)?.[1] : undefined;
  if (owner !== undefined) return renamedRefusal(settings, owner);
  if (reason === "STORE_MISMATCH" && settings.initial !== undefined) return lostDataRefusal(settings);
  if (error instanceof TypeError && error.message.includes("to change its role")) {
    const advice = settings.isWitness ? "is not the witness; remove" : "is the witness; add";
    return new StartRefusal(`${settings.name} ${advice} --witness, or replace the member to change its role`);
  }
  const message = translateFlags(messageOf(error.cause ?? error), settings);
  return ["INVALID_ARGUMENT", "STORE_MISMATCH"].includes(reason) ? new StartRefusal(message) : new Error(message);
}

/** Replaces the flags of `quorate start` in a message of the node with those of this command. */
function translateFlags(message: string, settings: NodeSettings): string {
  return message
    .replace(/restart it with an empty --data-dir and --join \S+/, () => `empty --data-dir, ${rejoinAdvice(settings)}`)
    .replaceAll("--role witness", "--witness")
    .replaceAll("--listen-url", "--listen-peer-urls")
    .replaceAll("--advertise-url", "--initial-advertise-peer-urls");
}

export function removedRefusal(settings: NodeSettings): StartRefusal {
  return new StartRefusal(
    `${settings.name} is no longer a member of its cluster; to join again, empty --data-dir, ${rejoinAdvice(settings)}`,
  );
}

/** Another cluster has a member at this peer URL, whose data this member lacks (R56). */
function claimedRefusal({ claimedBy }: QuorateError["metadata"], settings: NodeSettings): StartRefusal {
  return new StartRefusal(
    `cluster ${claimedBy} has a member at ${settings.url}, but --data-dir does not have its data; if that cluster is obsolete, ` +
      `stop its members and empty --data-dir; otherwise run \`etcdctl member remove ID\`, empty --data-dir, ${rejoinAdvice(settings)}`,
  );
}

function renamedRefusal({ dataDir, name }: NodeSettings, owner: string): StartRefusal {
  return new StartRefusal(
    `${dataDir} has the data of member ${owner}, but --name is ${name}; start it with --name ${owner}, and use that name ` +
      `in --initial-cluster too. A member cannot be renamed: add ${name} with its own --data-dir, and then remove ${owner}`,
  );
}

function lostDataRefusal(settings: NodeSettings): StartRefusal {
  return new StartRefusal(
    `the cluster already has a member named ${settings.name} or at ${settings.url}, but --data-dir does not have its ` +
      `data; if the data is lost, run \`etcdctl member remove ID\`, ${rejoinAdvice(settings)}`,
  );
}

function rejoinAdvice(settings: NodeSettings): string {
  return `run ${addCommand(settings)}, and start with --initial-cluster-state=existing`;
}

function addCommand({ name, url }: Peer): string {
  return `\`etcdctl member add ${shellQuote(name)} --peer-urls=${url}\``;
}
