import { raftFieldsOf } from '../../../core/history/raft/facts.js';
import type { Finding } from '../../raft/partial/findings.js';
import type { KnownEntry } from '../../raft/partial/known-log.js';
import { describeMessage } from '../../raft/partial/messages.js';
import { ANY_RANGE, includes, describeRange as rangeInWords } from '../../raft/partial/range.js';
import { LEADER_APPEND_ONLY, PARTIAL_RULES } from '../../raft/partial/rules.js';
import { impossibleTerms } from '../../raft/partial/self-contradiction.js';
import { checkAgainstEarlierLeaders, checkHasCommittedEntries, checkLogMatching } from './agreement.js';
import { checkCommitIndex } from './commits.js';
import { describeEntry, reportFinding, type SeenMessage } from './context.js';
import { reportsEcho } from './echoes.js';
import { LeaderLog } from './leader-logs.js';
import { tellElection } from './votes.js';

/**
 * Handles a sent AppendEntries. It shows that the sender leads the message's term, and reveals part of its log and its
 * commit index.
 */
export function onEntriesSent(seen: SeenMessage): void {
  const { context, node, event, facts } = seen;
  const { epoch: term, holds, epochs = [], proposed: { slot: first = Number.NaN } = {} } = facts;
  node.shows(term, event.line);
  node.gets(term, ANY_RANGE);
  const leader = leads(seen, term);
  if (leader === undefined) return;
  if (leader.isVoid && (facts.committed?.upTo ?? 0) > leader.commitIndex) context.allow('void-term');
  const contradiction = findContradiction(seen);
  // An echo (see {@link reportsEcho}) says nothing about the log of its term's leader. But if its commands are not those
  // that the later leader has sent, the node has made entries of that term itself.
  if (contradiction && reportsEcho(seen, leader, contradiction, () => true)) {
    if (context.settings.namesProperties) checkLogMatching(seen, leader);
    return;
  }
  if (!checkLogMatching(seen, leader) || leader.isVoid) return;
  if (contradiction !== undefined) {
    leader.isVoid = true;
    reportFinding(seen, contradiction);
    return;
  }
  const known: KnownEntry[] = [];
  const note = (index: number | undefined, term: number | undefined): void => {
    if (index !== undefined && Number.isInteger(index) && term !== undefined) known.push({ index, term });
  };
  note(holds?.slot, holds?.epoch);
  epochs.forEach((epoch, at) => void note(first + at, epoch));
  if (renewsTerm(seen, leader)) context.allow('own-term');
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
  checkCommitIndex(seen, leader);
}

/** The terms of a request's entries must not decrease, nor exceed its own. */
function findContradiction({ peer, message, facts }: SeenMessage): Finding | undefined {
  const { epoch, holds, epochs = [], carries } = facts;
  const found = impossibleTerms(PARTIAL_RULES.appendEntries, 'with', [holds?.epoch, ...epochs], epoch);
  if (!found) return undefined;
  const fields = { ...raftFieldsOf(message), entryCount: undefined, lastEntries: undefined };
  const request = describeMessage(Object.assign(fields, { entries: carries }));
  return { ...found, did: `sent ${peer} ${request} ${found.did}` };
}

/** Whether the leader sends an inherited entry with its own term, and with no other command, as a leader of Paxos does. */
function renewsTerm({ context, facts }: SeenMessage, { term, elected }: LeaderLog): boolean {
  const { slot: first, values = [] } = facts.proposed ?? {};
  if (elected === undefined || first === undefined || first > elected.last.index) return false;
  return values.slice(0, elected.last.index - first + 1).some((value, at) => {
    const had = (earlier: LeaderLog) =>
      Object.is(context.shared.judge.valueAt(earlier.term, first + at) ?? Number.NaN, value);
    return facts.epochs?.[at] === term && context.logs.before(term)[Number.isNaN(value) ? 'every' : 'some'](had);
  });
}

/**
 * Records that the sender leads `term`, and checks ElectionSafety. Returns the leader's log, or undefined if another
 * node led that term first.
 */
function leads(seen: SeenMessage, term: number): LeaderLog | undefined {
  const { context, node, event } = seen;
  const rule = PARTIAL_RULES.electionSafety;
  let leader = context.logs.of(term);
  const broken =
    leader?.leader === node.id
      ? []
      : context.shared.sent(seen, { epoch: term, led: true }).map((finding) => finding.rule);
  if (leader === undefined) {
    context.findings.checked(rule);
    leader = new LeaderLog(term, node.id, node.process, event.line);
    const { last, line = 0 } = node.candidacies.get(term) ?? {};
    leader.elected = last && last.term < term ? { last, line } : undefined;
    context.logs.add(leader);
    tellElection(seen, term, broken.includes('ElectionQuorum'));
  }
  // A server may store that it leads, and go on after a restart without an election, as openraft does.
  const goesOn = context.settings.namesProperties && context.settings.durable && !node.candidacies.has(term);
  if (leader.process !== node.process && !goesOn) leader.isVoid = true;
  if (leader.leader === node.id) return leader;
  if (!broken.includes('OneLeader')) return undefined;
  leader.isVoid = leader.hasRival = true;
  reportFinding(seen, {
    rule,
    evidence: [`${leader.leader} sent AppendEntries as leader of term ${term} (line ${leader.line}).`],
    allowed: `to accept ${leader.leader} as the only leader of term ${term}`,
    did: `was leader of term ${term}, but so was ${leader.leader}`,
  });
  tellElection(seen, term, broken.includes('ElectionQuorum'));
  return undefined;
}

/** Adds entries to what is known of the leader's log. Returns whether they fit it. */
function showsEntries(seen: SeenMessage, leader: LeaderLog, points: readonly KnownEntry[]): boolean {
  const { context, node } = seen;
  const ends = points.filter(({ term }, at) => points[at - 1]?.term !== term || points[at + 1]?.term !== term);
  if (ends.length > 0) context.findings.checked(PARTIAL_RULES.appendEntries);
  const isCompared = ends.length > 0 && leader.log.points.length > 0;
  if (isCompared && context.settings.namesProperties) context.findings.checked(LEADER_APPEND_ONLY);
  for (const point of ends) {
    const did = (): string => `sent ${describeEntry(point)} as leader of term ${leader.term}`;
    const log = leader.log.withPoint(point.index, point.term);
    const { elected } = leader;
    const asked = ({ last, line }: NonNullable<typeof elected>): string =>
      `${node.id} asked for votes with a log that ends at ${describeEntry(last)} (line ${line}).`;
    const hasIt = (term: number) => {
      const later = context.logs.sound(term);
      return later !== undefined && includes(context.logs.termAt(later, point.index), point.term);
    };
    if (log === undefined || (elected && point.term === leader.term && point.index <= elected.last.index)) {
      leader.isVoid = true;
      const own = leader.log.termAt(point.index, leader.term);
      const shown = `According to its earlier messages of term ${leader.term}, its entry at index ${point.index} has term ${rangeInWords(own)}.`;
      const isReplaced = log !== undefined || own.from === own.to;
      const finding = {
        rule: isReplaced ? LEADER_APPEND_ONLY : PARTIAL_RULES.appendEntries,
        evidence: [log !== undefined && elected ? asked(elected) : shown],
        allowed: isReplaced ? 'to keep the entries of its log' : 'to have a log whose terms never decrease',
        did: did(),
      };
      if (!reportsEcho(seen, leader, finding, hasIt)) reportFinding(seen, finding);
      return false;
    }
    leader.log = log;
    if (!elected || point.term === leader.term) continue;
    if (point.index <= elected.last.index && includes(log.termAt(elected.last.index, leader.term), elected.last.term))
      continue;
    leader.elected = undefined;
    const allowed = 'to report its last log entry in vote requests, and to append only entries of its own term';
    const finding = { rule: PARTIAL_RULES.requestVote, evidence: [asked(elected)], allowed, did: did() };
    if (reportsEcho(seen, leader, finding, hasIt)) return false;
    reportFinding(seen, finding);
  }
  const { start } = leader;
  if (start !== undefined) leader.log = leader.log.withPoint(start.last.index, start.last.term) ?? leader.log;
  return true;
}
