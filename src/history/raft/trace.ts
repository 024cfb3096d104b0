import { sizeInPlaceOf } from '../data-size.js';
import type { ProtocolTrace, TraceStep } from '../protocols.js';
import type { EntryRef } from './steps.js';

/** Raft's trace. It leaves out the commands of entries and the bytes of snapshots. */
export const raftTrace: ProtocolTrace = {
  shorten(step) {
    switch (step.name) {
      case 'Append':
      case 'Apply':
        return { ...step, entries: step.entries.map(refOf) };
      case 'InitState':
      case 'InstallSnapshot':
        return { ...step, log: step.log.map(refOf) };
      case 'Send':
      case 'Receive':
        return shortenMessage(step);
      default:
        return undefined;
    }
  },
  nodeChanges: {
    InitState: ({ term }) => ({ role: 'follower', term }),
    BecomeFollower: ({ term }) => ({ role: 'follower', term }),
    BecomePreCandidate: ({ term }) => ({ role: 'candidate', term }),
    BecomeCandidate: ({ term }) => ({ role: 'candidate', term }),
    BecomeLeader: ({ term }) => ({ role: 'leader', term }),
    UpdateTerm: ({ term }) => ({ term }),
    AdvanceCommit: ({ commitIndex }) => ({ progress: commitIndex }),
  },
};

function shortenMessage(step: Extract<TraceStep, { readonly message: unknown }>): object | undefined {
  const { message } = step;
  if (typeof message !== 'object' || message === null || !('type' in message)) return undefined;
  if (message.type === 'AppendEntries' && 'entries' in message && Array.isArray(message.entries)) {
    if (message.entries.length === 0) return undefined;
    return { ...step, message: { ...message, entries: (message.entries as EntryRef[]).map(refOf) } };
  }
  if (message.type === 'InstallSnapshot' && 'data' in message && typeof message.data === 'string') {
    return { ...step, message: { ...message, data: sizeInPlaceOf(message.data) } };
  }
  return undefined;
}

function refOf({ term, digest, configuration }: EntryRef): EntryRef {
  return configuration === undefined ? { term, digest } : { term, digest, configuration };
}
