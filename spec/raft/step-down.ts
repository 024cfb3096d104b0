import { extend, type RaftAction } from './extend.js';
import { IS_LEADER } from './guards.js';
import type { RaftSpecification } from './raft.js';

const STEP_DOWN: RaftAction = {
  name: 'StepDown',
  section: 'thesis §6.2',
  statement: 'A leader that gets no answers from a majority becomes a follower, in the same term.',
  guards: [IS_LEADER],
  effect(node) {
    node.state = 'Follower';
  },
};

/**
 * Adds the step `StepDown` (CheckQuorum). A leader may take it at any time, because neither a model nor a trace shows
 * how long the other servers were silent.
 */
export function stepDown(base: RaftSpecification): RaftSpecification {
  return extend(base, { actions: [STEP_DOWN] });
}
