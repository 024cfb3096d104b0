// The ways in which servers write the same run of Raft, drawn by lot.
import type { PeerTraffic, Random } from 'assay/plugin';
import type { Plain, Script, Sent } from './scripts.js';

const CHOICES = {
  names: ['paper', 'snake', 'pascal', 'own commit', 'own outcome', 'own match', 'own types'],
  answers: ['typed', 'untyped', 'without index'],
  envelope: ['none', 'success and data', 'ok and result', 'success and value', 'nested'],
  defaults: ['written', 'omitted'],
  indexes: ['from 1', 'from 0', 'dummy entry', 'committed first entry', 'commit is a length'],
  heartbeats: ['none', 'Heartbeat', 'Ping'],
  groups: ['one', 'field', 'header', 'path', 'port'],
  witness: ['none', 'empty command', 'no command'],
  preVotes: ['preVote', 'is_trial', 'phase', 'binding', 'own type'],
  snapshots: ['sent', 'fetched'],
  noise: ['none', 'nonce', 'sender', 'incarnation'],
} as const;

export type Dialect = { readonly [Name in keyof typeof CHOICES]: (typeof CHOICES)[Name][number] };

/** @param choose picks among a feature's choices. The first is the plain one. */
function dialectOf(choose: (choices: readonly string[]) => string): Dialect {
  return Object.fromEntries(Object.entries(CHOICES).map(([name, choices]) => [name, choose(choices)])) as Dialect;
}

export const PLAIN = dialectOf(([first]) => first as string);

export function drawDialect(random: Random): Dialect {
  return dialectOf((choices) => (random.chance(0.3) ? (choices[0] as string) : random.pick(choices)));
}

type Body = Record<string, unknown>;

/** A node that never leads can be a witness. */
function witnessOf({ nodes, steps }: Script): string | undefined {
  const leads = (node: string) =>
    steps.some((step) => 'sent' in step && step.sent.from === node && step.sent.message.entries);
  return nodes.find((node) => !leads(node));
}

/** The fields of a message, with its indexes and terms as the dialect counts them. */
function fieldsOf(
  { message, to }: Sent,
  { indexes, witness, answers }: Dialect,
  script: Script,
  witnessNode?: string,
): Body {
  const shift = { 'from 0': -1, 'dummy entry': 1, 'committed first entry': 1 }[indexes as string] ?? 0;
  const moreTerms = Number(indexes === 'committed first entry');
  const index = (value: number | undefined) => (value === undefined ? undefined : value + shift);
  const term = (value: number | undefined) => (value === undefined ? undefined : value + moreTerms);
  const commit = indexes === 'dummy entry' && message.leaderCommit === 0 ? 0 : index(message.leaderCommit);
  const isWitness = witness !== 'none' && to === witnessNode;
  const isRequest = message.type === 'AppendEntries';
  return {
    term: term(message.term),
    lastLogIndex: index(message.lastLogIndex),
    lastLogTerm: term(message.lastLogTerm),
    voteGranted: message.granted,
    prevLogIndex: isRequest ? index(message.prevLogIndex) : undefined,
    prevLogTerm: term(message.prevLogTerm),
    entries: message.entries?.map((entry) => ({
      term: term(entry.term),
      command: isWitness ? (witness === 'empty command' ? '' : undefined) : entry.command,
    })),
    leaderCommit: commit === undefined ? undefined : commit + Number(indexes === 'commit is a length'),
    success: message.success,
    matchIndex: answers === 'without index' && script.answersEach ? undefined : index(message.matchIndex),
    lastIncludedIndex: index(message.lastIncludedIndex),
  };
}

function flagOf({ type, preVote = false }: Plain, { preVotes }: Dialect): Body {
  if (!type.startsWith('RequestVote') || preVotes === 'own type') return {};
  if (preVotes === 'phase') return { phase: preVote ? 'trial' : 'real' };
  return { [preVotes]: preVotes === 'binding' ? !preVote : preVote };
}

function renamed(fields: Body, { names, defaults }: Dialect): Body {
  const own: Record<string, string> = {
    'own commit leaderCommit': 'durableUpTo',
    'own outcome success': 'agreed',
    'own outcome voteGranted': 'yes',
    'own match matchIndex': 'have',
  };
  const nameOf = (name: string): string => {
    if (names === 'snake') return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    return names === 'pascal'
      ? name.replace(/^./, (letter) => letter.toUpperCase())
      : (own[`${names} ${name}`] ?? name);
  };
  const isWritten = (value: unknown) => defaults === 'written' || (Array.isArray(value) ? value.length > 0 : value);
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, value]) => (isWritten(value) ? [[nameOf(name), value]] : [])),
  );
}

const ENVELOPES: Record<Dialect['envelope'], (body: Body) => Body> = {
  none: (body) => body,
  'success and data': (data) => ({ success: true, data }),
  'ok and result': (result) => ({ ok: true, result }),
  'success and value': (value) => ({ code: 0, success: true, value }),
  nested: (payload) => ({ ok: true, reply: { success: true, payload } }),
};

const OWN_TYPES: Readonly<Record<string, string>> = { RequestVote: 'Elect', AppendEntries: 'Push' };

/** One group's traffic. Each message has a connection of its own. */
function trafficOf(script: Script, dialect: Dialect, group: number, random: Random): PeerTraffic[] {
  const traffic: PeerTraffic[] = [];
  const deliveries = new Map<Sent, PeerTraffic>();
  const ids = new Map<Sent, number>();
  const starts = new Map<string, number>();
  const witness = witnessOf(script);
  const { groups, noise, heartbeats } = dialect;

  function write(
    { from, to }: Omit<Sent, 'message'>,
    type: string | undefined,
    fields: Body,
    pairing: Body,
    port = 7000,
  ): PeerTraffic {
    const ofGroup = { field: { tablet: group }, header: { header: { version: 2, topic: `t${group}` } } }[
      groups as string
    ];
    const ofNoise = {
      nonce: { nonce: random.int(1, 1e9) },
      sender: { origin: 1 + script.nodes.indexOf(from) },
      incarnation: { boot: `${from}.${starts.get(from)}` },
    }[noise as string];
    const isAnswer = 'in_reply_to' in pairing;
    const own = renamed({ ...fields, ...((!pairing.in_reply_to || !isAnswer) && ofGroup), ...ofNoise }, dialect);
    const path = type && groups === 'path' ? `/shards/s${group}/${type}` : type;
    const bytes = Buffer.from(
      JSON.stringify({ type: path, ...pairing, ...(isAnswer ? ENVELOPES[dialect.envelope](own) : own) }),
    );
    const stream = {
      connection: { opener: from, listener: to, port: port + (groups === 'port' ? group : 0) },
      writer: 'opener',
    } as const;
    traffic.push({ kind: 'written', ...stream, bytes });
    return { kind: 'delivered', ...stream, bytes: bytes.length };
  }

  const newId = (): number => random.int(1, 1e9);

  function send(sent: Sent): void {
    const { from, to, message, request } = sent;
    const fields = fieldsOf(sent, dialect, script, witness);
    if (message.type.startsWith('InstallSnapshot') && dialect.snapshots === 'fetched') {
      if (message.type === 'InstallSnapshot') deliveries.set(sent, { kind: 'lost', reason: 'fetches' });
      return;
    }
    const isAnswer = message.type.endsWith('Response');
    const id = newId();
    ids.set(sent, id);
    const pairing = isAnswer ? { in_reply_to: request && ids.get(request) } : { msg_id: id };
    const named =
      message.preVote && dialect.preVotes === 'own type'
        ? message.type.replace('RequestVote', 'PreVote')
        : message.type;
    const type =
      request && dialect.answers !== 'typed' ? undefined : (dialect.names === 'own types' && OWN_TYPES[named]) || named;
    deliveries.set(sent, write(sent, type, { ...fields, ...flagOf(message, dialect) }, pairing));
    if (heartbeats === 'none' || message.type !== 'AppendEntries' || !random.chance(0.3)) return;
    const beat = newId();
    traffic.push(write(sent, heartbeats, { term: fields.term }, { msg_id: beat }));
    const answer = dialect.answers === 'typed' ? `${heartbeats}Reply` : undefined;
    traffic.push(write({ from: to, to: from }, answer, { term: fields.term }, { in_reply_to: beat }));
  }

  for (const step of script.steps) {
    if ('sent' in step) send(step.sent);
    else if ('delivered' in step) {
      const { from, to } = step.delivered;
      const delivery = deliveries.get(step.delivered);
      if (delivery?.kind === 'lost') traffic.push(write({ from: to, to: from }, 'GetState', {}, {}, 7100));
      else if (delivery) traffic.push(delivery);
    } else {
      starts.set(step.started, (starts.get(step.started) ?? 0) + 1);
      if (group === 0) traffic.push({ kind: 'started', node: step.started });
    }
  }
  return traffic;
}

/**
 * The traffic between servers that speak the dialect, for the decoder `json-lines`.
 *
 * @param others correct runs without kills, for the further groups
 */
export function render(script: Script, others: readonly Script[], dialect: Dialect, random: Random): PeerTraffic[] {
  const scripts = dialect.groups === 'one' ? [script] : [script, ...others];
  const placed = scripts.flatMap((each, group) =>
    trafficOf(each, dialect, group, random).map((traffic, at, all) => ({ traffic, at: (at + group * 9) / all.length })),
  );
  return placed.sort((one, other) => one.at - other.at).map(({ traffic }) => traffic);
}
