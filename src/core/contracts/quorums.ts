import { majority } from '../kernel/ids.js';
import type { PeerMessages, QuorumSize } from './peer-messages.js';
import type { System } from './system.js';
import { byzantinePromiseOf } from './tolerance.js';

/** How many voters elect a leader, and how many commit an entry. Both count the leader. */
export interface QuorumSizes {
  readonly election: number;
  readonly commit: number;
}

export type GivenQuorums = 'majority' | { readonly [Kind in keyof QuorumSizes]?: QuorumSize | undefined } | undefined;

/** The quorums of one cluster. */
export interface Quorums extends QuorumSizes {
  /** How many of the nodes vote. */
  readonly voters: number;
  /** So many nodes can elect a leader and serve clients without the others, whichever nodes they are. */
  readonly serving: number;
  /** Whether the adapter has stated a size. Otherwise, Assay only assumes majorities. */
  readonly isDeclared: boolean;
  /** The sizes that suffice for another number of voters, as after a change of members. */
  among(voters: number): QuorumSizes;
  /** Like `serving`, for fewer members, as far as `peerMessages` tells. */
  servingAmong(members: number): number;
}

/** The adapter's `peerMessages`, also in a run that does not read them. */
export function declaredMessages(
  system: Pick<System, 'peerMessages' | 'unreadMessages'>,
  options: Record<string, unknown>,
): PeerMessages | undefined {
  return system.peerMessages?.(options) ?? system.unreadMessages?.(options);
}

/**
 * The quorums of a cluster of `nodes`, from all that its adapter declares: `quorums` and `voters` in `peerMessages`, and
 * the `quorum` of `byzantine` and of `steadiness`. Default: majorities.
 */
export function declaredQuorums(system: System, options: Record<string, unknown>, nodes: number): Quorums {
  const messages = declaredMessages(system, options);
  const mapped = (messages?.mapping ?? {}) as Pick<PeerMessages, 'quorums' | 'voters'>;
  const given = messages?.quorums ?? mapped.quorums;
  const voters = Math.min(nodes, messages?.voters ?? mapped.voters ?? nodes);
  const byzantine = byzantinePromiseOf(system, options, nodes)?.quorum;
  const among = (count: number): QuorumSizes => {
    if (byzantine && count === nodes && typeof given !== 'object') return { election: byzantine, commit: byzantine };
    const { election, commit } = quorumSizes(given, count);
    return { election: wholeNodes(election, count), commit: wholeNodes(commit, count) };
  };
  const servingAmong = (members: number): number => {
    // The nodes that remain may include all that have no vote.
    const voting = Math.max(1, members - (nodes - voters));
    const { election, commit } = among(voting);
    return members - voting + Math.max(election, commit);
  };
  const ofMessages = given || voters < nodes ? servingAmong(nodes) : undefined;
  const stated = [ofMessages, byzantine, steadyQuorum(system, options, nodes)].filter((size) => size !== undefined);
  const isDeclared = stated.length > 0;
  const serving = isDeclared ? Math.max(...stated) : majority(nodes);
  return { ...among(voters), voters, serving, isDeclared, among, servingAmong };
}

/**
 * What `quorums` says for a number of voters, unchecked. A size that it omits is the smallest that meets the other, and
 * at least a majority.
 *
 * @param mostOfNumber limits a size that is given as a number
 */
export function quorumSizes(given: GivenQuorums, voters: number, mostOfNumber = Infinity): QuorumSizes {
  const declared = typeof given === 'object' ? given : {};
  const [election, commit] = [declared.election, declared.commit].map((size) =>
    typeof size === 'function' ? size(voters) : size && Math.min(size, mostOfNumber),
  );
  const rest = (other = voters): number => Math.max(majority(voters), voters - other + 1);
  return { election: election ?? rest(commit), commit: commit ?? rest(election) };
}

/** Rounds a size up to a number of nodes from 1 to `voters`. */
export function wholeNodes(size: number, voters: number): number {
  return Math.max(1, Math.min(voters, Math.ceil(size) || 1));
}

/** An option may switch off `steadiness`, but its quorum stays that of the default options. */
function steadyQuorum(system: System, options: Record<string, unknown>, nodes: number): number | undefined {
  if (!system.steadiness) return undefined;
  const written = system.steadiness(options, nodes);
  if (written) return written.quorum;
  const defaults = system.options.safeParse({}).data;
  return defaults && system.steadiness(defaults, nodes)?.quorum;
}
