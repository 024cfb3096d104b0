import { hasHint } from '../../../consensus/raft/conflict-hint.js';
import { type LeaderStamp, NO_ROUND } from '../../../consensus/raft/messages.js';
import type { Coverage, CoverageKey } from '../reach/coverage.js';
import type { TracedAnswer, TracedRequest } from './message.js';

/** The answer that the specification prescribes for a request, given the node's state when it received the request. */
interface Owed {
  readonly request: TracedRequest;
  readonly termBefore: number;
  /** Last index that the node's snapshot covered at the receipt. */
  readonly baseBefore: number;
  /** Whether the vote is granted, the entries are accepted, or the snapshot is installed. */
  readonly positive: boolean;
  /** Whether the node may instead ignore the candidate and refuse, because it hears from a leader (thesis §4.2.3). */
  readonly ignorable: boolean;
  /** The acknowledged index; in a rejection, the conflicting index; for a snapshot, the next character to send. */
  readonly index: number;
  readonly conflictTerm: number;
  /** Class to count when a vote request is answered. Only the answer shows whether the node ignored the candidate. */
  readonly outcome?: CoverageKey;
}

const UNKNOWN = -1;

/** Answers that are kept for one peer. In practice fewer are outstanding; beyond that, the oldest is dropped. */
const KEPT = 256;

/**
 * The answers that a node owes to one peer for requests that it received since its last restart. It may send each of them
 * once, at any time, because some wait for the disk; or never.
 */
export class Answers {
  private readonly owed: Owed[] = [];
  /** Whether answers were dropped. Then an unexpected answer may be one of them. */
  private incomplete = false;
  /** {@link Owed.baseBefore} of the latest answer; -1 if unknown. */
  baseBefore = UNKNOWN;

  add(owed: Owed): void {
    if (this.owed.length === KEPT) {
      this.owed.shift();
      this.incomplete = true;
    }
    this.owed.push(owed);
  }

  /** Called at a restart: the new process does not know the requests. */
  clear(): void {
    this.owed.length = 0;
    this.incomplete = false;
  }

  /** Removes an answer that the node sends. Returns undefined if it was owed, otherwise what the node may send instead. */
  take(answer: TracedAnswer, times: Coverage['times']): string | undefined {
    const { owed } = this;
    this.baseBefore = UNKNOWN;
    for (let place = 0; place < owed.length; place++) {
      const answered = owed[place] as Owed;
      if (!answers(answer, answered)) continue;
      this.baseBefore = answered.baseBefore;
      if (answered.outcome !== undefined) {
        const outcome = ignored(answer, answered) ?? answered.outcome;
        times[outcome]++;
        if (outcome === 'voteIgnored') times.ignoreVoteRequest++;
      }
      if (place === 0) owed.shift();
      else owed.splice(place, 1);
      return undefined;
    }
    if (this.incomplete) return undefined;
    // The answer is wrong. It still counts as the answer to the first request of its kind.
    const wrong = owed.findIndex(({ request }) => answersKindOf(answer, request));
    if (wrong < 0) return 'no such answer, because no request is waiting for one';
    const [expected] = owed.splice(wrong, 1);
    return describe(expected as Owed);
  }
}

/** Whether the types match and, for leaders' messages, the times at which they were sent. */
function answersKindOf(answer: TracedAnswer, request: TracedRequest): boolean {
  if (answer.type === 'RequestVoteResponse') {
    return request.type === 'RequestVote' && request.preVote === answer.preVote;
  }
  const asked = answer.type === 'AppendEntriesResponse' ? 'AppendEntries' : 'InstallSnapshot';
  return request.type === asked && request.sentAtUs === answer.sentAtUs;
}

type LeaderMessage = Exclude<TracedRequest, { readonly type: 'RequestVote' }>;

/** A node that rejects a message of an earlier term does not confirm its round (thesis §6.4). */
function roundConfirmed({ term, round }: LeaderMessage, termAfter: number): number {
  return term === termAfter ? round : NO_ROUND;
}

/** Messages of other implementations have no rounds. */
function confirms(answer: LeaderStamp, request: LeaderMessage, termAfter: number): boolean {
  return request.round === undefined || answer.round === roundConfirmed(request, termAfter);
}

function answers(answer: TracedAnswer, owed: Owed): boolean {
  const { request, termBefore, positive } = owed;
  if (!answersKindOf(answer, request)) return false;
  // The node is in this term after the message.
  const termAfter = Math.max(request.term, termBefore);
  switch (answer.type) {
    case 'RequestVoteResponse': {
      const ignored = owed.ignorable && !answer.granted && answer.term === termBefore;
      if (ignored) return true;
      // A refused pre-vote has the voter's own term, because the request does not move it to another (thesis §9.6).
      const term = answer.preVote && !answer.granted ? termBefore : termAfter;
      return answer.granted === positive && answer.term === term;
    }
    case 'AppendEntriesResponse':
      if (request.type !== 'AppendEntries' || !confirms(answer, request, termAfter)) return false;
      if (answer.success !== positive || answer.term !== termAfter) return false;
      if (answer.success) return answer.matchIndex === owed.index;
      return (
        answer.prevLogIndex === request.prevLogIndex &&
        // Figure 2 has no hint, and nodes of the first message version send none.
        (!hasHint(answer) || (answer.conflictTerm === owed.conflictTerm && answer.conflictIndex === owed.index))
      );
    case 'InstallSnapshotResponse':
      return (
        request.type === 'InstallSnapshot' &&
        confirms(answer, request, termAfter) &&
        answer.term === termAfter &&
        answer.installed === positive &&
        answer.lastIncludedIndex === request.lastIncludedIndex &&
        (answer.nextOffset === owed.index ||
          (positive && hasSizeOfSize(request.data, answer.nextOffset - request.offset)))
      );
  }
}

/** Earlier releases stored "14 characters", the length of the text "604 characters", for such a piece of a run in Docker. */
function hasSizeOfSize(data: string, size: number): boolean {
  return data === `${`${size} characters`.length} characters`;
}

/** The class of an ignored candidate; undefined if the node may have refused for another reason. */
function ignored(answer: TracedAnswer, { ignorable, positive, termBefore }: Owed): CoverageKey | undefined {
  if (answer.type !== 'RequestVoteResponse' || !ignorable || answer.granted) return undefined;
  if (answer.preVote) return positive ? 'preVoteIgnored' : undefined;
  return answer.term === termBefore ? 'voteIgnored' : undefined;
}

function describe({ request, termBefore, positive, ignorable, index, conflictTerm }: Owed): string {
  const termAfter = Math.max(request.term, termBefore);
  switch (request.type) {
    case 'RequestVote': {
      const what = `${request.preVote ? 'pre-vote' : 'vote'} in term ${request.term}`;
      if (positive)
        return ignorable ? `to grant the ${what}, or to refuse it in term ${termBefore}` : `to grant the ${what}`;
      return `to refuse the ${what} with an answer of term ${request.preVote ? termBefore : termAfter}`;
    }
    case 'AppendEntries': {
      const round = roundConfirmed(request, termAfter);
      return positive
        ? `to accept the entries up to index ${index}, in term ${termAfter} and round ${round}`
        : `to reject the entries in term ${termAfter} and round ${round}, with conflicting term ${conflictTerm} and conflicting index ${index}`;
    }
    default: {
      const round = roundConfirmed(request, termAfter);
      return positive
        ? `to report the snapshot as installed, in term ${termAfter} and round ${round}`
        : `to ask for the snapshot from character ${index} on, in term ${termAfter} and round ${round}`;
    }
  }
}
