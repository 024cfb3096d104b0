import type { RaftAction, RaftHandler } from '../../../../spec/raft/extend.js';
import type { RaftMessage } from '../../../../spec/raft/messages.js';
import type { Bookkeeping, Server } from '../../../../spec/raft/server.js';
import { handled, successors } from '../../../../spec/steps.js';

/** The steps that a server can take with an action, which must exist. */
export function stepsBy(action: RaftAction | undefined, node: Server, self: number, shared: Bookkeeping) {
  if (action === undefined) throw new Error('there is no such action');
  return successors<Server, RaftMessage, Bookkeeping>(action, node, self, shared);
}

/** The server and its reply after a handler, which must exist, has handled a message. Undefined if it is not enabled. */
export function handledBy(handler: RaftHandler | undefined, node: Server, message: RaftMessage) {
  if (handler === undefined) throw new Error('there is no such handler');
  const step = handled<Server, RaftMessage>(handler, node, message);
  if (step?.sends?.[1] !== undefined) throw new Error(`${handler.name} sends more than one reply`);
  return step && { node: step.node, reply: step.sends?.[0] };
}
