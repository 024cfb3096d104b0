import { sizePlaceholder } from '../data-size.js';
import type { ProtocolTraceFormat } from '../protocol-trace.js';
import { areEntries } from '../raft/trace.js';
import type { PlacedEntryRef } from './steps.js';

/** ParallelRaft's trace. It leaves out the commands of entries and the bytes of snapshots. */
export const parallelRaftTraceFormat: ProtocolTraceFormat = {
  shorten(step) {
    switch (step.name) {
      case 'StartNode':
      case 'MergeLogs':
      case 'AdoptLog':
      case 'AcceptEntries':
        return arePlaced(step.entries) ? { ...step, entries: step.entries.map(refOf) } : undefined;
      case 'Send':
      case 'Receive': {
        const message = shortMessage(step.message);
        return message && { ...step, message };
      }
      default:
        return undefined;
    }
  },
  nodeChanges: {
    StartNode: ({ term }) => ({ role: 'follower', term }),
    CommitEntries: ({ indexes }) => ({ progress: indexes.at(-1) ?? 0 }),
  },
};

/** The message with its entries and snapshot shortened. Undefined if it has no entries of this protocol. */
function shortMessage(message: unknown): object | undefined {
  if (typeof message !== 'object' || message === null || !('placed' in message)) return undefined;
  const { placed } = message;
  if (!arePlaced(placed)) return undefined;
  // Omit the conflicts: the `AcceptEntries` steps of sender and receiver already have them. Repeated in each message,
  // they made up a third of the trace.
  const isReplication = 'type' in message && message.type === 'SendEntries';
  const short = {
    ...message,
    placed: placed.map(isReplication ? ({ index, term, digest }) => ({ index, term, digest }) : refOf),
  };
  if (!('snapshot' in message) || !message.snapshot) return short;
  const { index, data } = message.snapshot as { readonly index: number; readonly data: unknown };
  return typeof data === 'string' ? { ...short, snapshot: { index, data: sizePlaceholder(data) } } : short;
}

function arePlaced(list: unknown): list is readonly PlacedEntryRef[] {
  return areEntries(list) && list.every((entry) => 'index' in entry);
}

function refOf({ index, term, digest, touches, conflicts }: PlacedEntryRef): PlacedEntryRef {
  return { index, term, digest, touches, conflicts };
}
