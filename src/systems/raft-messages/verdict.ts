import type { Anomaly, CheckResult } from 'assay/plugin';
import { allMarked, count, enumerated, grouped, RAFT_MESSAGES } from 'assay/plugin';
import { MESSAGE_KINDS, type MessageKind, type NameMapping } from './mapping.js';
import type { MessageCounts } from './tally.js';
import type { TraceFile } from './trace-file.js';
import type { Translator } from './translator.js';

/** The safety properties, which no variant of Raft may break. */
const SAFETY: ReadonlySet<string> = new Set(['ElectionSafety', 'VoteOnce', 'LeaderCompleteness', 'LogMatching']);
/** The rules that count responses. A response that could not be parsed might explain an apparent violation of them. */
const COUNTED: Readonly<Record<string, MessageKind>> = {
  BecomeLeader: 'RequestVoteResponse',
  AdvanceCommitIndex: 'AppendEntriesResponse',
};

const HOW = 'If the nodes run Raft, name their messages with --mapping FILE';

interface Evidence {
  readonly mapping: NameMapping | 'auto';
  readonly workload?: string | undefined;
  readonly durable?: boolean;
  readonly tally: MessageCounts;
  readonly translator: Translator;
  readonly file: TraceFile;
  /** The result of the checker of partial traces. */
  readonly checked: CheckResult;
}

/**
 * Builds the result of the check of Raft's messages. Undefined if no message matched Raft's and none was expected to.
 */
export function verdictOnMessages(evidence: Evidence): CheckResult | undefined {
  const { mapping, workload, tally, translator, checked } = evidence;
  const isAsked = mapping !== 'auto';
  const base = { checker: RAFT_MESSAGES, ...allMarked(checked, 'unrecorded'), facts: factsOf(evidence) };
  const remarks = remarksOf(evidence);
  const say = (...sentences: string[]) => [...sentences, ...remarks].join(' ');
  const notJudged = (summary: string, reason: 'undecided' | 'thin-evidence'): CheckResult =>
    isAsked
      ? { ...base, verdict: 'unknown', reason, summary }
      : { ...base, verdict: 'valid', caveat: 'not-judged', summary };
  const others = `unrecognized message types: ${[...tally.otherTypes].join(', ')}`;

  if (tally.judged === 0) {
    if (!isAsked && workload !== 'lin-kv' && tally.unreadable === 0) return undefined;
    if (tally.others + tally.unreadable === 0)
      return notJudged(
        'No messages were checked: the nodes sent each other no messages of their own protocol.',
        'thin-evidence',
      );
    const which = isAsked ? 'the mapping' : "the names of Maelstrom's Raft tutorial";
    const why = `No messages were checked: none matches ${which}${tally.others > 0 ? ` (${others})` : ''}.`;
    return notJudged(isAsked ? say(why) : say(why, `${HOW}.`), 'undecided');
  }
  if (translator.others.ofInstance !== undefined) {
    const why = `their field \`${translator.others.ofInstance}\` suggests several instances of Raft, and Assay can check only one`;
    return { ...notJudged(`No messages were checked: ${why}.`, 'undecided'), facts: {} };
  }

  const proven = checked.anomalies.filter((anomaly) => isProven(anomaly, evidence));
  if (proven.length > 0) {
    // List a broken safety property first, then the broken rules that led to it. Leave out properties whose violation
    // is not proven.
    const worst = proven.find(({ kind }) => SAFETY.has(kind)) ?? (proven[0] as Anomaly);
    const isShown = (anomaly: Anomaly) => proven.includes(anomaly) || (!isAsked && !SAFETY.has(anomaly.kind));
    const anomalies = [worst, ...checked.anomalies.filter((anomaly) => anomaly !== worst && isShown(anomaly))];
    const rules = [...new Set(anomalies.map(({ kind }) => kind))].join(', ');
    const forgot =
      !evidence.durable && tally.firstRestartUs !== undefined && tally.firstRestartUs <= (worst.fromUs ?? 0);
    const cause = forgot
      ? [
          'Nodes had been killed in a run without --durable. Raft is safe only if nodes keep their term, vote and log across a restart.',
        ]
      : [];
    const summary = say(`The messages show a violation of Raft (${rules}): ${worst.title}.`, ...cause);
    const unproven = allMarked(
      { ...checked, anomalies: checked.anomalies.filter((each) => !isShown(each)) },
      'unrecorded',
    );
    return { checker: RAFT_MESSAGES, facts: base.facts, verdict: 'invalid', summary, ...unproven, anomalies };
  }

  const suspect = checked.anomalies.filter(({ kind }, at, all) => all.findIndex((other) => other.kind === kind) === at);
  const warnings = [
    ...suspect.map(({ kind, title }) => `Possible violation of ${kind}: ${title}.`),
    ...(suspect.length > 0 && !isAsked ? [whyNotInvalid(suspect, translator)] : []),
    ...describeExcusedSteps(checked),
  ];
  const stories = Object.fromEntries(suspect.map(({ kind, story }) => [`warning: ${kind}`, story.join(' ')]));
  const lacking = MESSAGE_KINDS.filter((kind) => !tally.read.has(kind));
  const unused = [...translator.names.unused];
  if ((lacking.length > 0 && (isAsked || warnings.length === 0)) || unused.length > 0) {
    const what =
      lacking.length > 0
        ? `Assay did not recognize any of the nodes' messages as ${lacking.join(' or ')}`
        : `Assay found no message that uses your mapping's ${unused.length === 1 ? 'name' : 'names'} for ${enumerated(unused)}`;
    const isMisnamed = lacking.length === 0 || tally.others + tally.unreadable > 0;
    const why = `${what}, so it could check only some of Raft's rules${lacking.length > 0 && tally.others > 0 ? ` (${others})` : ''}.`;
    return notJudged(
      say(why, ...warnings, ...(isMisnamed && !isAsked ? [`${HOW}.`] : [])),
      isMisnamed ? 'undecided' : 'thin-evidence',
    );
  }
  const facts = { ...base.facts, ...stories };
  if (warnings.length > 0)
    return { ...base, facts, verdict: 'valid', caveat: 'warning', summary: say(...warnings), ...firstStepOf(suspect) };
  const rules = Object.keys(facts).filter((fact) => /^(checked |in part: )/.test(fact)).length;
  const read = isAsked ? '' : ", decoded with the names from Maelstrom's tutorial,";
  const summary = say(
    `${count(tally.judged, 'message')}${read} agree with Raft (${count(rules, 'rule')} checked, using only the messages).`,
  );
  return { ...base, verdict: 'valid', ...(tally.unreadable + tally.late > 0 && { caveat: 'warning' }), summary };
}

export function firstStepOf(anomalies: readonly Anomaly[]): Pick<CheckResult, 'suspect'> {
  const steps = anomalies.flatMap(({ fromUs, nodes: [node] = [] }) =>
    fromUs === undefined ? [] : [{ timeUs: fromUs, ...(node !== undefined && { node }) }],
  );
  const [suspect] = steps.sort((left, right) => left.timeUs - right.timeUs);
  return suspect ? { suspect } : {};
}

/** Whether the finding makes the run invalid. */
function isProven(anomaly: Anomaly, { mapping, tally, translator, checked: { anomalies } }: Evidence): boolean {
  const { kind } = anomaly;
  const counted = COUNTED[kind];
  const mayBeUnread = counted !== undefined && tally.unreadable + (tally.read.has(counted) ? 0 : tally.others) > 0;
  if (mapping !== 'auto') return !mayBeUnread;
  if (kind === 'VoteOnce') return translator.others.inVotes === undefined;
  if (kind === 'ElectionSafety') return true;
  // Distrust findings after a violation of LeaderAppendOnly. If a leader appears to overwrite its own entries, the
  // nodes' indexes or terms may not mean what they do in Raft.
  const isMisread = anomalies
    .slice(0, anomalies.indexOf(anomaly))
    .some((earlier) => earlier.kind === 'LeaderAppendOnly');
  return SAFETY.has(kind) && !isMisread && !tally.votesCarryLists;
}

function whyNotInvalid(suspect: readonly Anomaly[], { others }: Translator): string {
  const why = suspect.some(({ kind }) => kind === 'VoteOnce')
    ? `The field \`${others.inVotes}\` may mark a pre-vote`
    : 'No safety property is known to be broken';
  return `${why}; with --mapping tutorial, any broken rule makes the run invalid.`;
}

/** Describes the steps that were excused because legal behaviour could explain them. */
export function describeExcusedSteps({ facts }: CheckResult): string[] {
  const excused = Object.entries(facts).filter(([fact]) => fact.startsWith('excused: '));
  return excused.map(([fact, what]) => `Possible violation of ${fact.slice('excused: '.length)}: ${what}.`);
}

function remarksOf({ tally, translator, file, checked }: Evidence): string[] {
  const { shift } = translator.indexes;
  const hasFindings = checked.anomalies.length > 0;
  return [
    tally.unreadable > 0 &&
      `${count(tally.unreadable, 'message')} could not be read. The first was ${tally.firstUnreadable}.`,
    tally.late > 0 && `The last ${count(tally.late, 'message')} were not checked: the run has too many terms.`,
    hasFindings &&
      shift !== 0 &&
      `The log indexes shown here are the nodes' own indexes ${shift > 0 ? 'plus' : 'minus'} ${Math.abs(shift)}.`,
    hasFindings &&
      file.endsAt !== undefined &&
      `${file.name} ends at line ${grouped(file.endsAt)}; later messages were still checked.`,
  ].filter((remark) => remark !== false);
}

function factsOf({ tally, file, checked }: Evidence): Record<string, number | string> {
  const { judged, others, unreadable, late } = tally;
  const counts = { judged, 'other messages': others, unreadable, ...(late > 0 && { 'not judged': late }) };
  if (judged === 0) return counts;
  // Omit the facts about what the nodes should record: here they record nothing, since the trace comes from their
  // messages.
  const ofRules = Object.entries(checked.facts).filter(([fact]) => /^(checked |in part: |excused: |[A-Z])/.test(fact));
  const trace = file.endsAt === undefined ? file.name : `${file.name}, up to line ${file.endsAt}`;
  return { ...counts, trace, ...Object.fromEntries(ofRules) };
}
