import type { Specification } from '../specification.js';
import { elections } from './elections.js';
import { upTo } from './entries.js';
import { execution } from './execution.js';
import { follower } from './follower.js';
import { INVARIANTS, STEP_INVARIANTS } from './invariants.js';
import { leader } from './leader.js';
import type { Message } from './messages.js';
import { FOLLOWER, type Node, type Setting, type Shared } from './node.js';
import { RENAMED, WORDS } from './words.js';

/**
 * The specification of ParallelRaft (Cao et al., "PolarFS", VLDB 2018), with the same merge stage as the implementation
 * in `src/consensus`. Section numbers refer to that paper. `CE` is ParallelRaft-CE in Gu et al., "Raft with
 * Out-of-Order Executions".
 */
export function parallelRaft(setting: Setting): Specification<Node, Message, Shared> {
  const node: Node = {
    ...FOLLOWER,
    currentTerm: 0,
    votedFor: null,
    mergeTerm: 0,
    log: [],
    beyond: [],
    snapshotIndex: 0,
    committed: upTo(0),
    executed: upTo(0),
  };
  const parts = [elections(setting), leader(setting), follower(setting), execution(setting)];
  return {
    name: 'parallel-raft',
    initial: { nodes: Array<Node>(setting.nodes).fill(node), shared: { elections: 0, requests: 0, restarts: 0 } },
    actions: parts.flatMap((part): Specification<Node, Message, Shared>['actions'] => part.actions),
    handlers: parts.flatMap((part): Specification<Node, Message, Shared>['handlers'] => part.handlers),
    sentOnce: () => true,
    invariants: INVARIANTS,
    stepInvariants: STEP_INVARIANTS,
    renamed: RENAMED,
    words: WORDS,
  };
}
