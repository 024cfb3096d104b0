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

/** Feeds every event to both trace checkers, and returns the verdict of the step checker. */
export function checker(specification = parallelRaft(SETTING), inOrder = true): Checker {
  const mapping = { ...parallelRaftMapping(SETTING, OPTIONS.trailingEntries), specification };
  const both = parallelRaftCheckers({ nodes: NODES, inOrder }, OPTIONS, mapping);
  return {
    ...both[1],
    observe(event) {
      for (const each of both) each.observe(event);
    },
  };
}
