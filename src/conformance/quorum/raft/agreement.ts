import { includes, describeRange as rangeInWords } from '../../raft/partial/range.js';
import { LEADER_APPEND_ONLY, PARTIAL_RULES } from '../../raft/partial/rules.js';
import { describeEntry, type RaftContext, reportFinding, type SeenMessage } from './context.js';
import type { LeaderLog } from './leader-logs.js';

/** A leader's commits are compared with those of this many earlier leaders, and as many later ones. */
const NEAREST = 5;

/**
 * Checks LogMatching: all entries with the same index and term must have the same command. Returns whether that holds
 * for those that the message lists.
 */
export function checkLogMatching(seen: SeenMessage, leader: LeaderLog): boolean {
  const { context, node, facts } = seen;
  const { shared, findings } = context;
  const { proposed: { slot: first, values = [] } = {}, epochs = [] } = facts;
  if (first === undefined) return true;
  const compared = (): number => shared.judge.evidence.get('OneValue') ?? 0;
  for (let from = 0, to = 0; from < epochs.length; from = to) {
    const term = epochs[from];
    while (to < epochs.length && epochs[to] === term) to++;
    if (term === undefined) continue;
    const before = compared();
    const proposed = { slot: first + from, values: values.slice(from, to) };
    const broken = shared.sent(seen, { epoch: term, led: false, proposed });
    findings.checked(PARTIAL_RULES.logMatching, compared() - before);
    const { slot: index, messages: [known] = [] } = broken.find(({ rule }) => rule === 'OneValue') ?? {};
    if (index === undefined) continue;
    if (leader.differs) return false;
    leader.differs = true;
    const isOwn =
      term === leader.term && known?.from === node.id && leader.process === node.process && !leader.hasRival;
    leader.isVoid ||= isOwn;
    const entry = describeEntry({ index, term });
    reportFinding(seen, {
      rule: isOwn ? LEADER_APPEND_ONLY : PARTIAL_RULES.logMatching,
      evidence: [`${known?.from} has sent a command with the digest ${shared.judge.valueAt(term, index)} at ${entry}.`],
      allowed: 'to send that same command, because an index and a term identify one entry',
      did: `sent another command at ${entry}, with the digest ${values[index - first]}, as leader of term ${leader.term}`,
    });
    return false;
  }
  return true;
}

/**
 * Checks LogMatching between leaders: up to an entry of an earlier term, a leader's log must equal the log of the
 * leader that created that entry.
 */
export function checkAgainstEarlierLeaders(seen: SeenMessage, leader: LeaderLog): void {
  const { logs, findings } = seen.context;
  const { points } = leader.log;
  for (const [position, entry] of points.entries()) {
    const maker = entry.term < leader.term ? logs.sound(entry.term) : undefined;
    if (maker === undefined || leader.differs) continue;
    findings.checked(PARTIAL_RULES.logMatching);
    const other = [entry, points[position - 1]].find(
      (point) => point && !includes(logs.termAt(maker, point.index), point.term),
    );
    if (other === undefined) continue;
    leader.differs = true;
    const term = rangeInWords(logs.termAt(maker, other.index));
    reportFinding(seen, {
      rule: PARTIAL_RULES.logMatching,
      evidence: [
        `${maker.leader} created the entries of term ${maker.term}. In its log, the entry at index ${other.index} had term ${term}.`,
      ],
      allowed: `to have the same log as ${maker.leader} up to index ${entry.index}, because its entry at that index is from term ${maker.term}`,
      did: `led term ${leader.term} with a log that has ${[...new Set([other, entry])].map(describeEntry).join(' and ')}`,
    });
  }
}

/** Checks LeaderCompleteness after a leader has revealed more of its log. */
export function checkHasCommittedEntries(seen: SeenMessage, leader: LeaderLog): void {
  for (const earlier of seen.context.logs.before(leader.term)) {
    const lack = lacks(seen.context, leader, earlier);
    if (lack === undefined) continue;
    reportFinding(seen, {
      rule: PARTIAL_RULES.leaderCompleteness,
      evidence: lack.evidence,
      allowed: `to lead only with a log that includes ${lack.entry}`,
      did: `led term ${leader.term} without ${lack.entry}, which ${earlier.leader} had committed`,
    });
  }
}

/** Checks LeaderCompleteness after a leader has committed more entries. */
export function checkLaterLeaders(seen: SeenMessage, leader: LeaderLog): void {
  for (const later of seen.context.logs.after(leader.term)) {
    const lack = lacks(seen.context, later, leader);
    if (lack === undefined) continue;
    reportFinding(seen, {
      rule: PARTIAL_RULES.leaderCompleteness,
      evidence: lack.evidence,
      allowed: 'to commit only entries that all later leaders have',
      did: `committed ${lack.entry}, which ${later.leader} lacked as leader of term ${later.term}`,
    });
  }
}

/**
 * Evidence that the leader `later` lacks an entry that the leader `earlier` has committed. Each leader is reported
 * once.
 */
function lacks(
  { logs, findings }: RaftContext,
  later: LeaderLog,
  earlier: LeaderLog,
): { entry: string; evidence: string[] } | undefined {
  // Test `isVoid` only for the later leader: the earlier leader's commits still count even if its log has become void.
  if (earlier.committed === undefined || later.isVoid || later.isIncomplete) return undefined;
  findings.checked(PARTIAL_RULES.leaderCompleteness);
  const { entry, line } = earlier.committed;
  const { start } = later;
  const terms = logs.termAt(later, entry.index);
  const isShort = start !== undefined && start.last.index < entry.index;
  if (!isShort && includes(terms, entry.term)) return undefined;
  later.isIncomplete = true;
  const evidence = [
    `${earlier.leader} led term ${earlier.term}, and its commit index covered ${describeEntry(entry)} (line ${line}).`,
    isShort
      ? `${later.leader} asked for votes in term ${later.term} with a log that ends at ${describeEntry(start.last)} (line ${start.line}), and led that term (line ${later.line}).`
      : `${later.leader} led term ${later.term} (from line ${later.line} on). Its messages show that its entry at index ${entry.index} has term ${rangeInWords(terms)}.`,
  ];
  return { entry: describeEntry(entry), evidence };
}

/** Checks StateMachineSafety after a leader has committed more entries: no other leader has committed other entries there. */
export function checkOtherCommits(seen: SeenMessage, leader: LeaderLog): void {
  const { logs, findings } = seen.context;
  for (const other of [...logs.before(leader.term).slice(0, NEAREST), ...logs.after(leader.term).slice(0, NEAREST)]) {
    if (other.committed === undefined || leader.committed === undefined || other.isVoid || leader.diverges) continue;
    findings.checked(PARTIAL_RULES.stateMachineSafety);
    const index = Math.min(other.committed.entry.index, leader.committed.entry.index);
    const [own, theirs] = [logs.termAt(leader, index), logs.termAt(other, index)];
    if (own.from <= theirs.to && theirs.from <= own.to) continue;
    leader.diverges = true;
    reportFinding(seen, {
      rule: PARTIAL_RULES.stateMachineSafety,
      evidence: [
        `${other.leader} led term ${other.term}, and committed an entry of term ${rangeInWords(theirs)} at index ${index} (line ${other.committed.line}).`,
      ],
      allowed: `to commit only that same entry at index ${index}`,
      did: `committed an entry of term ${rangeInWords(own)} at index ${index}, where ${other.leader} had committed another`,
    });
  }
}
