import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { RaftMessage } from '../raft/index.js';
import type { Bundle } from './messages.js';

interface Parcel {
  readonly messages: [GroupId, RaftMessage][];
  isCalm: boolean;
}

/**
 * The messages to each other node, for all groups. Those of one step leave together. Answers to heartbeats may wait for the
 * node's own next heartbeats, so that two nodes that lead groups exchange one message each in an interval.
 */
export class Outbox {
  private readonly parcels = new Map<NodeId, Parcel>();

  /** @param isCalm whether the message results from heartbeats, not from a client's request or an election */
  add(to: NodeId, group: GroupId, message: RaftMessage, isCalm: boolean): void {
    let parcel = this.parcels.get(to);
    if (parcel === undefined) {
      parcel = { messages: [], isCalm: true };
      this.parcels.set(to, parcel);
    }
    parcel.messages.push([group, message]);
    if (!isCalm || carriesNews(message)) parcel.isCalm = false;
  }

  /** @param all whether calm messages leave too */
  flush(all: boolean, send: (to: NodeId, message: Bundle) => void): void {
    for (const [to, { messages, isCalm }] of this.parcels) {
      if (isCalm && !all) continue;
      this.parcels.delete(to);
      send(to, { type: 'Bundle', isCalm, messages });
    }
  }
}

/** Whether the sender or the receiver has to act on the message. */
function carriesNews(message: RaftMessage): boolean {
  if (message.type === 'AppendEntries') return message.entries.length > 0;
  return message.type !== 'AppendEntriesResponse' || !message.success;
}
