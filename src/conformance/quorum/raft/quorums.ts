import type { PossibleVoters } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Allowance, RaftContext } from './context.js';
import type { LeaderLog } from './leader-logs.js';
import type { WatchedNode } from './watched-node.js';

/** The fewest copies that are no violation. If a majority elects, half of an even number suffices (Howard et al., 2016). */
export function leastCommitQuorum(context: RaftContext, voters: number): number {
  const { quorums, namesProperties } = context.settings;
  return quorums || !namesProperties ? context.quorumOf('commit', voters) : Math.ceil(voters / 2);
}

export function noteVoters(context: RaftContext, node: WatchedNode, voters: readonly NodeId[]): void {
  const { quorums, settings } = context;
  node.tellsVoters(voters.length > 0);
  if (voters.length === 0) return;
  for (const kind of ['election', 'commit'] as const)
    quorums[kind] = Math.min(quorums[kind], context.quorumOf(kind, voters.length));
  if (voters.length < (context.defaultVoters[1]?.size ?? settings.nodes.length))
    context.defaultVoters = [{ voters: settings.nodes }, { voters: settings.nodes, size: voters.length }];
  for (const each of context.nodes.values()) each.mayBeNoVoter ||= !voters.includes(each.id);
}

/** The nodes that count in a configuration, and its size. */
interface Count {
  readonly copies: number;
  readonly voters: number;
}

/**
 * What a commit rests on: `certain` if the current voters have surely acknowledged it, or else the allowance that makes it
 * legal. Otherwise the most favourable count is too low: by a little with `half`, or in every variant of Raft.
 */
export type Support = { readonly is: 'certain' | Allowance } | ({ readonly is: 'half' | 'lacking' } & Count);

export function supportOf(context: RaftContext, leader: LeaderLog, index: number): Support {
  const holders = (indexes: ReadonlyMap<NodeId, number>) => (node: NodeId) =>
    node === leader.leader || (indexes.get(node) ?? 0) >= index;
  const [surelyHas, mayHave] = [holders(leader.confirmed), holders(leader.acknowledged)];
  const all = context.nodes.get(leader.leader)?.possibleVoters ?? context.defaultVoters;
  const isQuorum = ({ copies, voters }: Count): boolean => copies >= context.quorumOf('commit', voters);
  const [current = { voters: [] }] = all;
  if (isQuorum(count(current, surelyHas, false))) return { is: 'certain' };
  if (isQuorum(count(current, mayHave, false))) return { is: 'acknowledgements' };
  const counts = all.map((each) => count(each, mayHave, true));
  if (counts.some(isQuorum)) return { is: 'voters' };
  const half = counts.findIndex(({ copies, voters }) => copies >= leastCommitQuorum(context, voters));
  const best = counts[Math.max(0, half)] as Count;
  // If a node without a vote completes the majority, the leader has counted it, unless it is known to do with half.
  const hasLearner = [...context.nodes.keys()].filter(mayHave).length > best.copies;
  return { is: half < 0 || (hasLearner && !context.commitsByHalf) ? 'lacking' : 'half', ...best };
}

/** @param isLenient whether just those unsure nodes vote that have the entry. Otherwise just the other ones do. */
function count(
  { voters, unsure = [], size }: PossibleVoters,
  has: (node: NodeId) => boolean,
  isLenient: boolean,
): Count {
  const counted = [...voters, ...unsure.filter((node) => has(node) === isLenient)];
  return { copies: counted.filter(has).length, voters: size ?? Math.max(1, counted.length) };
}
