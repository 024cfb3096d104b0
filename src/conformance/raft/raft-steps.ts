import type { Defect } from '../../../spec/raft/defects.js';
import type { RaftSpecification } from '../../../spec/raft/raft.js';
import { type TracedServers, tracedRaft } from '../../../spec/raft/traced.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { stepsChecker } from '../engine/steps-checker.js';
import { raftMapping } from './mapping.js';
import { Coverage } from './reach/coverage.js';
import type { RaftSafety } from './safety/raft-safety.js';

export interface RaftStepsContext {
  readonly nodes: readonly NodeId[];
  /** Whether nodes ask for pre-votes before they campaign (thesis §9.6). */
  readonly preVote: boolean;
  /** Whether nodes that hear from a leader may ignore candidates (thesis §4.2.3). */
  readonly stickToLeader: boolean;
  /** How long a lease lasts by the leader's clock (thesis §6.4.1). Undefined: its length is not checked. */
  readonly leaseUs?: Micros | undefined;
  /** Whether the events of all nodes come in the order in which they happened. */
  readonly inOrder?: boolean | undefined;
  /**
   * Whether the timestamps of all nodes come from one clock. Default: true. With separate clocks, the check cannot
   * detect forged messages.
   */
  readonly oneClock?: boolean | undefined;
  readonly safety?: RaftSafety | undefined;
  /** A bug to switch on in the specification. */
  readonly defect?: Defect | undefined;
  /** Modifies the specification, for example to add a feature. */
  readonly extend?: ((specification: RaftSpecification) => RaftSpecification) | undefined;
}

/** Replays every event of a trace as a step of `spec/raft`, and checks its invariants on the cluster. */
export function raftStepsChecker(context: RaftStepsContext): Checker {
  const { nodes, preVote, stickToLeader, leaseUs, inOrder, oneClock, safety, defect, extend } = context;
  const specification = specificationFor({ servers: nodes.length, preVote, lease: leaseUs }, defect);
  const mapping = raftMapping(extend?.(specification) ?? specification, nodes, stickToLeader, safety?.translation);
  const coverage = new Coverage({ size: nodes.length, preVote, stickToLeader });
  return stepsChecker({
    name: 'raft-steps',
    title: 'Raft',
    nodes,
    inOrder,
    oneClock,
    safety,
    mapping: {
      ...mapping,
      receive(node, message, event) {
        coverage.receives(node.state, message);
        mapping.receive?.(node, message, event);
      },
    },
    onStep: (rule, input, step, timeUs) => coverage.takes(rule, input, step, timeUs),
    coverage: (ofSpecification) => coverage.conclude(ofSpecification),
    unknownReasons: (consumed, { receipts: { total: receipts } }) => ({
      unknownReason:
        ((receipts === 0 && nodes.length > 1) || !coverage.hasEntries) &&
        `The trace (${consumed}) lacks either received messages or appended entries, so hardly any rule was checked.`,
      tooLittle: receipts === 0 && `A single node receives no message, so hardly any rule was checked (${consumed}).`,
    }),
  });
}

/**
 * Cache of specifications, keyed by their settings. The runs of a campaign, and the groups of MultiRaft, often need the
 * same one.
 */
const composed = new Map<string, RaftSpecification>();
const MOST_COMPOSED = 64;

function specificationFor(servers: TracedServers, defect: Defect | undefined): RaftSpecification {
  const key = JSON.stringify([servers, defect]);
  const specification = composed.get(key) ?? tracedRaft(servers, defect);
  if (composed.size === MOST_COMPOSED) composed.clear();
  composed.set(key, specification);
  return specification;
}
