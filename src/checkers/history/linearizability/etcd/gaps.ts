import { appendTo } from '../../../../core/kernel/maps.js';
import type { DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';
import type { EtcdCondition } from '../../../models/etcd-requests.js';
import { Contradiction, type EtcdOperation } from './contradiction.js';
import { changeText, type KeyChange, type RevisionFacts, witnessSawPhrase } from './facts.js';
import type { RequestsByLease } from './leases.js';
import type { RevisionOrder } from './revision-order.js';
import { deletionOf, type Write, writesOf } from './writes.js';

/**
 * Interchangeable requests: their observable effects are the same. They are sorted by call and fill gaps in that order.
 */
export interface EquivalentRequests {
  readonly members: EtcdOperation[];
  /** The gaps filled so far: `members[i]` fills `used[i]`. */
  readonly used: RevisionGap[];
}

/** A write of a {@link GapCandidate}, with its preconditions on the key. */
export interface HiddenWrite extends Write {
  /** Whether the key must exist before. */
  readonly exists?: true;
  /** The transaction's condition on this key. */
  readonly condition?: EtcdCondition;
  /**
   * Whether the request may leave the key unchanged: a revoke deletes a key only if the key is attached to the lease.
   */
  readonly optional?: boolean;
}

/**
 * A candidate for the write that created a gap's revision: a pool of requests and, for transactions, the branch taken.
 */
export interface GapCandidate {
  readonly pool: EquivalentRequests;
  readonly failure: boolean;
  /** The conditions that must hold for this branch to be taken. */
  readonly conditions: readonly EtcdCondition[];
  readonly writes: readonly HiddenWrite[];
}

/** A revision that no acknowledged write is known to have created. */
export interface RevisionGap {
  readonly index: number;
  readonly revision: number;
  /** The request that created this revision must have been called by this time. */
  readonly deadline: number;
  /** The changes that are known to have happened at this revision. */
  readonly changes: readonly KeyChange[];
  fillers: readonly GapCandidate[];
}

/** Everything that is known about a history. */
export interface HistoryKnowledge {
  readonly order: RevisionOrder;
  readonly facts: RevisionFacts;
  readonly leases: RequestsByLease;
  readonly pulse: DeadlineCheck;
}

/**
 * Finds the gaps, and for each gap the fillers that contradict no known fact.
 *
 * @throws Contradiction if a gap has no such filler
 */
export function gapsOf(known: HistoryKnowledge): RevisionGap[] {
  const { order, facts, pulse } = known;
  const timedOut = fillersOf(order.timedOut, known);
  const byKey = new Map<string, GapCandidate[]>();
  for (const filler of timedOut) {
    for (const { key } of filler.writes) appendTo(byKey, key, filler);
  }
  let last = order.revisions.at(-1)?.revision ?? 1;
  for (const revision of facts.byRevision.keys()) last = Math.max(last, revision);
  const gaps: RevisionGap[] = [];
  let unanswered = 0;
  for (let revision = 2; revision <= last; revision++) {
    const { maker, unclear = [] } = order.at(revision) ?? {};
    if (maker !== undefined) continue;
    pulse();
    const changes = facts.byRevision.get(revision) ?? [];
    const deadline = order.reachedBy(revision)?.return ?? Number.POSITIVE_INFINITY;
    const gap: RevisionGap = { index: gaps.length, revision, deadline, changes, fillers: [] };
    const own = unclear.flatMap((each) => fillersOf([each], known));
    const others = changes[0] === undefined ? timedOut : (byKey.get(changes[0].key) ?? []);
    gap.fillers = [...own, ...others].filter((filler) => fits(filler, gap, known));
    if (gap.fillers.length === 0) throw unfilledGapContradiction(gap, known);
    gaps.push(gap);
    // Stop once there are more gaps than timed-out writes. The matching is then bound to fail, and billions of gaps may
    // follow.
    if (unclear.length === 0 && ++unanswered > order.timedOut.length) break;
  }
  return gaps;
}

/** Builds the contradiction for a gap that no request can fill. */
export function unfilledGapContradiction(
  { revision, changes }: RevisionGap,
  { order }: HistoryKnowledge,
): Contradiction {
  const [change] = changes;
  const hint = 'If the operations of a client are missing, add its operations.json.';
  const reached = order.reachedBy(revision);
  if (change !== undefined) {
    const { key, put, value, by } = change;
    const title = `${witnessSawPhrase(value?.by ?? by)} ${changeText(key, put, value?.is)} at revision ${revision}, but no request could have made that change at that time`;
    const sources = order.timedOut.filter(
      ({ input }) =>
        input.f === 'txn' && writesOf(input.then).some((write) => write.key === key && write.value === value?.is),
    );
    return new Contradiction(title, [...sources.slice(0, 2), value?.by ?? by, sources[0] && reached], { key, hint });
  }
  return new Contradiction(
    `the store reached revision ${revision}, but no request could have created it`,
    [order.at(revision - 1)?.maker, reached],
    {
      hint: `No acknowledged write has that revision, and no remaining write with an unknown outcome is consistent with the reads. ${hint}`,
    },
  );
}

function fillersOf(operations: readonly EtcdOperation[], { facts, leases }: HistoryKnowledge): GapCandidate[] {
  const pools = new Map<string, EquivalentRequests>();
  const fillers: GapCandidate[] = [];
  // Ignore values that no client saw, so that requests which differ only in such values share a pool.
  const visible = (write: Write) =>
    facts.of(write.key).changes.some((change) => !change.write && change.value?.is === write.value)
      ? write
      : { ...write, value: null };
  for (const operation of operations) {
    const { input } = operation;
    const branches = input.f === 'txn' ? [writesOf(input.then), writesOf(input.otherwise)] : [];
    const name = JSON.stringify(
      input.f === 'txn' ? [input.conditions, branches.map((writes) => writes.map(visible))] : input,
    );
    if (pools.get(name)?.members.push(operation)) continue;
    const pool = { members: [operation], used: [] };
    pools.set(name, pool);
    if (input.f === 'lease-revoke') {
      const writes = [...leases.of(input.lease).keys].map((key) => ({
        ...deletionOf(key),
        lease: input.lease,
        optional: true,
      }));
      fillers.push({ pool, failure: false, conditions: [], writes });
    }
    if (input.f !== 'txn') continue;
    const [then = [], otherwise = []] = branches;
    fillers.push({ pool, failure: false, conditions: input.conditions, writes: demanding(then, input.conditions) });
    if (input.conditions.length > 0) {
      fillers.push({ pool, failure: true, conditions: [], writes: demanding(otherwise, []) });
    }
  }
  return fillers.filter(({ writes }) => writes.length > 0);
}

function demanding(writes: readonly Write[], conditions: readonly EtcdCondition[]): HiddenWrite[] {
  return writes.map((write) => {
    const condition = conditions.find(({ key }) => key === write.key);
    // If the only write is a delete, require that the key exists. Otherwise the request would not create a revision.
    return { ...write, ...(condition && { condition }), ...(writes.length === 1 && !write.always && { exists: true }) };
  });
}

function fits(
  { pool, conditions, writes }: GapCandidate,
  { revision, deadline, changes }: RevisionGap,
  { facts, order, leases }: HistoryKnowledge,
): boolean {
  if ((pool.members[0] as EtcdOperation).call > deadline) return false;
  for (const { key, put, value } of changes) {
    const write = writes.find((each) => each.key === key);
    if (write === undefined || write.puts > 0 !== put || (value !== undefined && value.is !== write.value))
      return false;
  }
  for (const { key, revision: expected, version } of conditions) {
    if (version !== 0 || expected === 0) continue;
    const last = facts.lastChange(key, revision - 1);
    if (expected >= revision || expected < (last?.revision ?? 0)) return false;
    if (expected === last?.revision ? !last.put : order.at(expected)?.maker !== undefined) return false;
  }
  let changing = changes.length > 0;
  for (const { key, always, optional, lease } of writes) {
    if (changes.some((change) => change.key === key)) continue;
    if (facts.isKnown(key, revision, revision)) {
      if (always) return false;
    } else if (!optional) changing = true;
    else {
      changing ||= facts.lastChange(key, revision - 1)?.write?.lease === lease || leases.of(lease).hidden.has(key);
    }
  }
  return changing;
}
