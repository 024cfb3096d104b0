import type { Log } from '../log.js';
import type { Entry, Indexes } from './entries.js';

type Of<Type, Fields = unknown> = Readonly<{ type: Type; from: number; to: number; term: number } & Fields>;

/** A vote request. The candidate has all entries up to `completeTo`. */
export type AskForVote = Of<'AskForVote', { mergeTerm: number; completeTo: number }>;
/** Grants a vote, with the voter's entries that the candidate may lack. */
export type AnswerVote = Of<'AnswerVote', { entries: readonly Entry[] }>;
/** Carries any of the leader's entries, not necessarily consecutive ones. Without entries, it is a heartbeat. */
export type SendEntries = Of<'SendEntries', { committed: Indexes; entries: readonly Entry[] }>;
/**
 * Carries the leader's log from index `first` on. `snapshot`, if present, stands for the entries before `first`, which
 * may be forgotten.
 */
export type SendLog = Of<
  'SendLog',
  { committed: Indexes; entries: readonly Entry[]; first: number; snapshot: Log<Entry> | null }
>;
/** An acknowledgement: the sender has adopted the merged log of this term, and has the entries in `held`. */
export type ReportEntries = Of<'ReportEntries', { held: Indexes }>;

/** `Rejection` is any negative answer. It carries only the sender's term. */
export type Message = AskForVote | AnswerVote | SendEntries | SendLog | ReportEntries | Of<'Rejection'>;

/** Used as a receiver, means all other nodes. */
export const ALL = -1;

/** Adds the message to a step's `sends`, once for each receiver. */
export function send(sends: Message[], message: Message, nodes: number): void {
  if (message.to !== ALL) sends.push(message);
  else for (let to = 0; to < nodes; to++) if (to !== message.from) sends.push({ ...message, to });
}
