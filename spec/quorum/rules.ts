// The rules that Paxos, Zab, Viewstamped Replication and Raft share. They speak only of facts, and not of messages or logs.
import { type Invariant, nodeName } from '../specification.js';

export interface Entry {
  readonly epoch: number;
  readonly slot: number;
  readonly value: number;
}

/** Something that a node has done. A restart undoes none of it. */
export type Fact =
  /** A node without a disk has restarted. It need not stand by its earlier promises and acceptances. */
  | { readonly is: 'forgot' }
  /** `reports`: what it has told `leader` of its acceptances. Absent if the voter compares the logs instead, as in Raft. */
  | { readonly is: 'promised'; readonly epoch: number; readonly leader: number; readonly reports?: readonly Entry[] }
  /** Another node has handed it the promises that it had collected. */
  | { readonly is: 'appointed'; readonly epoch: number; readonly by: number }
  | { readonly is: 'led'; readonly epoch: number }
  | ({ readonly is: 'proposed' } & Entry)
  | ({ readonly is: 'accepted' } & Entry)
  | ({ readonly is: 'committed' } & Omit<Entry, 'epoch'>);

/** A node of any protocol, with its facts in the order of time. */
export interface History {
  readonly facts: readonly Fact[];
}

/** Which nodes can decide. */
export interface Quorums {
  /** @param some may name a node twice */
  suffice(kind: 'election' | 'commit', epoch: number, some: readonly number[]): boolean;
  /** The node that leads an epoch without an election, because no earlier epoch can have used its slots. */
  appointed?(epoch: number): number | undefined;
}

/** Those since the node has last forgotten its state. */
export function remembered(facts: readonly Fact[]): readonly Fact[] {
  return facts.slice(facts.findLastIndex(({ is }) => is === 'forgot') + 1);
}

/** Adds the facts that are new. */
export function withFacts(known: readonly Fact[], ...facts: readonly Fact[]): readonly Fact[] {
  const texts = remembered(known).map((fact) => JSON.stringify(fact));
  return [...known, ...facts.filter((fact) => !texts.includes(JSON.stringify(fact)))];
}

/** A fact with its node, its position among that node's facts, and how often the node had forgotten its state before. */
type Placed<Kind extends Fact['is']> = Extract<Fact, { readonly is: Kind }> &
  Readonly<Record<'node' | 'at' | 'life', number>>;

function all<Kind extends Fact['is']>(nodes: readonly History[], kind: Kind): Placed<Kind>[] {
  return nodes.flatMap(({ facts }, node) => {
    let life = 0;
    return facts.flatMap((fact, at) => {
      if (fact.is === 'forgot') life++;
      return fact.is === kind ? [{ ...fact, node, at, life } as Placed<Kind>] : [];
    });
  });
}

/** The first pair of which `violation` has something to say. */
function anyPair<One, Other>(
  ones: readonly One[],
  others: readonly Other[],
  violation: (one: One, other: Other) => string | false,
): string | undefined {
  return ones.flatMap((one) => others.map((other) => violation(one, other))).find((text) => text !== false);
}

const nodesOf = (facts: readonly { readonly node: number }[]): number[] => facts.map(({ node }) => node);

/** The entries that a quorum has accepted in one epoch. */
function chosen(nodes: readonly History[], quorums: Quorums): Entry[] {
  const accepted = all(nodes, 'accepted');
  const alike = (entry: Entry) =>
    accepted.filter(({ epoch, slot, value }) => epoch === entry.epoch && slot === entry.slot && value === entry.value);
  return accepted.filter((entry) => quorums.suffice('commit', entry.epoch, nodesOf(alike(entry))));
}

/** Whether a node must stand by `one` when it does `other`. */
const binds = (one: Placed<Fact['is']>, other: Placed<Fact['is']>): boolean =>
  one.node === other.node && one.life === other.life && one.at < other.at;

interface SharedRule {
  readonly name: string;
  readonly statement: string;
  violation(nodes: readonly History[], quorums: Quorums): string | undefined;
}

function rule(name: string, statement: string, violation: SharedRule['violation']): SharedRule {
  return { name, statement, violation };
}

const RULES: readonly SharedRule[] = [
  // To accept an epoch is not to promise it (Paxos Made Simple §2.2, P1a).
  rule('PromiseKept', 'A node accepts nothing below the epoch that it has promised, even after a crash.', (nodes) =>
    anyPair(
      all(nodes, 'promised'),
      all(nodes, 'accepted'),
      (promise, accepted) =>
        binds(promise, accepted) &&
        accepted.epoch < promise.epoch &&
        `${nodeName(accepted.node)} accepted slot ${accepted.slot} in epoch ${accepted.epoch} after it had promised epoch ${promise.epoch}`,
    ),
  ),
  // A node may tell of a commit in place of its acceptance.
  rule('PromiseComplete', 'A promise reports at least what its sender has accepted.', (nodes) =>
    anyPair(
      all(nodes, 'accepted'),
      all(nodes, 'promised'),
      (accepted, promise) =>
        binds(accepted, promise) &&
        promise.reports?.some(({ slot, epoch }) => slot === accepted.slot && epoch >= accepted.epoch) === false &&
        !all(nodes, 'committed').some((commit) => commit.slot === accepted.slot && binds(commit, promise)) &&
        `${nodeName(promise.node)} promised epoch ${promise.epoch} without reporting slot ${accepted.slot} of epoch ${accepted.epoch}`,
    ),
  ),
  rule('ElectionQuorum', 'A node leads only with the promises of a quorum.', (nodes, quorums) => {
    const backers = (led: Placed<'led'>) => {
      const { by = led.node } =
        all(nodes, 'appointed').find(({ epoch, node }) => epoch === led.epoch && node === led.node) ?? {};
      return nodesOf(all(nodes, 'promised').filter(({ epoch, leader }) => epoch === led.epoch && leader === by));
    };
    const led = all(nodes, 'led').find(
      (each) =>
        quorums.appointed?.(each.epoch) !== each.node && !quorums.suffice('election', each.epoch, backers(each)),
    );
    return led && `${nodeName(led.node)} led epoch ${led.epoch} without the promises of a quorum`;
  }),
  rule('OneLeader', 'Each epoch has at most one leader.', (nodes) =>
    anyPair(
      all(nodes, 'led'),
      all(nodes, 'led'),
      (one, other) =>
        one.epoch === other.epoch &&
        one.node < other.node &&
        `${nodeName(one.node)} and ${nodeName(other.node)} both led epoch ${one.epoch}`,
    ),
  ),
  rule('OneValue', 'Each epoch proposes at most one value for each slot.', (nodes) =>
    anyPair(
      all(nodes, 'proposed'),
      all(nodes, 'proposed'),
      (one, other) =>
        one.epoch === other.epoch &&
        one.slot === other.slot &&
        one.value !== other.value &&
        `epoch ${one.epoch} proposed two values for slot ${one.slot}`,
    ),
  ),
  rule('CommitQuorum', 'A value is committed only once a quorum has accepted it in one epoch.', (nodes, quorums) => {
    const entries = chosen(nodes, quorums);
    const commit = all(nodes, 'committed').find(
      (each) => !entries.some(({ slot, value }) => slot === each.slot && value === each.value),
    );
    return (
      commit &&
      `${nodeName(commit.node)} committed a value in slot ${commit.slot} that no quorum had accepted in one epoch`
    );
  }),
  rule('ChosenKept', 'No later epoch proposes anything else for a chosen slot.', (nodes, quorums) =>
    anyPair(
      chosen(nodes, quorums),
      all(nodes, 'proposed'),
      (entry, later) =>
        entry.epoch < later.epoch &&
        entry.slot === later.slot &&
        entry.value !== later.value &&
        `epoch ${later.epoch} proposed another value for slot ${entry.slot} than the one chosen in epoch ${entry.epoch}`,
    ),
  ),
  rule('Agreement', 'All commits of one slot have the same value.', (nodes) =>
    anyPair(
      all(nodes, 'committed'),
      all(nodes, 'committed'),
      (one, other) =>
        one.slot === other.slot &&
        one.value !== other.value &&
        `${nodeName(one.node)} and ${nodeName(other.node)} committed different values in slot ${one.slot}`,
    ),
  ),
];

/** @param quorums default: majorities of all nodes */
export function quorumInvariants(quorums?: Quorums): Invariant<History, unknown>[] {
  return RULES.map(({ violation, ...named }) => ({
    ...named,
    section: '',
    violation: ({ nodes }) =>
      violation(nodes, quorums ?? { suffice: (_kind, _epoch, some) => 2 * new Set(some).size > nodes.length }),
  }));
}
