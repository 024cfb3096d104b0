import { appended, entriesOf, entryAt, firstKnown, type Log } from '../log.js';
import type { Draft } from '../specification.js';
import { type Change, each, extend, type RaftAction, type RaftGuard, type Setting } from './extend.js';
import { APPENDS, type NewEntry } from './guards.js';
import type { RaftMessage } from './messages.js';
import { electoratesOf, isVoter } from './quorums.js';
import type { RaftSpecification } from './raft.js';
import { renamedServers } from './renaming.js';
import { committedInTerm, difference, type Entry, range, type Server, sameServers, snapshotIndexOf } from './server.js';
import { configurationInWords, names } from './words.js';

/**
 * A configuration of the cluster. All lists of servers are in ascending order. A server's configuration is derived from
 * its log, so it reverts when the configuration entry is removed.
 */
export interface Configuration {
  /** The servers that vote and whose copies of an entry count. */
  readonly configuration: readonly number[];
  /** With the feature `joint-consensus`: the voters of the new configuration, during the joint phase. */
  readonly next?: readonly number[] | undefined;
  /** With the feature `learners`: servers that get entries, but do not vote yet. */
  readonly learners?: readonly number[] | undefined;
}

export interface ConfigurationVariables extends Configuration {
  /** In a trace: the configuration before the log's first entry, if the server was started with one. */
  readonly startedWith: Configuration | undefined;
}

export interface ChangesBookkeeping {
  /** Number of configuration changes so far. Entering and leaving joint consensus count as one change. */
  readonly changes: number;
}

/** The actions by which a leader appends a configuration. */
export const CHANGES = [
  ...['AddServer', 'RemoveServer', 'EnterJointConsensus', 'LeaveJointConsensus', 'AddLearner', 'PromoteLearner'],
];

export const CHANGE_COMMITTED: RaftGuard = {
  name: 'ChangeCommitted',
  statement: "The leader's latest configuration is committed.",
  holds: (node) => uncommittedChange(node) === 0,
  allows: (node) =>
    `to keep its configuration until the previous change, at index ${uncommittedChange(node)}, is committed; its commit index was ${node.commitIndex}`,
};

/**
 * A leader may change the configuration only after it has committed an entry of its own term.
 *
 * Without this guard, an earlier leader could still win an election under its own uncommitted configuration. Both
 * leaders' changes start from the same configuration, so their majorities need not overlap (Ongaro, "bug in
 * single-server membership changes", raft-dev, 2015-07-10). Leaving joint consensus is exempt, because any leader would
 * append the same configuration.
 */
const COMMITTED_IN_TERM: RaftGuard<NewEntry> = {
  name: 'CommittedInTerm',
  statement: 'The leader has committed an entry of its own term, or the change only ends joint consensus.',
  holds: (node, { entry }) =>
    committedInTerm(node) || (entry.next === undefined && sameServers(node.next, entry.configuration)),
  allows: ({ commitIndex }) =>
    `to keep its configuration until it has committed an entry of its own term; its commit index was ${commitIndex}`,
};

const QUORUMS_OVERLAP: RaftGuard<NewEntry> = {
  name: 'QuorumsOverlap',
  statement: 'Every majority after the change has a server in common with every majority before it.',
  holds: (node, { entry }) => disjointQuorums(node, entry) === undefined,
  allows(node, { entry }) {
    const [one = [], other = []] = disjointQuorums(node, entry) ?? [];
    return `only a change after which every majority has a node in common with every earlier majority. ${names(one)} could still elect one leader, and ${names(other)} another`;
  },
};

interface Labelled {
  readonly label?: string;
}

/**
 * An action by which a leader appends a configuration and uses it at once, committed or not (thesis §4.1).
 *
 * @param offers the configurations that the model tries, outside joint consensus
 */
export function changing(
  setting: Setting,
  offers: (node: Server & Configuration) => readonly (Configuration & Labelled)[],
): Pick<Required<RaftAction<NewEntry & Labelled>>, 'choices' | 'label' | 'guards' | 'effect' | 'note'> {
  const { changes: most = 1 } = setting.bounds;
  return {
    choices: (node, _, { changes = 0 }) =>
      changes < most && node.next === undefined
        ? offers(node as Server & Configuration).map((offer) => entryWith(node, offer))
        : [],
    label: ({ label = '' }) => label,
    guards: [...APPENDS, CHANGE_COMMITTED, COMMITTED_IN_TERM, QUORUMS_OVERLAP],
    effect(node, { entry }) {
      node.log = appended(node.log, [entry]);
      configure(node, setting);
    },
    note: (shared) => ({ ...shared, changes: (shared.changes ?? 0) + 1 }),
  };
}

export function entryWith(
  { log, currentTerm: term }: Server,
  { label, ...configuration }: Configuration & Labelled,
): NewEntry & Labelled {
  return { index: log.length + 1, entry: { term, value: null, ...configuration }, ...(label && { label }) };
}

/**
 * Adds configurations and the given actions to a specification. A server outside its own configuration still votes,
 * follows and campaigns (thesis §4.2.2), but does not count towards a quorum.
 */
export function withConfigurations(
  base: RaftSpecification,
  setting: Setting,
  actions: readonly RaftAction[],
): RaftSpecification {
  if (base.initial.nodes[0]?.configuration !== undefined) return extend(base, { actions });
  const first = firstOf(setting.bounds);
  /**
   * With a defect switched on, recompute the configuration even if the log is unchanged: some defects make it depend on
   * more than the log.
   */
  const always = setting.defect !== undefined;

  const follow: Change = {
    effect(node, _, { before: { log } }) {
      if (node.log === log && !always) return;
      const onlyGrew = difference(log, node.log, log.length) === undefined;
      if (always || !onlyGrew || latestChange(node.log, log.length + 1, node.log.length) > 0) configure(node, setting);
    },
  };
  const recover: Change<Pick<Server, 'startedWith'>> = {
    effect(node, { startedWith }) {
      if (startedWith !== node.startedWith) node.startedWith = startedWith;
      configure(node, setting);
    },
  };
  /** A leader that has committed its own removal becomes a follower. */
  const stepDownIfRemoved: Change = {
    effect(node, _, { self }) {
      if (always) configure(node, setting);
      if (!isVoter(node, self) && uncommittedChange(node) === 0) node.state = 'Follower';
    },
  };

  const extended = extend(base, {
    restarted: () => ({ configuration: first, next: undefined, learners: undefined }),
    shared: { changes: 0 },
    actions,
    changes: {
      ...each(base, ['BecomeLeader', 'AcceptAppendEntriesRequest', 'Compact'], follow),
      ...each(base, ['Restart', 'InstallSnapshot'], recover),
      AdvanceCommitIndex: stepDownIfRemoved,
    },
    renamed: {
      node: (node, to) => ({ ...renamedConfiguration(node, to), log: renamedEntries(node.log, to) }),
      message: renamedMessage,
    },
    words: { node: (node) => ({ configuration: configurationInWords(node) }) },
  });
  // For symmetry reduction, members of the initial configuration are not interchangeable with the other servers.
  return { ...extended, alike: (one, other) => first.includes(one) === first.includes(other) };
}

/** The latest configuration in the log up to this index; undefined if that is the initial one. */
export function configurationAt(log: Log<Entry>, index: number, from = 1): Configuration | undefined {
  const { configuration, next, learners } = entryAt(log, latestChange(log, from, index)) ?? {};
  return configuration && { configuration, next, learners };
}

/** The servers to which a leader replicates: the voters of both lists, and the learners. */
export function membersOf({ configuration = [], next = [], learners = [] }: Partial<Configuration>): number[] {
  return [...new Set([...configuration, ...next, ...learners])];
}

/** The learners that remain after `server` became a voter or left; undefined if there are none. */
export function learnersWithout({ learners = [] }: Server, server: number): readonly number[] | undefined {
  const others = learners.filter((learner) => learner !== server);
  return others.length === 0 ? undefined : others;
}

/** Index of the last entry with a configuration from `from` to `to`; 0 if there is none. */
export function latestChange(log: Log<Entry>, from: number, to: number): number {
  for (let index = Math.min(to, log.length); index >= Math.max(from, firstKnown(log)); index--) {
    if (entryAt(log, index)?.configuration !== undefined) return index;
  }
  return 0;
}

function uncommittedChange({ log, commitIndex }: Server): number {
  return latestChange(log, commitIndex + 1, log.length);
}

/** The servers of the initial configuration. */
function firstOf({ servers, members = Math.max(1, servers - 1) }: Setting['bounds']): readonly number[] {
  return range(0, Math.min(servers, members) - 1);
}

/** Gives the server the configuration that follows from its log. */
function configure(node: Draft<Server>, { bounds, defect }: Setting): void {
  const end = defect === 'uses-committed-configuration' ? node.commitIndex : node.log.length;
  const from = defect === 'snapshot-omits-configuration' ? snapshotIndexOf(node) + 1 : 1;
  const latest = configurationAt(node.log, end, from) ?? node.startedWith;
  node.configuration = latest?.configuration ?? firstOf(bounds);
  node.next = latest?.next;
  node.learners = latest?.learners;
}

/**
 * Looks for two disjoint quorums, one from before the change and one from after it.
 *
 * A joint quorum contains a majority of each voter list. So it is enough that one old list and one new list have
 * majorities that always overlap: then no disjoint quorums exist, and the result is undefined.
 */
function disjointQuorums(node: Server, { configuration = [], next }: Entry): (readonly number[])[] | undefined {
  const after = next === undefined ? [configuration] : [configuration, next];
  const pairs = electoratesOf(node).flatMap((one) =>
    after.map((other) => {
      const first = majorityAvoiding(one, other);
      const second = majorityAvoiding(other, first);
      return second.some((server) => first.includes(server)) ? undefined : [first, second];
    }),
  );
  return pairs.includes(undefined) ? undefined : pairs[0];
}

/** Picks a majority of `voters` that includes as few of the `avoided` servers as possible. */
function majorityAvoiding(voters: readonly number[], avoided: readonly number[]): number[] {
  const rank = (server: number) => Number(avoided.includes(server));
  return voters.toSorted((left, right) => rank(left) - rank(right)).slice(0, Math.floor(voters.length / 2) + 1);
}

function renamedMessage(message: RaftMessage, to: readonly number[]): RaftMessage {
  switch (message.type) {
    case 'AppendEntriesRequest':
      return { ...message, entries: renamedEntries(message.entries, to) };
    case 'InstallSnapshotRequest':
      return { ...message, snapshot: renamedEntries(message.snapshot, to) };
    default:
      return message;
  }
}

function renamedEntries(log: Log<Entry>, to: readonly number[]): readonly Entry[] {
  return entriesOf(log).map((entry) =>
    entry.configuration ? { ...entry, ...renamedConfiguration(entry, to) } : entry,
  );
}

function renamedConfiguration(
  { configuration = [], next, learners }: Partial<Configuration>,
  to: readonly number[],
): Configuration {
  return {
    configuration: renamedServers(configuration, to),
    next: next && renamedServers(next, to),
    learners: learners && renamedServers(learners, to),
  };
}
