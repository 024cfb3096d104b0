import type { Configuration } from '../../core/history/trace.js';
import { hash53 } from '../../core/kernel/hash.js';
import { majority, type NodeId } from '../../core/kernel/ids.js';
import type { MembershipChange } from '../../core/ports/membership.js';
import type { Progress } from './progress.js';

/** One list of voters, of which a majority decides. Joint consensus has two, and both must agree (thesis §4.3). */
export interface Electorate {
  readonly voters: readonly NodeId[];
  readonly majority: number;
  /** Whether the node itself is one of the voters. */
  readonly hasSelf: boolean;
  /** The other voters, as a leader sees them. Empty if the node does not lead. */
  readonly progress: readonly Progress[];
}

export function electoratesOf(
  { voters, next }: Configuration,
  self: NodeId,
  progress: ReadonlyMap<NodeId, Progress>,
): readonly Electorate[] {
  return (next === undefined ? [voters] : [voters, next]).map((list) => ({
    voters: list,
    majority: majority(list.length),
    hasSelf: list.includes(self),
    progress: list.flatMap((id) => progress.get(id) ?? []),
  }));
}

/** Every node that votes in this configuration, once. */
export function votersOf({ voters, next = [] }: Configuration): readonly NodeId[] {
  return next.length === 0 ? voters : [...new Set([...voters, ...next])];
}

/** Every node that gets entries: voters and learners. */
export function membersOf(configuration: Configuration): readonly NodeId[] {
  const { learners = [] } = configuration;
  return learners.length === 0 ? votersOf(configuration) : [...votersOf(configuration), ...learners];
}

/**
 * Whether the configuration already contains the change. During joint consensus a change counts as unfinished, unless
 * it asked to stop there (`staysJoint`).
 */
export function hasMade(configuration: Configuration, { change, node, staysJoint }: MembershipChange): boolean {
  if (configuration.next !== undefined)
    return staysJoint === true && !configuration.next.includes(node) && configuration.held === true;
  switch (change) {
    case 'remove':
      return !membersOf(configuration).includes(node);
    case 'add':
      return membersOf(configuration).includes(node);
    case 'promote':
      return configuration.voters.includes(node);
  }
}

/** The configuration after this change. A new member is a learner at first. */
export function changed({ voters, learners = [] }: Configuration, { change, node }: MembershipChange): Configuration {
  const others = learners.filter((learner) => learner !== node);
  switch (change) {
    case 'remove':
      return configurationOf(
        voters.filter((voter) => voter !== node),
        others,
      );
    case 'add':
      return configurationOf(voters, [...others, node]);
    case 'promote':
      return configurationOf([...voters, node], others);
  }
}

/** The joint configuration for the transition between two sets of voters (thesis §4.3). */
export function joint(
  { voters }: Configuration,
  { voters: next, learners }: Configuration,
  held = false,
): Configuration {
  return { voters, next, ...(learners && { learners }), ...(held && { held }) };
}

/** The configuration that a joint one leads to. */
export function afterJoint({ next = [], learners = [] }: Configuration): Configuration {
  return configurationOf(next, learners);
}

function configurationOf(voters: readonly NodeId[], learners: readonly NodeId[]): Configuration {
  return learners.length === 0 ? { voters } : { voters, learners };
}

export function configurationDigest(configuration: Configuration): number {
  return hash53(JSON.stringify(configuration));
}
