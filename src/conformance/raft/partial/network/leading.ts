import { enumerated } from '../../../../core/kernel/count.js';
import type { Finding } from '../findings.js';
import type { KnownEntry } from '../known-log.js';
import { ANY_RANGE, includes, describeRange as rangeInWords } from '../range.js';
import { lastIndexOf } from '../replication.js';
import { LEADER_APPEND_ONLY, PARTIAL_RULES } from '../rules.js';
import { findSelfContradiction } from '../self-contradiction.js';
import {
  checkAgainstEarlierLeaders,
  checkHasCommittedEntries,
  checkLaterLeaders,
  checkLogMatching,
} from './agreement.js';
import { LeaderLog } from './leader-logs.js';
import { describeEntry, type MessageOf, type NetworkContext, reportFinding, type SeenMessage } from './seen-message.js';
import { checkElection } from './votes.js';

type AppendEntries = MessageOf<'AppendEntries'>;

/**
 * Handles a sent AppendEntries. It shows that the sender leads the message's term, and reveals part of its log and its
 * commit index.
 */
export function onEntriesSent(seen: SeenMessage, message: AppendEntries): void {
  const { context, node, event } = seen;
  const { term } = message;
  node.shows(term, event.line);
  node.gets(term, ANY_RANGE);
  const leader = leads(seen, term);
  if (leader === undefined) return;
  const listed = message.entries ?? message.lastEntries ?? [];
  const first = (lastIndexOf(message) ?? Number.NaN) - listed.length + 1;
  const contradiction = findSelfContradiction(context.observations, event);
  // Stop here if the message is an echo (see {@link reportsEcho}). Its entries came from a later leader, and must not
  // be used as evidence about that leader's log.
  if (contradiction && reportsEcho(seen, leader, contradiction, () => true)) return;
  if (!checkLogMatching(seen, leader, first, listed) || leader.isVoid) return;
  if (contradiction !== undefined) {
    leader.isVoid = true;
    reportFinding(seen, contradiction);
    return;
  }
  const { prevLogIndex, prevLogTerm } = message;
  const points = [
    { index: prevLogIndex, term: prevLogTerm },
    ...listed.map(({ term }, at) => ({ index: first + at, term })),
  ];
  const known = points.filter(
    (point): point is KnownEntry => Number.isInteger(point.index) && point.term !== undefined,
  );
  const { log: before } = leader;
  if (!showsEntries(seen, leader, known)) return;
  // Record that the sender has these entries. It may have created some in an earlier term without ever sending them.
  for (const point of known) if (!node.mayHave(point)) node.gets(point.term, { from: 0, to: point.index });
  // Compare with earlier leaders only at the first message, or if the message reveals entries before the leader's first
  // entry of its own term. Later entries say nothing new about earlier terms.
  const hadOwn = before.points.find((point) => point.term === term)?.index ?? Number.POSITIVE_INFINITY;
  if (event.line === leader.line || (leader.log !== before && known.some(({ index }) => index < hadOwn))) {
    checkAgainstEarlierLeaders(seen, leader);
    checkHasCommittedEntries(seen, leader);
  }
  const last = leader.knownUpTo(Number.POSITIVE_INFINITY);
  if (last !== undefined) node.holds({ term, entry: last, line: event.line, by: 'sent as leader' });
  commits(seen, leader, message.leaderCommit ?? 0);
}

/**
 * Reports an echo: a deposed leader sends, under its old term, data that it received from a later leader. This counts
 * as one defect, whichever rule it breaks first, and makes the leader's log void. Returns whether the step is an echo.
 *
 * @param explains whether the leader of this later term may be the source of the data
 */
function reportsEcho(
  seen: SeenMessage,
  leader: LeaderLog,
  finding: Finding,
  explains: (term: number) => boolean,
): boolean {
  const { node } = seen;
  const later = [...node.offered.keys()].find((term) => term > leader.term && explains(term));
  if (later === undefined) return false;
  leader.isVoid = true;
  reportFinding(seen, {
    rule: PARTIAL_RULES.appendEntries,
    place: "a deposed leader's request",
    evidence: [
      `Before that, a message from the leader of term ${later} had reached ${node.id}.`,
      ...(finding.evidence ?? []),
    ],
    allowed: `to use term ${leader.term} only to send the entries and commit index that it had while leading that term`,
    did: `${finding.did}, after hearing from the leader of term ${later}`,
  });
  return true;
}

/**
 * Records that the sender leads `term`, and checks ElectionSafety. Returns the leader's log, or undefined if another
 * node led that term first.
 */
function leads(seen: SeenMessage, term: number): LeaderLog | undefined {
  const { context, node, event } = seen;
  const rule = PARTIAL_RULES.electionSafety;
  let leader = context.logs.of(term);
  if (leader === undefined) {
    context.findings.checked(rule);
    context.cluster.leads(term, node.id);
    leader = new LeaderLog(term, node.id, node.process, event.line);
    const { last, line = 0 } = node.candidacies.get(term) ?? {};
    leader.elected = last && last.term < term ? { last, line } : undefined;
    context.logs.add(leader);
    checkElection(seen, term);
  }
  if (leader.process !== node.process) leader.isVoid = true;
  if (leader.leader === node.id) return leader;
  leader.isVoid = true;
  if (leader.rivals.has(node.id)) return undefined;
  leader.rivals.add(node.id);
  reportFinding(seen, {
    rule,
    evidence: [`${leader.leader} sent AppendEntries as leader of term ${term} (line ${leader.line}).`],
    allowed: `to accept ${leader.leader} as the only leader of term ${term}`,
    did: `was leader of term ${term}, but so was ${leader.leader}`,
  });
  checkElection(seen, term);
  return undefined;
}

/** Adds entries to what is known of the leader's log. Returns whether they fit it. */
function showsEntries(seen: SeenMessage, leader: LeaderLog, points: readonly KnownEntry[]): boolean {
  const { context, node } = seen;
  const ends = points.filter(({ term }, at) => points[at - 1]?.term !== term || points[at + 1]?.term !== term);
  if (ends.length > 0) context.findings.checked(PARTIAL_RULES.appendEntries);
  for (const point of ends) {
    const did = `sent ${describeEntry(point)} as leader of term ${leader.term}`;
    const log = leader.log.withPoint(point.index, point.term);
    const { elected } = leader;
    const asked =
      elected &&
      `${node.id} asked for votes with a log that ends at ${describeEntry(elected.last)} (line ${elected.line}).`;
    const own = leader.log.termAt(point.index, leader.term);
    const hasIt = (term: number) => {
      const later = context.logs.sound(term);
      return later !== undefined && includes(context.logs.termAt(later, point.index), point.term);
    };
    if (log === undefined || (asked && point.term === leader.term && point.index <= elected.last.index)) {
      leader.isVoid = true;
      const shown = `According to its earlier messages of term ${leader.term}, its entry at index ${point.index} has term ${rangeInWords(own)}.`;
      const isReplaced = log !== undefined || own.from === own.to;
      const finding = {
        rule: isReplaced ? LEADER_APPEND_ONLY : PARTIAL_RULES.appendEntries,
        evidence: [log !== undefined && asked ? asked : shown],
        allowed: isReplaced ? 'to keep the entries of its log' : 'to have a log whose terms never decrease',
        did,
      };
      if (!reportsEcho(seen, leader, finding, hasIt)) reportFinding(seen, finding);
      return false;
    }
    leader.log = log;
    if (!asked || point.term === leader.term) continue;
    if (point.index <= elected.last.index && includes(log.termAt(elected.last.index, leader.term), elected.last.term))
      continue;
    leader.elected = undefined;
    const allowed = 'to report its last log entry in vote requests, and to append only entries of its own term';
    const finding = { rule: PARTIAL_RULES.requestVote, evidence: [asked], allowed, did };
    if (reportsEcho(seen, leader, finding, hasIt)) return false;
    reportFinding(seen, finding);
  }
  const { start } = leader;
  if (start !== undefined) leader.log = leader.log.withPoint(start.last.index, start.last.term) ?? leader.log;
  return true;
}

/** The highest index that a majority may have acknowledged to the leader. The leader counts towards the majority. */
function onMajority({ quorum, nodes }: NetworkContext, { acknowledged, leader, term }: LeaderLog): number {
  // It may have committed alone. Later leaders can know only of what was delivered.
  if (nodes.get(leader)?.isUnsureIn(term))
    return Math.max(...[...nodes.values()].map(({ offered }) => offered.get(term)?.end ?? 0));
  return [Number.POSITIVE_INFINITY, ...acknowledged.values()].sort((one, other) => other - one)[quorum - 1] ?? 0;
}

/**
 * The highest index that the leader may have committed by counting acknowledgements. That is allowed only for an entry
 * of its own term (§5.4.2).
 */
function counted(context: NetworkContext, leader: LeaderLog): number {
  const index = onMajority(context, leader);
  return leader.isVoid || includes(leader.log.termAt(index, leader.term), leader.term) ? index : 0;
}

/**
 * The highest index that may have been committed before `term`. Also counts acknowledgements, because a leader may stop
 * before it has sent its latest commit index.
 */
export function committedBefore(context: NetworkContext, term: number): number {
  const most = (leader: LeaderLog) =>
    leader.isVoid ? Number.POSITIVE_INFINITY : Math.max(leader.commitIndex, counted(context, leader));
  return context.logs
    .allBefore(term)
    .reduce((highest, leader) => Math.max(highest, most(leader)), context.snapshotIndex);
}

/**
 * Checks the commit index that a leader sends (§5.3, §5.4.2). Either the index was committed in an earlier term, or its
 * entry is of the leader's own term and a majority has acknowledged it.
 */
function commits(seen: SeenMessage, leader: LeaderLog, index: number): void {
  const { context, node, event } = seen;
  if (index > leader.commitIndex) {
    leader.commitIndex = index;
    context.findings.checked(PARTIAL_RULES.advanceCommitIndex);
    const isPlaceholder = leader.log.termAt(index, leader.term).to === 0;
    const isJudged = !isPlaceholder && !node.isUnsureIn(leader.term);
    if (index > counted(context, leader) && isJudged && index > committedBefore(context, leader.term)) {
      const holders = [...leader.acknowledged].filter(([, last]) => last >= index).map(([follower]) => follower);
      const isOld = onMajority(context, leader) >= index;
      const did = `committed index ${index} in term ${leader.term}`;
      const finding = {
        rule: PARTIAL_RULES.advanceCommitIndex,
        evidence: [
          `No earlier leader can have committed index ${index}.`,
          isOld
            ? `A majority had acknowledged entries up to index ${onMajority(context, leader)}, but no entry from term ${leader.term}.`
            : `In term ${leader.term}, ${node.id} had received acknowledgements for index ${index} from ${enumerated(holders) || 'nobody'}.`,
        ],
        allowed: isOld
          ? `to commit by counting replicas only if the entry is from its own term ${leader.term} (Figure 8)`
          : `to commit only what ${context.quorum} nodes had acknowledged in its term`,
        did: isOld
          ? `${did} by counting copies of an earlier term's entry`
          : `${did}, which at most ${holders.length + 1} of ${context.nodes.size} nodes had acknowledged`,
      };
      if (reportsEcho(seen, leader, finding, (term) => index <= (node.offered.get(term)?.commit ?? 0))) return;
      reportFinding(seen, finding);
    }
  }
  const entry = leader.knownUpTo(leader.commitIndex);
  if (entry === undefined || entry.index <= (leader.committed?.entry.index ?? 0)) return;
  leader.committed = { entry, line: event.line };
  checkLaterLeaders(seen, leader);
}
