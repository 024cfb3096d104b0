import type { RaftAction, RaftHandler } from '../../../../spec/raft/extend.js';
import type { RaftMessage } from '../../../../spec/raft/messages.js';
import type { Bookkeeping, Server } from '../../../../spec/raft/server.js';
import { handled, successors } from '../../../../spec/steps.js';

/** The steps that a server can take with an action. Throws if the action does not exist. */
export function stepsBy(action: RaftAction | undefined, node: Server, self: number, shared: Bookkeeping) {
  if (action === undefined) throw new Error('there is no such action');
  return successors<Server, RaftMessage, Bookkeeping>(action, node, self, shared);
}

/**
 * The server and its reply after the handler has handled a message; undefined if the handler is not enabled. Throws if
 * the handler does not exist.
 */
export function handledBy(handler: RaftHandler | undefined, node: Server, message: RaftMessage) {
  if (handler === undefined) throw new Error('there is no such handler');
  const step = handled<Server, RaftMessage>(handler, node, message);
  if (step?.sends?.[1] !== undefined) throw new Error(`${handler.name} sends more than one reply`);
  return step && { node: step.node, reply: step.sends?.[0] };
}
