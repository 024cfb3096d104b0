import { lastSlotIn, outcomeOf, type RaftFacts } from '../../../core/history/raft/facts.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { KnownEntry } from '../../raft/partial/known-log.js';
import { includes } from '../../raft/partial/range.js';
import { PARTIAL_RULES } from '../../raft/partial/rules.js';
import { committedBefore } from './commits.js';
import {
  checkCurrentTerm,
  describeEntry,
  describeHeldEntry,
  entryHeldBy,
  reportFinding,
  type SeenMessage,
} from './context.js';
import type { LeaderLog } from './leader-logs.js';
import type { FirstDelivery, WatchedNode } from './watched-node.js';

/** So many of the last entries of a request are checked for a sync before their acknowledgement. */
const MOST_NEW_ENTRIES = 1024;

function offeredIn(node: WatchedNode, term: number): { end: number; commit: number } {
  return getOrAdd(node.offered, term, () => ({ end: 0, commit: 0 }));
}

/** Handles a delivered AppendEntries: records that the node may have its entries from now on. */
export function onEntriesDelivered(seen: SeenMessage): void {
  const { context, node, event, message, facts } = seen;
  const [term, prevLogIndex, leaderCommit = 0] = [facts.epoch, facts.holds?.slot, facts.committed?.upTo];
  node.noteReceipt(message, event.line);
  const isEmpty = facts.carries === 0;
  const end = lastSlotIn(facts) ?? (isEmpty ? 0 : Number.POSITIVE_INFINITY);
  const offered = offeredIn(node, term);
  offered.end = Math.max(offered.end, end);
  offered.commit = Math.max(offered.commit, leaderCommit);
  if (isEmpty) return;
  if (context.settings.syncsOf && prevLogIndex !== undefined && Number.isSafeInteger(end + 1)) {
    const values = Array<number>(Math.min(end - prevLogIndex, MOST_NEW_ENTRIES)).fill(Number.NaN);
    context.shared.delivered(seen, { epoch: term, proposed: { slot: end + 1 - values.length, values } });
  }
  const log = context.logs.sound(term)?.log;
  const first = log?.termAt((prevLogIndex ?? 0) + 1, term);
  const last = log?.termAt(end, term);
  if (log === undefined || prevLogIndex === undefined || first?.from !== first?.to || last?.from !== last?.to) {
    node.anyEntriesUpTo = Math.max(node.anyEntriesUpTo, term);
    return;
  }
  const points = log.points.filter(({ index }) => index > prevLogIndex && index < end);
  for (const point of [...points, { index: end, term: last?.from ?? term }]) {
    node.gets(point.term, { from: prevLogIndex + 1, to: point.index });
  }
}

/**
 * Handles a delivered message of an unknown type. It may be a snapshot or carry entries in some other way, so the node
 * may now have any entry up to its term. A deposed leader may also pass on what it got from later leaders, and its
 * receiver is not to blame for that.
 *
 * @param end the last index that the message can cover, if that is known
 */
export function onUnknownDelivered(
  { context, node, peer, facts: { epoch: term } }: SeenMessage,
  end = Number.POSITIVE_INFINITY,
): void {
  node.anyEntriesUpTo = Math.max(node.anyEntriesUpTo, term);
  if (context.logs.of(term)?.leader !== peer) return;
  const offered = offeredIn(node, term);
  offered.end = Math.max(offered.end, end);
  node.anyEntriesUpTo = Math.max(node.anyEntriesUpTo, ...(context.nodes.get(peer)?.offered.keys() ?? []));
}

/**
 * Records a delivered acknowledgement. It is ignored if the leader has already sent a message of a later term.
 *
 * @param isSure whether the message is known to accept entries
 */
export function onAckDelivered(
  { context, node, peer, message, facts: { epoch: term } }: SeenMessage,
  matchIndex?: number,
  isSure = false,
): void {
  const leader = context.logs.of(term);
  if (leader?.leader !== node.id || node.shown.term > term) return;
  const follower = context.nodes.get(peer);
  const index = matchIndex ?? follower?.offered.get(term)?.end ?? 0;
  leader.acknowledged.set(peer, Math.max(leader.acknowledged.get(peer) ?? 0, index));
  if (!isSure) return;
  const certain = matchIndex ?? lastSlotIn(follower?.receiptOf(message)?.message.facts ?? {}) ?? 0;
  leader.confirmed.set(peer, Math.max(leader.confirmed.get(peer) ?? 0, certain));
}

export function checkAnswerToLeader(seen: SeenMessage): void {
  const { context, node, peer, event, message, facts } = seen;
  const { epoch: term, accepted } = facts;
  const success = outcomeOf(facts);
  const receipt = node.receiptOf(message);
  node.shows(term, event.line, { promises: success === true });
  if (accepted?.upTo && context.settings.syncsOf) context.shared.sent(seen, { epoch: term, accepted });
  if (success && !checkCurrentTerm(seen, receipt, `accepted entries of ${peer}`)) return;
  const leader = context.logs.sound(term);
  if (leader?.leader !== peer) return;
  const asked = receipt?.message.facts;
  const request = asked?.led && asked.epoch === term ? asked : undefined;
  if (success) accepts(seen, leader, request);
  else if (facts.refused && receipt && request) rejects(seen, receipt, request);
}

function previousOf(request: RaftFacts): KnownEntry | undefined {
  return request.holds?.epoch ? entryHeldBy(request) : undefined;
}

/**
 * Checks a sent acknowledgement (§5.3): the follower must have received the entries, and its log must have the entry
 * before them.
 */
function accepts(seen: SeenMessage, leader: LeaderLog, request: RaftFacts | undefined): void {
  const { context, node, peer, event, facts } = seen;
  const [term, matchIndex] = [facts.epoch, facts.accepted?.upTo];
  const index = matchIndex ?? (request && lastSlotIn(request));
  if (index === undefined) return;
  const rule = PARTIAL_RULES.accept;
  context.findings.checked(rule);
  const most = node.offered.get(term)?.end ?? 0;
  // Allow any index that may have been committed in an earlier term, because a follower may answer with its commit
  // index.
  if (index > most && index > committedBefore(context, term) && !hasFetched(seen, leader, index)) {
    reportFinding(seen, {
      rule,
      evidence: [`The messages that had reached ${node.id} in term ${term} end at index ${most}.`],
      allowed: `to acknowledge entries only up to index ${most}, because its later entries may differ from the log of ${peer}`,
      did: `acknowledged its log up to index ${index} to ${peer}`,
    });
    return;
  }
  const entry = leader.knownUpTo(Math.min(index, most));
  const previous = request && previousOf(request);
  const needed = [previous !== undefined && previous.index <= index ? previous : undefined, entry];
  const lacked = needed.find((point) => point && !node.mayHave(point) && !hasFetched(seen, leader, point.index));
  if (lacked !== undefined) acceptsWithout(seen, term, lacked, matchIndex !== undefined && matchIndex > lacked.index);
  else if (entry !== undefined) node.holds({ term, entry, line: event.line, by: 'acknowledged' });
}

/** Whether a snapshot that the network did not show can have brought the entry at `index`, which must be committed then. */
function hasFetched({ context, node }: SeenMessage, { term, commitIndex }: LeaderLog, index: number): boolean {
  if (node.fetchedIn !== term || index > Math.max(commitIndex, committedBefore(context, term + 1))) return false;
  context.allow('snapshot');
  node.anyEntriesUpTo = Math.max(node.anyEntriesUpTo, term);
  return true;
}

/**
 * Reports a follower that acknowledged a log although it cannot have the entry `lacked`.
 *
 * @param hasAppended whether the node claims to have the leader's entries that follow `lacked`
 */
function acceptsWithout(seen: SeenMessage, term: number, lacked: KnownEntry, hasAppended: boolean): void {
  const { context, node, peer } = seen;
  const never = `No message to ${node.id} had contained the entry at ${describeEntry(lacked)}.`;
  const hasOther = ({ term: then, entry }: WatchedNode['holdings'][number]) => {
    const leader = context.logs.sound(then);
    return entry.index >= lacked.index && leader && !includes(context.logs.termAt(leader, lacked.index), lacked.term);
  };
  const other = hasAppended ? node.holdings.findLast(hasOther) : undefined;
  reportFinding(seen, {
    rule: other === undefined ? PARTIAL_RULES.accept : PARTIAL_RULES.logMatching,
    evidence: other === undefined ? [never] : [describeHeldEntry(node, other), never],
    allowed: `to reject the request, because its log lacks ${describeEntry(lacked)}`,
    did:
      other === undefined
        ? `acknowledged the log of ${peer} in term ${term}, although it cannot have ${describeEntry(lacked)}`
        : `accepted entries from ${peer} after ${describeEntry(lacked)}, although its own entry at that index has a different term`,
  });
}

/**
 * Checks a sent rejection (§5.3). Entries that a follower has acknowledged stay in its log. So it must not reject a
 * later request of the same leader whose previous entry is one of them.
 */
function rejects(seen: SeenMessage, { holdings, line }: FirstDelivery, request: RaftFacts): void {
  const { context, node } = seen;
  const { epoch: term } = request;
  const previous = previousOf(request);
  // A follower may also refuse a request because it could not store the entries.
  if (previous === undefined || context.settings.mayHaveFailedWrite?.(node.id)) return;
  const rule = PARTIAL_RULES.reject;
  context.findings.checked(rule);
  const inTerm = ({ term: then, by }: (typeof holdings)[number]) => then === term && by === 'acknowledged';
  const held = holdings.find(inTerm);
  if (held === undefined || previous.index > held.entry.index) return;
  // Allow the rejection if the previous entry may be committed and compacted: a follower may reject an old request
  // because a snapshot has replaced the entry at its `prevLogIndex`.
  const { end, commit } = offeredIn(node, term);
  if (previous.index < Math.min(end, commit, node.holdings.find(inTerm)?.entry.index ?? end)) return;
  node.holdings = [];
  reportFinding(seen, {
    rule,
    evidence: [
      describeHeldEntry(node, held),
      `After that, it got the request (line ${line}). So the node either compared the entries wrongly or lost them, for example by truncating its log for an older request.`,
    ],
    allowed: `to keep the entries that it has acknowledged, and to accept new entries after ${describeEntry(previous)}`,
    did: `rejected the entries after ${describeEntry(previous)}, although it had acknowledged that index`,
  });
}
