import { logFrom } from '../../../spec/log.js';
import { upTo, withIndexes } from '../../../spec/parallel-raft/entries.js';
import type { Message } from '../../../spec/parallel-raft/messages.js';
import type { ParallelRaftMessage } from '../../consensus/parallel-raft/messages.js';
import { mix32 } from '../../core/kernel/hash.js';

const NO_INDEXES = upTo(0);

/**
 * Converts a recorded message to the specification's form. Drops the fields that serve only timing, reads and
 * retransmission.
 */
export function toSpecMessage(content: unknown, from: number, to: number): Message | undefined {
  const sent = content as ParallelRaftMessage | null | undefined;
  if (!sent) return undefined;
  const { type, term } = sent;
  switch (type) {
    case 'AskForVote':
      return { type, from, to, term, mergeTerm: sent.mergeTerm, completeTo: sent.completeTo };
    case 'AnswerVote':
      if (!sent.granted) break;
      return isList(sent.placed) ? { type, from, to, term, entries: sent.placed } : undefined;
    case 'ReportEntries':
      if (!sent.merged) break;
      if (!isList(sent.beyond)) return undefined;
      return { type, from, to, term, held: withIndexes(NO_INDEXES, sent.beyond, sent.completeTo) };
    case 'SendEntries':
    case 'SendLog': {
      const { placed: entries, committedBeyond, committedTo } = sent;
      if (!isList(entries) || !isList(committedBeyond)) return undefined;
      const committed = withIndexes(NO_INDEXES, committedBeyond, committedTo);
      if (type === 'SendEntries') return { type, from, to, term, committed, entries };
      const snapshot = sent.snapshot ? logFrom<never>(sent.snapshot.index + 1, []) : null;
      return { type, from, to, term, committed, entries, first: sent.from, snapshot };
    }
    default:
      if (type !== 'RejectTerm') return undefined;
  }
  return { type: 'Rejection', from, to, term };
}

function isList(list: unknown): boolean {
  return Array.isArray(list) && !list.includes(null);
}

/**
 * Hashes a message. Leaves out the keys and conflicts of its entries, because a stored trace does not repeat them in
 * each message.
 */
export function digestOf(message: Message): number {
  let hash = mixed(mixed(mixed(message.type.length, message.from), message.to), message.term);
  if (message.type === 'Rejection') return hash;
  if (message.type === 'AskForVote') return mixed(mixed(hash, message.mergeTerm), message.completeTo);
  if (message.type === 'SendLog') hash = mixed(mixed(hash, message.first), message.snapshot?.length ?? 0);
  if (message.type !== 'AnswerVote') {
    const { to, beyond } = message.type === 'ReportEntries' ? message.held : message.committed;
    hash = beyond.reduce(mixed, mixed(hash, to));
  }
  if (message.type === 'ReportEntries') return hash;
  return message.entries.reduce((sum, { index, term, digest }) => mixed(mixed(mixed(sum, index), term), digest), hash);
}

function mixed(hash: number, value: number): number {
  return mix32(Math.imul(hash, 31) + value + 1);
}
