import type { QuorumSizes } from '../../../core/contracts/quorums.js';
import type { RaftStep, Verb } from '../../../core/contracts/raft-steps.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import type { NodeView, WireEvent } from '../../context/trackers/cluster-view.js';
import type { StepOperations } from './operations.js';
import type { Processes } from './processes.js';
import { type Opening, type Stage, Stall } from './stage.js';

/** What the steps of one attempt act through. */
export interface Actor {
  readonly stage: Stage;
  readonly processes: Processes;
  readonly operations: StepOperations;
  /** For each leader with a write: the indexes that its log must and may reach. A leader sends nothing to a peer that is silent. */
  readonly expected: Map<NodeId, { readonly term: number; readonly index: number; readonly atMost: number }>;
  /** Set once a held message has been released, such as a pre-vote: what its receiver was just before. */
  releasedTo?: Pick<NodeView, 'term' | 'role'>;
  /** Why two candidates never have one term, if the adapter says so. */
  readonly whyNoRivals: string | undefined;
  /** The last index that all logs had at the start. */
  readonly commonIndex: number;
  /** The last index of which a client has been told that it is committed. */
  committedIndex: number;
  /** Where a leader's log should have the latest update, and the latest change of members. */
  writtenIndex?: number;
  changeIndex?: number;
  /** How long a follower has taken to give up on its leader. */
  timeoutUs?: Micros;
  /** Resolves when the adapter has its answer to the latest try at a transfer. */
  transferred?: Promise<unknown>;
  /** Set by a step in which the second of its nodes has taken the part of the first. They then exchange their roles. */
  isExchanged?: boolean;
  decision: Decision;
  /** Lets all messages pass, and heals all faults but the crash of one node. @throws Stall unless the others get in step */
  recover(without?: NodeId): Promise<void>;
}

/** What a witness judges. */
export interface Decision {
  /** Since the decisive step began. */
  readonly events: readonly WireEvent[];
  /** What the messages had shown until then. */
  before(node: NodeId): Pick<NodeView, 'term' | 'role' | 'knownCommit' | 'lastIndex'>;
  readonly committedIndex: number;
}

/** The nodes that a step names, in their order. A sentence has all that its function takes. */
export type Cast = readonly [NodeId, NodeId, NodeId, ...NodeId[]];

/** Each function resolves when the messages show the goal of its step, or throws a `Stall`. */
export type StepTable = Record<Verb, (actor: Actor, nodes: Cast, step: RaftStep) => Promise<void>>;

/** Long enough for a simulated node to take a request or a message, and to sync its disk. */
export const REACTION_US = usFromMs(30);

/** Longer than an election timeout. */
export function electionUs({ stage }: Pick<Actor, 'stage'>): Micros {
  return stage.context.patienceUs / 8;
}

/** @throws Stall if so many nodes are a majority, but no quorum by the adapter's word */
export function requireQuorum({ stage, processes }: Actor, kind: keyof QuorumSizes, nodes: number): void {
  const { voters, [kind]: size } = stage.context.quorums;
  const helpers = nodes + (kind === 'commit' ? stage.kept.length / 2 : 0);
  if (!processes.hasChangedMembers && size > helpers && helpers >= majority(voters))
    throw new Stall(`by the adapter's quorums, ${size} nodes must ${kind === 'commit' ? 'commit' : 'elect'}`, 'surely');
}

/** Gives a node the time to react. A correct one may do nothing that a message would show. */
export async function linger({ stage }: Actor, isShown: () => boolean, openings?: readonly Opening[]): Promise<void> {
  const wait = { goal: isShown, withinUs: REACTION_US };
  await (openings ? stage.until({ ...wait, openings: () => openings }) : stage.watch(wait));
}
