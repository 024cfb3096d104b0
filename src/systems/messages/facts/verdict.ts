import type { QuorumFinding } from '../../../conformance/quorum/context.js';
import type { QuorumJudge } from '../../../conformance/quorum/judge.js';
import type { Anomaly, CheckResult } from '../../../core/contracts/checker.js';
import type { FactMessage } from '../../../core/contracts/message-log.js';
import type { JudgedProperty } from '../../../core/contracts/property.js';
import type { QuorumProtocol } from '../../../core/contracts/quorum-facts.js';
import {
  describeFacts,
  QUORUM_MESSAGES,
  QUORUM_RULES,
  type QuorumRule,
  type QuorumWords,
  quorumProperty,
  quoteQuorumRule,
} from '../../../core/contracts/quorum-properties.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import type { Unread } from '../peer-reader.js';
import { verdictOnMessages } from '../verdict.js';

interface Reading {
  readonly judge: QuorumJudge;
  readonly protocol: QuorumProtocol;
  readonly words: QuorumWords;
  /** In the order in which they were found. */
  readonly findings: readonly QuorumFinding[];
  readonly unread: Unread | undefined;
  /** The types without a line, or with a guess. */
  readonly unknownTypes: readonly string[];
  /** Why the sizes of the quorums are not sure. */
  readonly doubtOfQuorums: string | undefined;
  readonly facts: CheckResult['facts'] & { readonly judged: number };
}

const NEEDS_CHANGE = 'try --nemesis partition:shape=isolate-leader';

/** The unit of each rule's evidence, and why a run may have none. */
const EVIDENCE: Readonly<Record<QuorumRule, readonly [unit: string, ifNone: string]>> = {
  PromiseKept: ['check', `no proposal reached a node that had promised more; ${NEEDS_CHANGE}`],
  PromiseComplete: ['report', `no election rested on a promise that had to report an acceptance; ${NEEDS_CHANGE}`],
  ElectionQuorum: ['election', `no leader was elected; ${NEEDS_CHANGE}`],
  OneLeader: ['leader', 'no node led'],
  OneValue: ['comparison', 'no value was sent twice'],
  CommitQuorum: ['commit', 'no commit was announced'],
  ChosenKept: ['comparison', `no later leader has sent a chosen value; ${NEEDS_CHANGE}`],
  Agreement: ['comparison', 'no value was committed twice'],
};

const COMPARE_VALUES: readonly QuorumRule[] = ['OneValue', 'ChosenKept', 'Agreement'];

/** The rule whose tick an answer without a sync costs. */
const NEEDS_SYNC: Readonly<Record<string, QuorumRule>> = { vote: 'PromiseKept', acknowledgement: 'PromiseComplete' };

export function verdictOnFacts(reading: Reading): CheckResult {
  const { words, findings, unknownTypes } = reading;
  const { judged } = reading.facts;
  const wayOut = 'give each a line in the `facts` of `peerMessages`';
  const unknown = unknownTypes.length > 0 ? `unknown or guessed: ${unknownTypes.join(', ')}; ${wayOut}` : undefined;
  const unread = reading.unread ?? (judged === 0 ? { why: `no message had sure facts (${unknown})` } : undefined);
  const leads = findings.filter(({ place }) => place).map((finding) => anomalyOf(finding, reading));
  const [{ fromUs: timeUs = 0, nodes: [node] = [] } = {}] = leads;
  return verdictOnMessages({
    checker: QUORUM_MESSAGES,
    protocol: words.protocol,
    judged: count(judged, 'message'),
    facts: {
      ...reading.facts,
      ...(unknown && { 'other types': unknownTypes.join(', ') }),
      ...(unread && { 'not read': unread.why }),
    },
    properties: QUORUM_RULES.map((rule) => judgedProperty(rule, reading, unread?.why, unknown)),
    violations: findings.filter(({ place }) => !place).map((finding) => anomalyOf(finding, reading)),
    leads,
    unread,
    ...(node && { suspect: { timeUs, node } }),
  });
}

/** What Assay has had to assume in checking a rule. */
function doubtOf(rule: QuorumRule, { judge, doubtOfQuorums }: Reading): string | undefined {
  const { slotless, appointed } = judge.assumed;
  if (rule === 'ElectionQuorum' && appointed) return `${appointed}, which only a change of members allows`;
  if (rule.endsWith('Quorum')) return doubtOfQuorums;
  if (slotless && COMPARE_VALUES.includes(rule))
    return `the line for ${slotless.type} gives no \`slot\`, so Assay cannot tell which values were chosen`;
  return undefined;
}

function judgedProperty(rule: QuorumRule, reading: Reading, unread?: string, unknown?: string): JudgedProperty {
  const { judge, words, findings } = reading;
  const [unit, ifNone] = EVIDENCE[rule];
  const times = unread === undefined ? (judge.evidence.get(rule) ?? 0) : 0;
  const unsynced = findings.find(({ place }) => place && NEEDS_SYNC[place] === rule)?.title;
  const lacks = unread ?? unknown ?? (times === 0 ? ifNone : (unsynced ?? doubtOf(rule, reading)));
  return {
    ...quorumProperty(rule, words),
    evidence: { count: times, unit },
    brokenBy: [rule],
    ...(lacks && { lacks }),
  };
}

function anomalyOf(
  { rule, place, title, messages: cited }: QuorumFinding,
  { judge, words, protocol }: Reading,
): Anomaly {
  const { from, to, sentUs } = cited.at(-1) as FactMessage;
  const messages = [...new Set(cited)].sort((one, other) => one.sentUs - other.sentUs);
  const fromUs = messages[0]?.sentUs ?? sentUs;
  const restarts = judge.startsOf(from).filter((timeUs) => fromUs < timeUs && timeUs <= sentUs);
  const events = [
    ...messages.map((message) => [message.sentUs, describeMessage(message, sentUs, words)] as const),
    ...restarts.slice(-1).map((timeUs) => [timeUs, `${from} restarts`] as const),
  ].sort(([one], [other]) => one - other);
  const conclusion =
    rule === 'PersistentBeforeAnswer'
      ? 'A power failure could make it forget that promise. If the nodes store nothing by design, declare `recoversFromPeers`.'
      : quoteQuorumRule(rule, protocol);
  return {
    kind: rule,
    ...(place && { place }),
    title,
    story: [...events.map(([timeUs, what]) => `${showTime(timeUs)}: ${what}.`), conclusion],
    operations: [],
    messages: { protocol, ids: messages.map(({ id }) => id) },
    nodes: [...new Set([from, to, ...messages.map((message) => message.from)])],
    fromUs: sentUs,
    toUs: sentUs,
  };
}

function describeMessage(
  { from, to, type, facts = {}, sentUs, deliveredUs }: FactMessage,
  endUs: number,
  words: QuorumWords,
): string {
  const isLate = deliveredUs !== undefined && deliveredUs <= endUs && deliveredUs - sentUs > 50_000;
  return `${from} ${enumerated(describeFacts(facts, words))} (${type} to ${to}${isLate ? `, which arrives at ${showTime(deliveredUs)}` : ''})`;
}
