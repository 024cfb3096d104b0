import type { RaftStepsContext } from '../../src/conformance/raft/raft-steps.js';
import { DEFAULT_RAFT_OPTIONS } from '../../src/consensus/raft/index.js';
import type { TraceEvent } from '../../src/core/history/trace.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { type Simulated, simulatedTrace } from '../support/simulated-trace.js';

export interface Recorded {
  readonly events: readonly TraceEvent[];
  readonly context: RaftStepsContext;
}

export async function record(simulated: Simulated): Promise<Recorded> {
  const { preVote, checkQuorum, electionTimeoutMs, clockDriftBound } = {
    ...DEFAULT_RAFT_OPTIONS,
    ...simulated.systemOptions,
  };
  const leaseUs = Math.ceil((1000 * electionTimeoutMs) / clockDriftBound);
  const context = { nodes: nodeIds(simulated.nodes ?? 5), preVote, stickToLeader: checkQuorum, leaseUs, inOrder: true };
  return { events: await simulatedTrace(simulated), context };
}
