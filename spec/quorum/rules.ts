// The rules that Paxos, Zab, Viewstamped Replication and Raft share. They speak only of facts, and not of messages or logs.
import { type Invariant, nodeName } from '../specification.js';

export interface Entry {
  readonly epoch: number;
  readonly slot: number;
  readonly value: number;
}

/** Something that a node has done. A restart undoes none of it. */
export type Fact =
  /** `reports`: what it has told `leader` of its acceptances. Absent if the voter compares the logs instead, as in Raft. */
  | { readonly is: 'promised'; readonly epoch: number; readonly leader: number; readonly reports?: readonly Entry[] }
  | { readonly is: 'led'; readonly epoch: number }
  | ({ readonly is: 'proposed' } & Entry)
  | ({ readonly is: 'accepted' } & Entry)
  | ({ readonly is: 'committed' } & Omit<Entry, 'epoch'>);

/** A node of any protocol, with its facts in the order of time. */
export interface History {
  readonly facts: readonly Fact[];
}

/** Adds the facts that are new. */
export function withFacts(known: readonly Fact[], ...facts: readonly Fact[]): readonly Fact[] {
  const texts = known.map((fact) => JSON.stringify(fact));
  return [...known, ...facts.filter((fact) => !texts.includes(JSON.stringify(fact)))];
}

/** A fact with its node, and its position among that node's facts. */
type Placed<Kind extends Fact['is']> = Extract<Fact, { readonly is: Kind }> & {
  readonly node: number;
  readonly at: number;
};

function all<Kind extends Fact['is']>(nodes: readonly History[], kind: Kind): Placed<Kind>[] {
  return nodes.flatMap(({ facts }, node) =>
    facts.flatMap((fact, at) => (fact.is === kind ? [{ ...fact, node, at } as Placed<Kind>] : [])),
  );
}

/** The first pair of which `violation` has something to say. */
function anyPair<One, Other>(
  ones: readonly One[],
  others: readonly Other[],
  violation: (one: One, other: Other) => string | false,
): string | undefined {
  return ones.flatMap((one) => others.map((other) => violation(one, other))).find((text) => text !== false);
}

function isQuorum(nodes: readonly History[], facts: readonly { readonly node: number }[]): boolean {
  return 2 * new Set(facts.map(({ node }) => node)).size > nodes.length;
}

/** The entries that a quorum has accepted in one epoch. */
function chosen(nodes: readonly History[]): Entry[] {
  const accepted = all(nodes, 'accepted');
  const alike = (entry: Entry) =>
    accepted.filter(({ epoch, slot, value }) => epoch === entry.epoch && slot === entry.slot && value === entry.value);
  return accepted.filter((entry) => isQuorum(nodes, alike(entry)));
}

const isEarlier = (one: Placed<Fact['is']>, other: Placed<Fact['is']>): boolean =>
  one.node === other.node && one.at < other.at;

function rule(
  name: string,
  statement: string,
  violation: (nodes: readonly History[]) => string | undefined,
): Invariant<History, unknown> {
  return { name, section: '', statement, violation: ({ nodes }) => violation(nodes) };
}

export const QUORUM_INVARIANTS: readonly Invariant<History, unknown>[] = [
  rule('PromiseKept', 'A node accepts nothing below the epoch that it has promised, even after a crash.', (nodes) =>
    anyPair(
      [...all(nodes, 'promised'), ...all(nodes, 'accepted')],
      all(nodes, 'accepted'),
      (promise, accepted) =>
        isEarlier(promise, accepted) &&
        accepted.epoch < promise.epoch &&
        (promise.is === 'promised' || promise.slot === accepted.slot) &&
        `${nodeName(accepted.node)} accepted slot ${accepted.slot} in epoch ${accepted.epoch} after it had ${promise.is} in epoch ${promise.epoch}`,
    ),
  ),
  rule('PromiseComplete', 'A promise reports at least what its sender has accepted.', (nodes) =>
    anyPair(
      all(nodes, 'accepted'),
      all(nodes, 'promised'),
      (accepted, promise) =>
        isEarlier(accepted, promise) &&
        promise.reports?.some(({ slot, epoch }) => slot === accepted.slot && epoch >= accepted.epoch) === false &&
        `${nodeName(promise.node)} promised epoch ${promise.epoch} without reporting slot ${accepted.slot} of epoch ${accepted.epoch}`,
    ),
  ),
  rule('ElectionQuorum', 'A node leads only with the promises of a quorum.', (nodes) => {
    const backers = (led: Placed<'led'>) =>
      all(nodes, 'promised').filter(({ epoch, leader }) => epoch === led.epoch && leader === led.node);
    const led = all(nodes, 'led').find((each) => !isQuorum(nodes, backers(each)));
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
  rule('CommitQuorum', 'A value is committed only once a quorum has accepted it in one epoch.', (nodes) => {
    const entries = chosen(nodes);
    const commit = all(nodes, 'committed').find(
      (each) => !entries.some(({ slot, value }) => slot === each.slot && value === each.value),
    );
    return (
      commit &&
      `${nodeName(commit.node)} committed a value in slot ${commit.slot} that no quorum had accepted in one epoch`
    );
  }),
  rule('ChosenKept', 'No later epoch proposes anything else for a chosen slot.', (nodes) =>
    anyPair(
      chosen(nodes),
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
