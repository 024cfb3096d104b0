/** What the adapters in `systems/` share. README.md describes the protocol that their nodes speak. */
import { readFileSync, statSync } from 'node:fs';
import {
  AssayError,
  type Client,
  type ClientContext,
  httpClient,
  type MembershipChange,
  type MembershipReply,
  type NodeId,
  type NodeStatus,
  outcomes,
  type ProbeResult,
  type Requests,
  type SlowApplyReply,
  wholeNumber,
  z,
} from 'assay/plugin';

/** The answer of a node that did not execute a request, and never will. */
const REFUSED = 421;

/** A connection for each request would be most of a node's system calls. */
const POST = { method: 'POST', headers: { connection: 'keep-alive' } };

export function binOption(what: string) {
  return z.string().min(1).describe(what);
}

/** Idle heartbeats are most of a run's cost, so a hunt draws only rare ones. */
export const HEARTBEATS = wholeNumber(4, { min: 3 })
  .meta({ drawn: [3, 4, 5] })
  .describe('heartbeats in an election timeout');

/** Starts the program `--bin`, with its name, its peers and the options as environment variables. */
export const libraryServer = {
  program: ({ bin }: { bin: string }) => upToDate(bin),
  command: ({ id, nodes, options }: { id: NodeId; nodes: readonly NodeId[]; options: object }) => ({
    command: ['node'],
    env: { ...environmentOf(options), NODE: id, NODES: nodes.join(',') },
  }),
  clientPort: 8080,
  dataFolder: '/assay/data',
};

const checkedPrograms = new Set<string>();

/** Refuses a node whose trace lacks what `protocol` declares, because the checks would blame the library for that. */
function upToDate(bin: string): string {
  if (checkedPrograms.has(bin) || !statSync(bin, { throwIfNoEntry: false })?.isFile()) return bin;
  const program = readFileSync(bin);
  const records = (step: string) => program.includes(`{"name":"${step}"`);
  if (records('InitState') && !records('Durable')) {
    const wayOut = 'Build it again, as test/libraries/README.md says.';
    throw new AssayError('bad-option', `${bin} is an old build, which records neither its log nor its syncs`, wayOut);
  }
  checkedPrograms.add(bin);
  return bin;
}

function environmentOf(options: object): Record<string, string> {
  const text = (value: unknown) => String(typeof value === 'string' ? value : Math.round(Number(value)));
  return Object.fromEntries(Object.entries(options).map(([name, value]) => [name, text(value)]));
}

/** The fields that all these adapters have. */
export const protocol = {
  offers: ['read', 'write', 'cas'],
  specification: { name: 'raft', recorded: ['starts', 'appends', 'durability', 'acknowledgements'] },
  setUp,
  client,
  status,
} as const;

function client(context: ClientContext<unknown>): Client {
  const word = (value: unknown) => encodeURIComponent(JSON.stringify(value));
  return httpClient(context, {
    request({ f, key, value }) {
      const values = f === 'read' ? [] : f === 'cas' ? (value as unknown[]) : [value];
      return { ...POST, path: `/${f}/${[key, ...values].map(word).join('/')}` };
    },
    outcome(code, body, { f, value }) {
      if (code === REFUSED) return 'elsewhere';
      if (code !== 200) return outcomes.unknown(String(body));
      if (f === 'read') return outcomes.ok(JSON.parse(decodeURIComponent(String(body))));
      return f === 'cas' && body !== word((value as unknown[])[0]) ? outcomes.casMismatch() : outcomes.ok();
    },
  });
}

async function status(requests: Requests, node: NodeId): Promise<NodeStatus> {
  const reply = await requests.request(node, { ...POST, path: '/status', timeoutMs: 1000 });
  if (reply.kind !== 'answered' || reply.status !== 200) return { up: false };
  return { up: true, ...JSON.parse(String(reply.body)) };
}

/** A server's ids in Raft. One that has lost its disk has forgotten its votes, so it must not return under its old id. */
export interface Ids {
  current: number;
  /** For a return with an empty disk. It stays the same if the addition has to be repeated. */
  fresh: number;
}

async function setUp({ nodes }: { readonly nodes: readonly NodeId[] }): Promise<Map<NodeId, Ids>> {
  return new Map(nodes.map((node, index) => [node, { current: index + 1, fresh: index + 1 }]));
}

export async function changeMembership(
  requests: Requests,
  leader: NodeId,
  { change, node, wiped, staysLearner }: MembershipChange,
  _address: unknown,
  prepared?: Map<NodeId, Ids>,
): Promise<MembershipReply> {
  const ids = prepared?.get(node) as Ids;
  if (staysLearner) return ask(requests, leader, `/demote/${node}`);
  const id = wiped ? ids.fresh : ids.current;
  const reply = await ask(requests, leader, change === 'add' ? `/add/${node}/${id}` : `/${change}/${node}`);
  if (reply.confirmed && change === 'remove') ids.fresh += 100;
  if (!reply.confirmed || change !== 'add') return reply;
  ids.current = id;
  return { ...reply, files: { '/assay/data/joined': `${id}` } };
}

export function transferLeadership(requests: Requests, leader: NodeId, target: NodeId): Promise<ProbeResult> {
  return ask(requests, leader, `/transfer/${target}`);
}

export async function slowApply(requests: Requests, node: NodeId, delayMs: number): Promise<SlowApplyReply> {
  // A slow node answers only after the calls that are due.
  const request = { method: 'POST', path: `/slow-apply/${Math.round(delayMs)}`, timeoutMs: 60_000 };
  const reply = await requests.request(node, request);
  if (reply.kind !== 'answered') return { confirmed: false, detail: reply.error };
  return { confirmed: true, detail: `each call is delayed by ${delayMs} ms`, delayed: Number(reply.body) };
}

async function ask(requests: Requests, node: NodeId, path: string): Promise<ProbeResult> {
  const reply = await requests.request(node, { method: 'POST', path });
  const [, verb, target] = path.split('/');
  const asked = `${node} was asked to ${verb === 'transfer' ? 'make way for' : verb} ${target}`;
  if (reply.kind === 'answered' && reply.status === 200) return { confirmed: true, detail: `${asked}, and agreed` };
  return { confirmed: false, detail: `${asked}, but: ${reply.kind === 'answered' ? reply.body : reply.error}` };
}
