import {
  allMarked,
  type Checker,
  type CheckResult,
  JUDGED_BY,
  markedIn,
  worstVerdict,
} from '../../core/contracts/checker.js';
import { joinedProperties } from '../../core/contracts/trace-properties.js';
import type { FaultEvent } from '../../core/history/events.js';
import { IgnoredCounts } from '../../core/history/ignored.js';
import { Timeline } from '../../core/history/timeline.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { encodeTraceEvent } from '../../core/history/trace-codec.js';
import { UnknownTraceNames } from '../../core/history/trace-vocabulary.js';
import { ETCD_FORMAT_STEP } from '../../core/history/written-steps.js';
import { PossibleRestarts } from './possible-restarts.js';
import { type SurveyedProtocol, TraceVocabulary } from './trace-vocabulary.js';

/** Finds out what a trace records, and chooses the checkers for it. */
export interface TraceInspector {
  /** @param line the event's line in the run's trace */
  note(event: TraceEvent, line: number): void;
  /** Called if the steps were read from the events of etcd-io/raft. */
  noteEtcd?(): void;
  /**
   * Called after the last event. Returns the checkers if the trace is complete. Otherwise returns what it lacks, such
   * as "it has no event Execute".
   */
  finish(timeline: Timeline, restarts: PossibleRestarts): Checker[] | string;
  /** Checks an incomplete trace as far as possible. Absent if the protocol has no such check. */
  checkPartial?(events: Iterable<NumberedEvent>): CheckResult;
}

export type NumberedEvent = readonly [event: TraceEvent, line: number];

/** The file in which a run stores its trace. */
export const RUN_TRACE_FILE = 'trace.ndjson';

export const EMPTY_TRACE_MESSAGE = 'The trace is empty, so no step was checked.';

/**
 * Checks the trace of a user's implementation of a built-in protocol.
 *
 * The checkers for complete traces would mistake an unrecorded step for one that was never taken. So this checker
 * buffers the trace until the end, when it is clear what the nodes record. A refused step counts as a violation only if
 * every kind of step, message or field that could explain it occurs somewhere in the trace.
 *
 * Steps that the protocol does not define are the user's own: they are skipped, and named in the summary.
 */
export function autoSelectingChecker(protocol: SurveyedProtocol, survey: TraceInspector): Checker {
  const name = `${protocol}-steps`;
  const unknown = new UnknownTraceNames(protocol);
  const own = new IgnoredCounts();
  const words = new TraceVocabulary();
  /**
   * Serialized at once, because a node may mutate a list after recording it. Undefined for a step that the protocol
   * does not define.
   */
  const lines: (string | undefined)[] = [];
  const faults: FaultEvent[] = [];
  const restarts = new PossibleRestarts();
  function* events(): Generator<NumberedEvent> {
    for (const [index, text] of lines.entries()) if (text !== undefined) yield [JSON.parse(text), index + 1];
  }
  function checkPartial(lack: string): CheckResult {
    const summary = `No step was checked, because ${protocol} needs a complete trace: ${lack}.`;
    const partial = survey.checkPartial?.(events());
    const instead = partial ? `; ${partial.checker} checked the steps,` : ',';
    const facts = {
      ...partial?.facts,
      [JUDGED_BY]: `The specification ${protocol} was not executed${instead} because ${lack}.`,
    };
    return { ...(partial ?? { checker: name, verdict: 'unknown', summary, anomalies: [] }), facts };
  }
  const executed = (result: CheckResult): CheckResult => ({
    ...result,
    facts: { ...result.facts, [JUDGED_BY]: `The specification ${protocol} was executed.` },
  });
  async function judge(budgetMs: number): Promise<CheckResult> {
    const timeline = new Timeline();
    for (const fault of faults) timeline.observe(fault);
    const checkers = survey.finish(timeline, restarts);
    if (typeof checkers === 'string') return checkPartial(checkers);
    for (const fault of faults) for (const each of checkers) each.afterFault?.(fault);
    const complete = await checkComplete(name, checkers, events(), budgetMs).catch((error) => {
      if (words.missing(protocol, []).length === 0) throw error;
      return undefined;
    });
    if (complete?.verdict === 'valid') return executed(complete);
    const missing = words.missing(protocol, complete?.anomalies ?? []);
    if (complete !== undefined && missing.length === 0) return executed(complete);
    const lack = `the nodes never recorded ${missing.join(', ')}`;
    const anomalies = complete?.anomalies ?? [];
    const checked = checkPartial(lack);
    const partial = { ...checked, ...markedIn([checked, allMarked({ anomalies }, 'unrecorded')]) };
    const [refused] = anomalies;
    if (refused === undefined || partial.verdict === 'invalid') return partial;
    const warning = `Possible violation of ${refused.kind}: ${refused.title}. The trace does not prove it, because ${lack}. If the nodes record everything, set \`complete: true\` in \`specification\`.`;
    return partial.verdict === 'valid'
      ? { ...partial, summary: `${warning} ${partial.summary}`, caveat: 'warning' }
      : { ...partial, summary: warning, lacks: lack };
  }
  return {
    name,
    reads: 'trace',
    class: 'safety',
    observe(event) {
      if (event.kind !== 'trace') return;
      if ((event.name as string) === ETCD_FORMAT_STEP) {
        lines.push(undefined);
        return survey.noteEtcd?.();
      }
      const isKnown = unknown.hasStep(event.name);
      const text = isKnown ? encodeTraceEvent(event) : undefined;
      const line = lines.push(text);
      if (text === undefined) return own.add(event.name, RUN_TRACE_FILE, line);
      const stored = JSON.parse(text);
      if (stored.name !== 'State') unknown.note(stored, RUN_TRACE_FILE, line);
      survey.note(stored, line);
      words.note(stored);
    },
    observeHistory: (event) => restarts.observe(event),
    afterFault: (event) => void faults.push(event),
    async conclude(budgetMs) {
      if (lines.length === 0)
        return { checker: name, verdict: 'unknown', summary: EMPTY_TRACE_MESSAGE, anomalies: [], facts: {} };
      const result = await judge(budgetMs);
      const notes = [...own.notes(`did not check steps that ${protocol} does not have`), ...unknown.notes()];
      if (notes.length === 0) return result;
      const summary = [result.summary, ...notes.map((note) => `Assay ${note}.`)].join(' ');
      return { ...result, summary, ...(result.verdict === 'valid' && { caveat: 'warning' }) };
    },
  };
}

/** Runs all checkers, and merges their results into one. The worst verdict decides. */
async function checkComplete(
  checker: string,
  checkers: readonly Checker[],
  events: Iterable<NumberedEvent>,
  budgetMs: number,
): Promise<CheckResult> {
  for (const [event] of events) for (const each of checkers) each.observe(event);
  const results: CheckResult[] = [];
  for (const each of checkers) results.push(await each.conclude(budgetMs));
  const verdict = worstVerdict(results.map((result) => result.verdict));
  const worst = results.filter((result) => result.verdict === verdict);
  const { reason, caveat } = Object.assign({}, ...worst) as CheckResult;
  return {
    checker,
    verdict,
    ...(reason && { reason }),
    ...(caveat && { caveat }),
    summary: [...new Set(worst.map(({ summary }) => summary))].join(' '),
    anomalies: worst.flatMap(({ anomalies }) => anomalies),
    ...markedIn(results),
    properties: joinedProperties(results),
    facts: Object.assign({}, ...results.map(({ facts }) => facts)),
    // Drop the rarity, so that certification does not require snapshots or leadership transfers from an implementation
    // that has none.
    coverage: results.flatMap(({ coverage = [] }) => coverage.map(({ rarity: _, ...reached }) => reached)),
  };
}
