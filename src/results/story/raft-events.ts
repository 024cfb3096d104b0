import type { Configuration, TraceEvent } from '../../core/history/trace.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { describeNumbers, listNodes, type StoryEvent, splitIntoStretches } from './story-event.js';

/** How far one entry was replicated under one leader. */
interface Spread {
  readonly timeUs: Micros;
  readonly index: number;
  readonly term: number;
  readonly configuration?: Configuration | undefined;
  /** The node that had it first. A faulty follower may put an entry where its leader has none. */
  readonly origin: NodeId;
  readonly reached: Set<NodeId>;
  /** The nodes that had an entry of another term at this index, each with that term. */
  readonly replaced: Map<NodeId, number>;
}

interface Leadership {
  readonly leader: NodeId;
  readonly term: number;
  readonly entries: Map<number, Spread>;
  /** The leader's commit index at its election, and its last one. */
  readonly committedBefore: number;
  committed: number;
}

/**
 * The story events for elections, and for how far each leader's entries got. Consecutive entries that got equally far
 * share a sentence, unless one of `breaksUs` lies between them.
 */
export function raftEvents(trace: readonly TraceEvent[], breaksUs: readonly Micros[] = []): StoryEvent[] {
  const events: StoryEvent[] = [];
  const leaderships: Leadership[] = [];
  /** The term of each entry, by node and index. */
  const logs = new Map<NodeId, number[]>();
  const commits = new Map<NodeId, number>();
  /** Candidates that may still win when the story ends. */
  const campaigns = new Map<NodeId, StoryEvent>();
  const leadership = (node: NodeId, term: number) =>
    leaderships.find((each) => each.term === term && each.leader === node) ??
    leaderships.find((each) => each.term === term);

  for (const event of trace) {
    const { node, timeUs } = event;
    if (!isTellable(event)) continue;
    switch (event.name) {
      case 'InitState':
        logs.set(node, termsAfter(event.snapshotIndex, event.log));
        break;
      case 'BecomeCandidate':
        campaigns.set(node, { timeUs, text: `${node} asks for votes in term ${event.term}` });
        break;
      case 'BecomeLeader': {
        const { term } = event;
        const voters = new Set(event.voters?.filter((voter) => voter !== node));
        const votes =
          voters.size === 0 ? 'its own vote' : `the vote${voters.size > 1 ? 's' : ''} of ${listNodes(voters)}`;
        events.push({ timeUs, text: `${node} becomes leader of term ${term}${event.voters ? ` with ${votes}` : ''}` });
        const committed = commits.get(node) ?? 0;
        leaderships.push({ leader: node, term, entries: new Map(), committedBefore: committed, committed });
        campaigns.clear();
        break;
      }
      case 'Append':
        append(event, logs.get(node) ?? [], leadership(node, event.term));
        break;
      case 'AdvanceCommit': {
        commits.set(node, event.commitIndex);
        const own = leadership(node, event.term);
        if (own?.leader === node) own.committed = event.commitIndex;
        break;
      }
      case 'InstallSnapshot':
        logs.set(node, termsAfter(event.index, event.log));
        events.push({ timeUs, text: `${node} installs a snapshot of the entries up to ${event.index}` });
        break;
      default:
        break;
    }
  }
  return [...events, ...campaigns.values(), ...leaderships.flatMap((each) => entryEvents(each, breaksUs))];
}

/**
 * Says that a node served a read from a state that lacked a committed entry. The trace does not say whose read a step
 * serves, so all that the node served meanwhile must have one index.
 */
export function describeLag(
  trace: readonly TraceEvent[],
  node: NodeId | undefined,
  { invokeUs, answerUs }: { readonly invokeUs: Micros; readonly answerUs: Micros },
): string | undefined {
  const [served, ...others] = trace.flatMap((step) =>
    step.name === 'ServeRead' && step.node === node && invokeUs <= step.timeUs && step.timeUs <= answerUs ? [step] : [],
  );
  if (!served || others.some(({ index }) => index !== served.index)) return undefined;
  const commits = trace.flatMap((step) => (step.name === 'AdvanceCommit' && step.timeUs < invokeUs ? [step] : []));
  const ahead = commits.toSorted((left, right) => right.commitIndex - left.commitIndex)[0];
  if (!ahead || !(ahead.commitIndex > served.index)) return undefined;
  return `${node} read its state at index ${served.index}, but ${ahead.node} had committed index ${ahead.commitIndex} at ${showTime(ahead.timeUs)}.`;
}

/** The fields that a step needs in order to appear in a story. A user's Raft need not record them. */
const NEEDED: Readonly<Record<string, readonly string[]>> = {
  InitState: ['snapshotIndex', 'log'],
  BecomeCandidate: ['term'],
  BecomeLeader: ['term'],
  Append: ['term', 'from', 'entries'],
  AdvanceCommit: ['term', 'commitIndex'],
  InstallSnapshot: ['index', 'log'],
};

function isTellable(event: TraceEvent): boolean {
  if (!NEEDED[event.name]?.every((field) => event[field as keyof TraceEvent] !== undefined)) return false;
  return (
    event.name !== 'Append' ||
    (Number.isInteger(event.from) && event.from > 0 && event.entries.every(({ term }) => term !== undefined))
  );
}

function termsAfter(snapshotIndex: number, entries: readonly { readonly term: number }[]): number[] {
  return new Array<number>(snapshotIndex + 1).concat(entries.map(({ term }) => term));
}

function append(event: Extract<TraceEvent, { name: 'Append' }>, log: number[], under: Leadership | undefined): void {
  const { node, timeUs, from, entries } = event;
  for (const [offset, { term, configuration }] of entries.entries()) {
    const index = from + offset;
    const before = log[index];
    log[index] = term;
    if (under === undefined || before === term) continue;
    const fresh: Spread = { timeUs, index, term, origin: node, configuration, reached: new Set(), replaced: new Map() };
    const spread = getOrAdd(under.entries, index, () => fresh);
    if (node !== under.leader) spread.reached.add(node);
    if (before !== undefined) spread.replaced.set(node, before);
  }
  log.length = from + entries.length;
}

function entryEvents(
  { leader, term, entries, committedBefore, committed }: Leadership,
  breaksUs: readonly Micros[],
): StoryEvent[] {
  const isCommitted = ({ index }: Spread) => index > committedBefore && index <= committed;
  const fate = (entry: Spread) =>
    JSON.stringify([
      entry.term,
      entry.term === term && entry.origin,
      listNodes(entry.reached),
      [...entry.replaced].sort(),
      isCommitted(entry),
      entry.configuration,
    ]);
  const inOrder = [...entries.values()].sort((left, right) => left.index - right.index);
  const alike = splitIntoStretches(
    inOrder,
    (before, entry) =>
      entry.index === before.index + 1 &&
      fate(before) === fate(entry) &&
      !breaksUs.some((timeUs) => before.timeUs < timeUs && timeUs <= entry.timeUs),
  );
  return alike.map(({ first, last }) => {
    const { timeUs, reached, replaced, configuration } = first;
    const [them, reach] = first === last ? ['it', 'reaches'] : ['them', 'reach'];
    const which =
      describeNumbers('entry', 'entries', first.index, last.index) + (configuration ? membersIn(configuration) : '');
    const spreads =
      first.term !== term
        ? `${leader} copies ${which} of term ${first.term} to ${listNodes(reached)}`
        : first.origin === leader
          ? `${leader} appends ${which}, which ${reach} ${listNodes(reached) || 'no other node'}`
          : `${first.origin} stores ${which} of term ${term}`;
    const terms = enumerated([...new Set(replaced.values())].map(String));
    const replaces = replaced.size > 0 ? `, replacing what ${listNodes(replaced.keys())} had from term ${terms}` : '';
    return {
      timeUs,
      text: `${spreads}${replaces}${isCommitted(first) ? `, and ${spreads.startsWith(`${leader} `) ? '' : `${leader} `}commits ${them}` : ''}`,
    };
  });
}

function membersIn({ voters, next, learners = [] }: Configuration): string {
  const more = `${next ? `; next voters: ${listNodes(next)}` : ''}${learners.length > 0 ? `; learners: ${listNodes(learners)}` : ''}`;
  return ` (voters: ${listNodes(voters)}${more})`;
}
