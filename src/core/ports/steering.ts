import type { Said } from '../contracts/message-log.js';
import type { Fault, FaultSupport, Link } from './faults.js';
import type { StepMessage } from './message-patterns.js';

/** A cut that lets chosen messages through, for one step in Raft's words. */
export type SteeredCut = Extract<Fault, { readonly kind: 'cut' }> & { readonly step: string };

export function isSteered(fault: Fault): fault is SteeredCut {
  return fault.kind === 'cut' && fault.step !== undefined;
}

export function canSteer({ cut }: { readonly cut: FaultSupport }): boolean {
  return cut.able && cut.steers === true;
}

export const NO_STEERING_REASON =
  "only the simulator can stage steps in Raft's words, and only for the reference Raft, Maelstrom nodes and servers with `peerMessages`";

/** Reads the nodes' messages for the simulator, and learns which of them arrive. */
export interface RaftWire {
  /** Takes a message that a node is writing now. */
  note(message: Said): void;
  /** The messages that were noted since the last call, all of which this link now carries. */
  written(link: Link): readonly StepMessage[];
  delivered(link: Link, message: StepMessage): void;
}
