import type { TraceEvent } from '../../../../../src/core/history/trace.js';
import { asEtcd } from '../../../../support/etcd-trace.js';
import type { TraceLine } from '../../../../support/partial-traces.js';
import { recorded, state } from './partial-steps.js';

/* The ways in which a trace may be partial. Each is a function that leaves parts out of a complete trace. */

export type TraceKind = (lines: readonly TraceLine[]) => TraceLine[];

/** Groups of events that an implementation records together. A group that a header can list has the same name here. */
const PARTS: Readonly<Record<string, readonly string[]>> = {
  starts: ['InitState'],
  roles: ['UpdateTerm', 'BecomeFollower', 'BecomeCandidate', 'BecomeLeader'],
  appends: ['Append', 'InstallSnapshot'],
  commits: ['AdvanceCommit'],
  durability: ['Durable'],
  sends: ['Send'],
  receives: ['Receive'],
  Vote: ['Vote'],
  Apply: ['Apply', 'TakeSnapshot', 'Compact'],
  State: ['State'],
};
const NAMES = Object.keys(PARTS);

/** The trace with the node's state after each of its steps. */
function withStates(lines: readonly TraceLine[]): TraceLine[] {
  const nodes = new Map<string, Record<string, unknown>>();
  return (lines as readonly TraceEvent[]).flatMap((event, position) => {
    const own = nodes.get(event.node) ?? {};
    nodes.set(event.node, own);
    Object.assign(own, changedBy(event));
    // Record no state in the middle of a step: a candidate's vote for itself belongs to the same step as
    // `BecomeCandidate`.
    const isOver = event.name !== 'BecomeCandidate' && event.name !== 'Send' && event.name !== 'Receive';
    return [lines[position] as TraceLine, ...(isOver ? [state(event.node, own)] : [])];
  });
}

function changedBy(event: TraceEvent): object {
  switch (event.name) {
    case 'InitState': {
      const { term, votedFor, log } = event;
      const end = { lastIndex: log.length, lastTerm: log.at(-1)?.term ?? 0 };
      return { role: 'follower', term, votedFor, ...end, commitIndex: 0, applied: 0 };
    }
    case 'UpdateTerm':
      return { role: 'follower', term: event.term, votedFor: null };
    case 'BecomeFollower':
      return { role: 'follower' };
    case 'BecomeCandidate':
      return { role: 'candidate', term: event.term };
    case 'BecomeLeader':
      return { role: 'leader' };
    case 'Vote':
      return { votedFor: event.candidate };
    case 'Append': {
      const lastIndex = event.from + event.entries.length - 1;
      return { lastIndex, lastTerm: Math.min(lastIndex, 1) };
    }
    case 'AdvanceCommit':
      return { commitIndex: event.commitIndex };
    case 'Apply':
      return { applied: event.from + event.entries.length - 1 };
    case 'InstallSnapshot':
      return { lastIndex: event.index, commitIndex: event.index, applied: event.index };
    default:
      return {};
  }
}

function only(parts: readonly string[], hasHeader = false): TraceKind {
  const names = new Set(parts.flatMap((part) => PARTS[part] ?? []));
  const header = hasHeader ? [recorded(...parts.filter((part) => /^[a-z]/.test(part)))] : [];
  return (lines) => [...header, ...withStates(lines).filter(({ name }) => names.has(name as string))];
}

/** Leaves a field out of steps, messages and entries. */
function withoutField(kind: TraceKind, owner: string, field: string): TraceKind {
  const strip = (value: unknown, name: unknown): unknown => {
    if (Array.isArray(value)) return value.map((item) => strip(item, 'entry'));
    if (typeof value !== 'object' || value === null) return value;
    const { name: step, type } = value as TraceLine;
    const fields = Object.entries(value).filter(([key]) => key !== field || (step ?? type ?? name) !== owner);
    return Object.fromEntries(fields.map(([key, content]) => [key, strip(content, key)]));
  };
  return (lines) => kind(lines).map((line) => strip(line, '') as TraceLine);
}

const FIELDS: Readonly<Record<string, string>> = {
  InitState: 'term votedFor snapshotIndex snapshotTerm log',
  UpdateTerm: 'term',
  BecomeFollower: 'term leader',
  BecomeCandidate: 'term',
  BecomeLeader: 'term voters',
  Vote: 'term candidate',
  Append: 'term from entries',
  Durable: 'term votedFor lastIndex',
  AdvanceCommit: 'term commitIndex leader',
  Apply: 'from entries',
  TakeSnapshot: 'index term',
  Compact: 'index',
  InstallSnapshot: 'index log',
  RequestVote: 'lastLogIndex lastLogTerm',
  RequestVoteResponse: 'granted',
  AppendEntries: 'prevLogIndex prevLogTerm entries leaderCommit',
  AppendEntriesResponse: 'success matchIndex',
  entry: 'term digest',
};
const STATE_FIELDS = ['role', 'term', 'votedFor', 'lastIndex', 'lastTerm', 'commitIndex', 'applied'];

const STEPS = NAMES.filter((name) => name !== 'State');
export const allSteps: TraceKind = only(STEPS, true);

const isVote = ({ message }: TraceLine) =>
  message === undefined || /^RequestVote/.test((message as TraceLine).type as string);

/** @param most limits the subsets of `PARTS`: each has at most this many besides `starts`, or lacks at most this many */
export function traceKinds(most: number): Map<string, TraceKind> {
  const kinds = new Map<string, TraceKind>();
  for (let bits = 1; bits < 2 ** NAMES.length; bits++) {
    const parts = NAMES.filter((_, position) => bits & (1 << position));
    const besides = parts.filter((part) => part !== 'starts').length;
    if (besides > most && parts.length < NAMES.length - most) continue;
    kinds.set(parts.join(', '), only(parts, bits % 3 === 0));
    if (most > 2) kinds.set(`${parts.join(', ')}, otherwise`, only(parts, bits % 3 !== 0));
  }
  for (const [owner, fields] of Object.entries(FIELDS)) {
    for (const field of fields.split(' ')) kinds.set(`no ${owner}.${field}`, withoutField(allSteps, owner, field));
  }
  for (const field of STATE_FIELDS) {
    kinds.set(`states without ${field}`, withoutField(only(['State']), 'State', field));
    kinds.set(`starts, and states without ${field}`, withoutField(only(['starts', 'State']), 'State', field));
  }
  kinds.set('roles, logs and messages', only(['starts', 'roles', 'appends', 'sends', 'receives']));
  kinds.set('etcd-io/raft', (lines) => asEtcd(numbered(lines)));
  kinds.set('a server log', (lines) => [
    recorded('starts', 'roles', 'votes'),
    ...only(['starts', 'roles', 'Vote', 'receives'])(lines).filter(isVote),
  ]);
  return kinds;
}

/** The same trace of the nodes n1, n2 and n3. */
function numbered(lines: readonly TraceLine[]): TraceEvent[] {
  return JSON.parse(JSON.stringify(lines).replace(/"([abc])"/g, (_, node) => `"n${'abc'.indexOf(node) + 1}"`));
}
