import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { isEachPlaceDistinct } from '../../checkers/nodes/crashes/crashes.js';
import { JUDGED_BY, LIKELY_CAUSE } from '../../core/contracts/checker.js';
import { STREAMS } from '../../core/contracts/program.js';
import { count } from '../../core/kernel/count.js';
import { isWrongInput } from '../../core/kernel/errors.js';
import { withoutJson } from '../../core/kernel/log-lines.js';
import { groupBy } from '../../core/kernel/maps.js';
import { formatDuration, type Micros, showTime } from '../../core/kernel/units.js';
import type { RunRecord } from '../store/run-record.js';
import { describeCaveats } from './marks.js';
import { restsOnStatusAlone, STATUS_ONLY_NOTE } from './status-alone.js';

type Check = RunRecord['checks'][number];
type Anomaly = Check['anomalies'][number];

/** All anomalies of one kind that one checker found, reported as one. Crashes and assertions must also have the same place. */
export interface Finding {
  readonly checker: string;
  /** The earliest of them. */
  readonly anomaly: Anomaly;
  /** The others, in the order of time. */
  readonly others: readonly Anomaly[];
  /** How often it happened. A checker of traces describes only the first few, and counts all in its facts. */
  readonly times: number;
  /** Whether `times` counts only what the checker lists. Most list the first few, or stop at the first of each key. */
  readonly isLowerBound?: boolean;
}

/**
 * A run's findings in time order. That puts the cause before its effects, because a node breaks a rule before clients
 * see the result.
 */
export function findingsOf(checks: readonly Check[]): Finding[] {
  // Several workloads may have the same checker. A rule that they all break is one finding.
  const findings = [...groupBy(checks, (check) => (check.workload ? check.checker : check)).values()].flatMap(
    (same) => {
      const { checker, facts } = same[0] as Check;
      const anomalies = same.flatMap((check) => check.anomalies);
      const kinds = groupBy(anomalies, ({ kind, place }) => (isEachPlaceDistinct(checker) ? `${kind} ${place}` : kind));
      return [...kinds.values()].map((alike): Finding => {
        const [anomaly, ...others] = sortByTime(alike, (each) => each) as [Anomaly, ...Anomaly[]];
        const counted = isRule(anomaly.kind) ? facts[anomaly.kind] : undefined;
        return typeof counted === 'number'
          ? { checker, anomaly, others, times: Math.max(alike.length, counted) }
          : { checker, anomaly, others, times: alike.length, isLowerBound: true };
      });
    },
  );
  return sortByTime(findings, ({ anomaly }) => anomaly);
}

/** "74 times", "at least 3 times". With `isBesideFirst`: "at least 2 more times". */
export function describeTimes({ times, isLowerBound }: Finding, { isBesideFirst = false } = {}): string {
  return `${isLowerBound ? 'at least ' : ''}${isBesideFirst ? count(times - 1, 'more time') : count(times, 'time')}`;
}

type Judged = Pick<RunRecord, 'verdict' | 'checks' | 'error' | 'reproduced'> & Partial<Pick<RunRecord, 'options'>>;

/**
 * The findings in the order in which a run tells them: the first, if it is a broken rule; the worst harm to clients; and
 * then the others by time. Lost data is worse than any other wrong answer. A shrunk run is about one failure, so it keeps the order of its story.
 */
export function worstFindingsFirst({ checks, options }: Pick<Judged, 'checks' | 'options'>): Finding[] {
  const findings = findingsOf(checks);
  const harms = options?.schedule?.shows ? [] : findings.filter(isWrongAnswer);
  const worst = harms.find(({ anomaly }) => anomaly.kind.startsWith('lost')) ?? harms[0];
  const cause = findings.slice(0, 1).filter(isBrokenRule);
  return [...new Set([...cause, ...(worst ? [worst] : []), ...findings])];
}

export function isWrongAnswer({ checker, anomaly }: Pick<Finding, 'checker' | 'anomaly'>): boolean {
  return anomaly.operations.length > 0 && !LIVENESS_CHECKS.includes(checker) && !isEachPlaceDistinct(checker);
}

/** Anomalies of transactions, such as `G1c`, are named like rules but are wrong answers. */
export function isBrokenRule(finding: Pick<Finding, 'checker' | 'anomaly'>): boolean {
  return isRule(finding.anomaly.kind) && !isWrongAnswer(finding);
}

/** The sentences with which a run opens, in the terminal, the page and the JSON. */
export function openingSentences(record: Judged): string[] {
  return verdictSentences(record, worstFindingsFirst(record));
}

/**
 * The reason for a verdict in sentences: the first of the findings and what came with it, or what is missing. By default
 * that is the earliest, after which a campaign names the failure.
 */
export function verdictSentences(record: Judged, findings: readonly Finding[] = findingsOf(record.checks)): string[] {
  // Add the checks' likely causes, unless the run is valid or its error already explains why it is unknown.
  const isExplained = record.verdict === 'valid' || (record.verdict === 'unknown' && record.error !== undefined);
  const causes = isExplained ? [] : record.checks.flatMap(({ facts }) => facts[LIKELY_CAUSE] ?? []).map(String);
  return [...reasonsOf(record, findings), ...causes, ...(record.reproduced === false ? [NOT_REPRODUCED_NOTE] : [])].map(
    withoutJson,
  );
}

export const NOT_REPRODUCED_NOTE =
  'This happened in only one of two runs with the same seed, so a replay may not show it. Nodes and clients must take time and randomness only from their context.';

/** In stored runs of `maelstrom test` up to 1.0: marks a check that passed with too little evidence. */
export const THIN_EVIDENCE_NOTE = 'thinEvidence';

function reasonsOf({ verdict, checks, error }: Judged, findings: readonly Finding[]): string[] {
  const decisive = checks.filter((check) => check.verdict === verdict).map(({ summary }) => summary);
  switch (verdict) {
    case 'valid': {
      const opening = checks.some(({ facts }) => THIN_EVIDENCE_NOTE in facts)
        ? 'No violation was found, but the run tested little: `assay run` would call it unknown.'
        : 'No violation was found, and the evidence is sufficient.';
      return [opening, ...describeCaveats(checks)];
    }
    case 'unknown':
      return error
        ? ['The run did not finish.', describeError(error)]
        : ['No violation was found, but there is too little evidence to call the run valid.', ...decisive.slice(0, 1)];
    case 'invalid': {
      const [cause, ...later] = findings;
      if (cause === undefined) return decisive.slice(0, 1);
      const effect = effectOf(cause, later, checks);
      const sentences = [describeFinding(cause)];
      const { answers, faults } = cause.anomaly.circumstances ?? {};
      // Add `answers` first: it says "The answer", so it must directly follow the anomaly that it refers to.
      if (answers) sentences.push(answers);
      if (effect) sentences.push(`${timeBetween(cause, effect)}: ${effect.title}.`);
      if (!answers && effect?.circumstances?.answers) sentences.push(effect.circumstances.answers);
      // A wrong answer has its proof in the history, so only its story tells what the node reported.
      if (cause.anomaly.operations.length === 0) sentences.push(...nodeStatementsOf(cause.anomaly));
      if (restsOnStatusAlone(checks)) sentences.push(STATUS_ONLY_NOTE);
      // The faults are those of the cause, so they must not follow a later effect.
      if (faults) sentences.splice(answers ? 2 : effect ? 1 : sentences.length, 0, faults);
      if (isWrongAnswer(cause)) {
        // What came first may have caused it, and a crash is a bug of its own.
        const [earliest] = sortByTime([...later, cause], ({ anomaly }) => anomaly);
        const crash = later.find(({ checker }) => isEachPlaceDistinct(checker));
        const untold = later.filter((each) => (each === earliest || each === crash) && each.anomaly !== effect);
        sentences.push(...untold.map(describeFinding));
      }
      // Append the summary of the check of streams. A flood of output or unread input may be the cause, and only that
      // check names the node.
      return [
        ...sentences,
        ...checks.flatMap((each) => (each.checker === STREAMS && each.verdict === 'unknown' ? [each.summary] : [])),
      ];
    }
  }
}

/**
 * The cause given for a run that ended early. No checker is named, because the early end is what left them undecided.
 */
export const STOPPED_EARLY_CAUSE = 'an early stop';

/** A short name for the cause of a verdict that is not valid: the kind of the first anomaly, or the undecided checker. */
export function causeNameOf({ verdict, checks, error }: Judged): string | undefined {
  if (error && verdict === 'unknown') return STOPPED_EARLY_CAUSE;
  const [cause] = verdict === 'invalid' ? findingsOf(checks) : [];
  return cause?.anomaly.kind ?? checks.find((check) => verdict !== 'valid' && check.verdict === verdict)?.checker;
}

/** The effect of the cause that clients saw. If they saw none, the worst anomaly that the same checker found. */
function effectOf(cause: Finding, later: readonly Finding[], checks: readonly Check[]): Anomaly | undefined {
  const seen = later.find(({ anomaly }) => anomaly.operations.length > 0);
  if (seen || cause.anomaly.operations.length > 0) return seen?.anomaly;
  const worst = checks.find(({ checker, anomalies }) => checker === cause.checker && anomalies[0])?.anomalies[0];
  return worst?.kind === cause.anomaly.kind ? undefined : worst;
}

/** Rules of a specification are named like `CommitQuorum`, other kinds of anomalies like `stale-read`. */
export function isRule(kind: string): boolean {
  return /^[A-Z]/.test(kind);
}

/** What the nodes themselves said about the anomaly, in sentences. */
export function nodeStatementsOf({ circumstances: { reports, logs } = {} }: Anomaly): string[] {
  return [reports, logs].flatMap((sentences) => (sentences ? withoutJson(sentences) : []));
}

/** The sentence of the story that quotes the broken rule: "FollowerCommit (Figure 2): If leaderCommit > commitIndex, …". */
export function quotedRuleOf({ kind, story }: Anomaly): string | undefined {
  return story.find((sentence) => [' (', ': '].some((next) => sentence.startsWith(kind + next)));
}

export function brokenRuleClause({ kind }: Anomaly): string {
  return isRule(kind) ? `, which breaks ${kind}` : '';
}

/** The anomaly in a sentence, with its time. Titles of anomalies that clients saw already contain times. */
export function describeFinding({ checker, anomaly }: Pick<Finding, 'checker' | 'anomaly'>): string {
  const { title, operations, fromUs } = anomaly;
  const isDated = operations.length > 0 || fromUs === undefined || / at [\d.]+ s\b/.test(title);
  return `${isDated ? capital(title) : `At ${showTime(toldAtUs(anomaly, checker))}, ${title}`}${brokenRuleClause(anomaly)}.`;
}

/** A standstill is dated by its start. A contradiction is dated by its second half: until then, nothing was wrong. */
function toldAtUs(anomaly: Anomaly, checker: string): Micros {
  return LIVENESS_CHECKS.includes(checker) ? orderOf(anomaly) : provenAtUs(anomaly);
}

function timeBetween({ checker, anomaly }: Finding, effect: Anomaly): string {
  const us = toldAtUs(effect, checker) - toldAtUs(anomaly, checker);
  return us > 0 && Number.isFinite(us) ? `${formatDuration(us)} later` : 'Also';
}

/** When an anomaly becomes visible: for operations when they return, for a node's step when it is taken. */
export function shownAtUs({ operations, fromUs, toUs }: Anomaly): Micros | undefined {
  return operations.length > 0 ? (toUs ?? fromUs) : fromUs;
}

/** The time by which the violation is proven. Infinity if that is known only at the end of the run. */
export function provenAtUs({ fromUs, toUs }: Anomaly): Micros {
  return toUs ?? fromUs ?? Number.POSITIVE_INFINITY;
}

/** The sort key of an anomaly. Those without a time come last. */
function orderOf(anomaly: Anomaly): number {
  return shownAtUs(anomaly) ?? Number.POSITIVE_INFINITY;
}

/** Sorts items by time. The sort is stable. */
export function sortByTime<Item>(items: readonly Item[], anomalyOf: (item: Item) => Anomaly): Item[] {
  const timed = items.map((item) => ({ item, atUs: orderOf(anomalyOf(item)) }));
  // Test for equality first, because Infinity minus Infinity is NaN.
  return timed.sort((left, right) => (left.atUs === right.atUs ? 0 : left.atUs - right.atUs)).map(({ item }) => item);
}

/** One sentence, from the first line of the error's message. */
export function describeError({ code, message }: NonNullable<RunRecord['error']>): string {
  const [firstLine = ''] = message.split('\n', 1);
  return `${isWrongInput({ code }) ? 'Assay cannot run this configuration' : 'Assay stopped'}: ${firstLine.replace(/[.\s]+$/, '')}.`;
}

function capital(text: string): string {
  return /^(process|no|the|every|all|a|an) /.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
}

/** Describes how often a failure recurred in runs that cannot be replayed exactly. */
export function describeRecurrence({ failed, runs }: { readonly failed: number; readonly runs: number }): string {
  const often = `The failure came back in ${failed} of ${count(runs, 'repetition')}.`;
  return failed > 0
    ? often
    : `${often} The violation still counts: outside the simulator it depends on timing, and the first run's history is kept as evidence.`;
}

/**
 * Says in one sentence whether a user's specification was executed. Empty if the user chose no specification for the
 * system.
 */
export function describeSpecificationUse(checks: RunRecord['checks']): string[] {
  return [...new Set(checks.flatMap(({ facts }) => facts[JUDGED_BY] ?? []).map(String))];
}
