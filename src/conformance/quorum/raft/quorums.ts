import type { Allowance } from '../../../core/contracts/trace-specification.js';
import type { PossibleVoters, TraceHeader } from '../../../core/history/raft/schema.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import type { LeaderLog } from './leader-logs.js';
import type { NetworkContext } from './context.js';

/** How many of this many voters elect a leader, or commit an entry. */
export function quorumOf(network: TraceHeader['network'], kind: 'election' | 'commit', voters: number): number {
  return network?.quorums?.[kind][voters - 1] ?? majority(voters);
}

/** The fewest copies that are no violation. If a majority elects, half of an even number suffices (Howard et al., 2016). */
export function leastCommitQuorum(network: TraceHeader['network'], voters: number): number {
  return network?.quorums || !network?.namesProperties ? quorumOf(network, 'commit', voters) : Math.ceil(voters / 2);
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

export function supportOf(context: NetworkContext, leader: LeaderLog, index: number): Support {
  const { network } = context.observations;
  const holders = (indexes: ReadonlyMap<NodeId, number>) => (node: NodeId) =>
    node === leader.leader || (indexes.get(node) ?? 0) >= index;
  const [surelyHas, mayHave] = [holders(leader.confirmed), holders(leader.acknowledged)];
  const all = context.nodes.get(leader.leader)?.possibleVoters ?? context.defaultVoters;
  const isQuorum = ({ copies, voters }: Count): boolean => copies >= quorumOf(network, 'commit', voters);
  const [current = { voters: [] }] = all;
  if (isQuorum(count(current, surelyHas, false))) return { is: 'certain' };
  if (isQuorum(count(current, mayHave, false))) return { is: 'acknowledgements' };
  const counts = all.map((each) => count(each, mayHave, true));
  if (counts.some(isQuorum)) return { is: 'voters' };
  const half = counts.findIndex(({ copies, voters }) => copies >= leastCommitQuorum(network, voters));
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
