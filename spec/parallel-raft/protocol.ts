import type { Protocol } from '../protocol.js';
import { DEFECTS, type Defect } from './defects.js';
import { parallelRaft } from './parallel-raft.js';

export default {
  features: {
    snapshots: { statement: 'nodes take snapshots, and a leader sends its snapshot to followers' },
    'step-downs': { statement: 'nodes step down by themselves, and include their term when they reject a request' },
  },
  defects: DEFECTS,
  leastNodes: 1,
  defaults: { nodes: 3, terms: 1, log: 2 },
  others: ['window', 'restarts', 'features'],
  specification({ nodes, terms = 1, log, window = 1, restarts = 0, features = [] }, defect) {
    return parallelRaft({
      nodes,
      window,
      terms,
      values: log,
      restarts,
      features,
      defect: defect as Defect | undefined,
    });
  },
} satisfies Protocol;
