import type { RaftStep, Verb } from '../../../core/contracts/raft-steps.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { usFromMs } from '../../../core/kernel/units.js';
import type { StepOperations } from './operations.js';
import type { Processes } from './processes.js';
import type { Opening, Stage } from './stage.js';

/** What the steps of one attempt act through. */
export interface Actor {
  readonly stage: Stage;
  readonly processes: Processes;
  readonly operations: StepOperations;
  /** For each leader with a write: the index that its log must reach. A leader sends nothing to a peer that is silent. */
  readonly expected: Map<NodeId, { readonly term: number; readonly index: number }>;
  /** Whether a held message has been released, such as the pre-vote with which a node can campaign at a chosen time. */
  hasReleased?: boolean;
  /** Why two candidates never have one term, if the adapter says so. */
  readonly whyNoRivals: string | undefined;
  /** The last index that all logs had at the start. */
  readonly commonIndex: number;
}

/** The nodes that a step names, in their order. A sentence has all that its function takes. */
export type Cast = readonly [NodeId, NodeId, NodeId, ...NodeId[]];

/** Each function resolves when the messages show the goal of its step, or throws a `Stall`. */
export type StepTable = Record<Verb, (actor: Actor, nodes: Cast, step: RaftStep) => Promise<void>>;

/** Long enough for a simulated node to take a request or a message, and to sync its disk. */
export const REACTION_US = usFromMs(30);

/** Gives a node the time to react. A correct one may do nothing that a message would show. */
export async function linger({ stage }: Actor, isShown: () => boolean, openings?: readonly Opening[]): Promise<void> {
  const wait = { goal: isShown, withinUs: REACTION_US };
  await (openings ? stage.until({ ...wait, openings: () => openings }) : stage.watch(wait));
}
