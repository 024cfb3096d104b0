import fc from 'fast-check';
import { RECORDABLE_EVENTS, type RecordableEvent, TRACE_FORMAT } from '../../../../../src/core/history/raft/schema.js';
import { nodeIds } from '../../../../../src/core/kernel/ids.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import type { TraceLine } from '../../../../support/partial-traces.js';

/* All that `src/manual/25-traces.md` lets a trace leave out. */

const MESSAGES = {
  RequestVote: ['lastLogIndex', 'lastLogTerm'],
  RequestVoteResponse: ['granted'],
  AppendEntries: ['prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'],
  AppendEntriesResponse: ['success', 'matchIndex', 'prevLogIndex'],
  InstallSnapshot: ['lastIncludedIndex', 'lastIncludedTerm'],
  InstallSnapshotResponse: ['lastIncludedIndex', 'installed'],
  TimeoutNow: [],
};

/**
 * The optional fields of each event. Those whose absence has a meaning are not among them: `preVote`, `transfer`,
 * `configuration`.
 */
const EVENTS = {
  InitState: ['term', 'votedFor', 'snapshotIndex', 'snapshotTerm', 'log'],
  UpdateTerm: ['term'],
  BecomeFollower: ['term', 'leader'],
  BecomePreCandidate: ['term'],
  BecomeCandidate: ['term'],
  BecomeLeader: ['term', 'voters'],
  Vote: ['term', 'candidate'],
  Append: ['term', 'from', 'entries'],
  Durable: ['term', 'votedFor', 'lastIndex'],
  AdvanceCommit: ['term', 'commitIndex', 'leader'],
  Apply: ['from', 'entries'],
  TakeSnapshot: ['index', 'term'],
  Compact: ['index', 'term'],
  InstallSnapshot: ['index', 'term', 'log'],
  ReadRequest: ['term', 'read', 'readIndex', 'round'],
  ServeRead: ['term', 'how', 'reads', 'index'],
  TransferLeadership: ['term', 'target'],
  ResumeLeadership: ['term'],
  UseConfiguration: [],
  State: ['role', 'term', 'votedFor', 'lastIndex', 'lastTerm', 'commitIndex', 'applied'],
  Send: [],
  Receive: [],
};

/** Fields that the messages of Assay's own nodes have beyond those of the trace format. They are left out together. */
const OWN = ['round', 'sentAtUs', 'conflictTerm', 'conflictIndex', 'offset', 'data', 'done', 'nextOffset'];

const PASSING = ['Send', 'Receive'].flatMap((name) =>
  Object.entries(MESSAGES).map(([type, fields]) => [`${name} ${type}`, fields] as const),
);
const KINDS = [...Object.keys(EVENTS), ...Object.keys(MESSAGES).map((type) => `Send ${type}`)];
const FIELDS = [...Object.entries(EVENTS), ...PASSING, ['entry', ['term', 'digest']] as const].flatMap(
  ([part, fields]) => fields.map((field) => `${part}.${field}`),
);

/** If the key's kind of event is left out, the listed kinds must be left out too. */
const NEEDED_BY: Readonly<Record<string, readonly string[]>> = {
  InstallSnapshot: ['Append'],
  ResumeLeadership: ['TransferLeadership'],
};

/** The events of each class that a header can list. */
const CLASSES: Readonly<Record<RecordableEvent, readonly string[]>> = {
  starts: ['InitState'],
  roles: ['BecomeFollower', 'BecomeCandidate', 'BecomeLeader'],
  appends: ['Append', 'InstallSnapshot'],
  commits: ['AdvanceCommit'],
  sends: ['Send'],
  receives: ['Receive'],
  votes: ['Receive RequestVote', 'Receive RequestVoteResponse'],
  acknowledgements: ['Receive AppendEntriesResponse'],
  durability: ['Durable'],
};

export interface Omissions {
  readonly seed: number;
  /** Kinds of events, and types of sent messages, that no node records. */
  readonly kinds: readonly string[];
  /** Fields that are always missing. */
  readonly fields: readonly string[];
  /** Whether messages have only the fields of the format. */
  readonly own: boolean;
  /** Fields that are missing in some events. */
  readonly sometimes: readonly string[];
  /**
   * Kinds of events that are dropped at random, one by one. A header then lists the classes that are still complete.
   * `Apply` belongs to no class, so it is either complete or left out entirely.
   */
  readonly single: readonly string[];
  /** Whether the traces of some nodes begin late, or end early. */
  readonly ends: readonly ('head' | 'tail')[];
}

/** A random subset of the items: none, a few, or many. */
function some(items: readonly string[]): fc.Arbitrary<string[]> {
  const upTo = (maxLength: number) => fc.subarray([...items], { maxLength: Math.min(maxLength, items.length) });
  return fc.noBias(fc.oneof({ withCrossShrink: true }, upTo(0), upTo(2), upTo(items.length >> 2), upTo(items.length)));
}

export const omissions: fc.Arbitrary<Omissions> = fc.record({
  seed: fc.noShrink(fc.nat()),
  kinds: some(KINDS),
  fields: some(FIELDS),
  own: fc.boolean(),
  // Keep the fields of `Durable` consistent: one with fewer fields than the others means that only those fields were
  // synced.
  sometimes: some(FIELDS.filter((field) => !field.startsWith('Durable.'))),
  single: fc.oneof(
    fc.constant([]),
    some(
      [...KINDS, ...PASSING.map(([part]) => part).filter((part) => !KINDS.includes(part))].filter(
        (kind) => kind !== 'Apply',
      ),
    ),
  ),
  ends: fc.subarray<'head' | 'tail'>(['head', 'tail']),
});

const NOTHING: Omissions = { seed: 0, kinds: [], fields: [], own: false, sometimes: [], single: [], ends: [] };

/** Every way to leave out exactly one thing. The rest of the trace may then look complete. */
export const SMALLEST: readonly Omissions[] = [
  ...KINDS.map((kind) => ({ kinds: [kind] })),
  ...FIELDS.filter((field) => /^(Send|Receive) /.test(field)).map((field) => ({ fields: [field] })),
  ...[{ own: true }, { ends: ['head'] as const }, { ends: ['tail'] as const }],
].map((omitted) => ({ ...NOTHING, ...omitted }));

export function leaveOut(lines: readonly TraceLine[], servers: number, omitted: Omissions): TraceLine[] {
  const { seed, fields, sometimes, single, ends } = omitted;
  const kinds = omitted.kinds.flatMap((kind) => [kind, ...(NEEDED_BY[kind] ?? [])]);
  // Without `Compact`, drop Assay's own fields too: the conflict hint in a rejection depends on where the log begins.
  const own = omitted.own || kinds.includes('Compact');
  const random = new Random(seed);
  const nodes = nodeIds(servers);
  const cut = (end: 'head' | 'tail') => (ends.includes(end) ? random.pick([0, random.int(0, 100)]) : 0);
  const spans = nodes.map(() => ({ first: cut('head'), last: (lines.at(-1)?.timeUs as number) - cut('tail') }));
  const strip = (part: string, value: TraceLine): TraceLine => {
    const kept: Record<string, unknown> = {};
    for (const [field, content] of Object.entries(value)) {
      const name = `${part}.${field}`;
      if (own && part.includes(' ') && OWN.includes(field)) continue;
      if (fields.includes(name) || (sometimes.includes(name) && random.chance(0.5))) continue;
      if (field === 'message') kept[field] = strip(partOf(value), content as TraceLine);
      else if (field === 'entries' || field === 'log')
        kept[field] = (content as TraceLine[]).map((entry) => strip('entry', entry));
      else kept[field] = content;
    }
    return kept;
  };
  const [begun, voters] = [new Set<string>(), new Map<string, string>()];
  const events = lines.flatMap((line): TraceLine[] => {
    const { first = 0, last = 0 } = spans[nodes.indexOf(line.node as string)] ?? {};
    const isAmong = (names: readonly string[]) => names.includes(line.name as string) || names.includes(partOf(line));
    if ((line.timeUs as number) < first || (line.timeUs as number) > last) return [];
    const node = line.node as string;
    // Never drop a single `State` that changes `voters`: a trace that has this field must show each change.
    const changesVoters = line.name === 'State' && voters.get(node) !== JSON.stringify(line.voters);
    if (changesVoters) voters.set(node, JSON.stringify(line.voters));
    if (isAmong(kinds) || (isAmong(single) && random.chance(0.5) && !changesVoters)) return [];
    const kept = strip(line.name as string, line);
    // If the trace begins late, drop a first `InitState` without a term above 0: the checker would take it for the
    // node's very first start.
    if (first > 0 && !begun.has(node) && kept.name === 'InitState' && !kept.term) return [];
    begun.add(node);
    return [kept];
  });
  const overlap = (one: string, other: string) =>
    `${one} `.startsWith(`${other} `) || `${other} `.startsWith(`${one} `);
  const recorded = (Object.keys(RECORDABLE_EVENTS) as RecordableEvent[]).filter((name) =>
    CLASSES[name].every((kind) => ![...kinds, ...single].some((missing) => overlap(kind, missing))),
  );
  return [{ kind: 'header', format: TRACE_FORMAT, nodes, ...(single.length > 0 && { recorded }) }, ...events];
}

function partOf({ name, message }: TraceLine): string {
  return message === undefined ? `${name}` : `${name} ${(message as TraceLine).type}`;
}

/** The whole trace, with a header that says so. */
export function withHeader(lines: readonly TraceLine[], servers: number): TraceLine[] {
  return [
    { kind: 'header', format: TRACE_FORMAT, nodes: nodeIds(servers), recorded: Object.keys(RECORDABLE_EVENTS) },
    ...lines,
  ];
}
