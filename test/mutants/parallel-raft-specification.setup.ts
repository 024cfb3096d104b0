import { parallelRaft } from '../../spec/parallel-raft/parallel-raft.js';
import { parallelRaftCheckers } from '../../src/conformance/parallel-raft/checkers.js';
import { parallelRaftMapping } from '../../src/conformance/parallel-raft/mapping.js';
import type { Checker } from '../../src/core/contracts/checker.js';
import type { TraceEvent } from '../../src/core/history/trace.js';
import { type Simulated, simulatedTrace } from '../support/simulated-trace.js';

export const NODES = ['n1', 'n2', 'n3'];
export const SETTING = { nodes: NODES.length, window: 2 };
const OPTIONS = { lookBehind: SETTING.window, snapshotEntries: 20, trailingEntries: 5 };
const FAULTS =
  'partition:interval=300ms,duration=700ms,kill:target=leader,interval=500ms,duration=300ms,packet:kind=loss,interval=100ms';

export function record(given: Partial<Simulated>, mutant?: string): Promise<TraceEvent[]> {
  const systemOptions = { ...OPTIONS, ...(mutant && { mutant }) };
  return simulatedTrace({
    system: 'parallel-raft',
    nodes: 3,
    nemesis: FAULTS,
    seed: 1,
    timeLimitMs: 5000,
    systemOptions,
    ...given,
  });
}

/** The check `parallel-raft-steps`, with this specification. */
export function checker(specification = parallelRaft(SETTING), inOrder = true): Checker {
  const mapping = { ...parallelRaftMapping(SETTING, OPTIONS.trailingEntries), specification };
  return parallelRaftCheckers({ nodes: NODES, inOrder }, OPTIONS, mapping)[1];
}
