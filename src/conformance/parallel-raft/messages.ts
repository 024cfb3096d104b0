import { logFrom } from '../../../spec/log.js';
import { upTo, withIndexes } from '../../../spec/parallel-raft/entries.js';
import type { Message } from '../../../spec/parallel-raft/messages.js';
import type { ParallelRaftMessage } from '../../consensus/parallel-raft/messages.js';
import { mix32 } from '../../kernel/hash.js';

/** The specification's message for a recorded one, without what serves only timing, reads and retransmission. */
export function specifiedMessage(content: unknown, from: number, to: number): Message | undefined {
  if (!isReadable(content)) return undefined;
  const { type, term } = content;
  switch (type) {
    case 'AskForVote':
      return { type, from, to, term, mergeTerm: content.mergeTerm, completeTo: content.completeTo };
    case 'AnswerVote':
      if (content.granted) return { type, from, to, term, entries: content.placed };
      break;
    case 'ReportEntries':
      if (content.merged) return { type, from, to, term, held: withIndexes(upTo(content.completeTo), content.beyond) };
      break;
    case 'SendEntries':
    case 'SendLog': {
      const committed = withIndexes(upTo(content.committedTo), content.committedBeyond);
      if (type === 'SendEntries') return { type, from, to, term, committed, entries: content.placed };
      const snapshot = content.snapshot ? logFrom<never>(content.snapshot.index + 1, []) : null;
      return { type, from, to, term, committed, entries: content.placed, first: content.from, snapshot };
    }
    default:
  }
  return { type: 'Rejection', from, to, term };
}

/** The lists that each type of message has. */
const LISTS = new Map<unknown, readonly string[]>([
  ['AskForVote', []],
  ['AnswerVote', ['placed']],
  ['SendEntries', ['placed', 'committedBeyond']],
  ['SendLog', ['placed', 'committedBeyond']],
  ['ReportEntries', ['beyond']],
  ['RejectTerm', []],
]);

function isReadable(content: unknown): content is ParallelRaftMessage {
  const fields = (content ?? {}) as Readonly<Record<string, unknown>>;
  const isList = (list: unknown): boolean => Array.isArray(list) && !list.includes(null);
  return LISTS.get(fields.type)?.every((name) => isList(fields[name])) ?? false;
}

/** Leaves out the keys and conflicts of entries, which a stored trace does not repeat in each message. */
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
