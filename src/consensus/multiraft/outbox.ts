import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { RaftMessage } from '../raft/index.js';
import type { Bundle } from './messages.js';

interface Parcel {
  readonly messages: [GroupId, RaftMessage][];
  isCalm: boolean;
}

/**
 * Buffers the outgoing messages of all groups, per peer. The messages of one step are sent as one bundle. Responses to
 * heartbeats may wait for the node's own next heartbeats, so two nodes that both lead groups send each other only one
 * message per interval.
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

  /** @param all whether to also send the bundles that have only heartbeats and their responses */
  flush(all: boolean, send: (to: NodeId, message: Bundle) => void): void {
    for (const [to, { messages, isCalm }] of this.parcels) {
      if (isCalm && !all) continue;
      this.parcels.delete(to);
      send(to, { type: 'Bundle', isCalm, messages });
    }
  }
}

/** Whether the message is more than a heartbeat or a successful response, so that it must be sent without delay. */
function carriesNews(message: RaftMessage): boolean {
  if (message.type === 'AppendEntries') return message.entries.length > 0;
  return message.type !== 'AppendEntriesResponse' || !message.success;
}
