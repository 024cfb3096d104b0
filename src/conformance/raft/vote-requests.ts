import type { TracedEvent } from '../../../spec/mapping.js';
import type { RaftMessage, RequestVoteRequest } from '../../../spec/raft/messages.js';
import type { PreVoteRequest } from '../../../spec/raft/pre-vote.js';
import type { RaftSpecification } from '../../../spec/raft/raft.js';
import { failedGuard } from '../../../spec/steps.js';
import type { RaftStep } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { handleMessage, type TracedServer } from './shown-changes.js';
import { readMessage } from './traced-messages.js';

interface Voting {
  readonly specification: RaftSpecification;
  readonly nodes: readonly NodeId[];
  readonly stickToLeader: boolean;
}

/** Events that other threads may record while a node handles a message. */
const IN_BACKGROUND: ReadonlySet<string> = new Set([
  'Durable',
  'Apply',
  'TakeSnapshot',
  'Compact',
  'ServeRead',
  'Send',
]);

/**
 * Handles a vote or pre-vote request. A node that hears from a leader may ignore the request. In that case the choice
 * of handler is deferred, because only the node's next event shows what it did.
 */
export function receiveRequest(
  node: TracedServer,
  request: RequestVoteRequest | PreVoteRequest,
  { specification, nodes, stickToLeader }: Voting,
): void {
  const { state, self } = node;
  const isPreVote = request.type === 'PreVoteRequest';
  const staysInTerm = isPreVote || request.term === state.currentTerm;
  const conditions = specification.handlers.find(({ name }) => name === `Handle${request.type}`)?.conditions ?? [];
  const deniesAnyway = staysInTerm && failedGuard(conditions, state, request, self) !== undefined;
  if (deniesAnyway || !stickToLeader || !node.allows('IgnoreVoteRequest', request)) {
    handleMessage(node, request);
    // Require an answer to a pre-vote request that the node may not ignore. Only that answer tells a pre-candidate of
    // an earlier term that it is behind.
    if (isPreVote && (!stickToLeader || request.term <= state.currentTerm))
      node.expectAnswer('PreVoteResponse', 'HandlePreVoteRequest');
    return;
  }
  // If granting changes no state, both granting and ignoring are accepted, because the network may duplicate the
  // request.
  const mayDoBoth = staysInTerm && (isPreVote || state.votedFor !== null);
  node.beforeNext(function choose(next) {
    const grants = answerIn(next, nodes[request.from], request);
    if (grants || next.name === 'UpdateTerm' || next.name === 'Vote') handleMessage(node, request);
    else if (grants === undefined && !mayDoBoth && IN_BACKGROUND.has(next.name)) node.beforeNext(choose);
    else {
      node.take('IgnoreVoteRequest', request);
      // Also handle the request, so that a grant is accepted if the node sends it later.
      if (grants === undefined && mayDoBoth) handleMessage(node, request);
    }
  });
}

/** Whether the event grants or denies this request; undefined if it is no answer to it. */
function answerIn(event: TracedEvent, asker: NodeId | undefined, request: RaftMessage): boolean | undefined {
  const { name, to, message } = event as Extract<RaftStep, { readonly name: 'Send' }>;
  const answer = name === 'Send' && to === asker ? readMessage(message) : undefined;
  if (answer?.type !== 'RequestVoteResponse' || Boolean(answer.preVote) !== (request.type === 'PreVoteRequest'))
    return undefined;
  return answer.granted && answer.term !== request.term ? undefined : answer.granted;
}
