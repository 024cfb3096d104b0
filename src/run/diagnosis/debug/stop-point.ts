import { CRASHES_CHECK } from '../../../checkers/nodes/crashes/crashes.js';
import type { CrashEvent } from '../../../core/history/events.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, parseDurationMs, showTime } from '../../../core/kernel/units.js';
import { isTwin } from '../../../core/ports/traitors.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import { parseStep, ROUNDING_US } from '../../../results/story/step-time.js';
import { failureIn, mainFindingOf, nameOf, sameName } from '../../../results/verdict/failure.js';
import { type Finding, findingsOf, provenAtUs } from '../../../results/verdict/findings.js';
import { printedStory, type SearchStory } from './printed-story.js';

/** Where a replay is to stop. `why` and `nodes` are as in a `Stop`. */
export type StopPoint =
  /** After all events up to this time. */
  | { readonly kind: 'time'; readonly timeUs: Micros; readonly why: string; readonly nodes: readonly NodeId[] }
  /** `hasError` if the run is known to end with an error. */
  | { readonly kind: 'end'; readonly why: string; readonly nodes: readonly NodeId[]; readonly hasError?: boolean }
  /** `afterUs` is the time of the node's crash before this one. */
  | { readonly kind: 'crash'; readonly crash: CrashEvent; readonly afterUs: Micros; readonly why: string }
  /** The `nth` entry into a function, or line of a log with this text, counted over all nodes unless one is named. */
  | {
      readonly kind: 'function' | 'log';
      readonly text: string;
      readonly node?: NodeId | undefined;
      readonly nth: number;
    };

/** A moment that only the outcome of the run can tell. */
export type OutcomeMoment =
  | { readonly kind: 'failure'; readonly name?: string }
  /** `name` is the violation whose story is meant. */
  | { readonly kind: 'step'; readonly step: number; readonly name?: string | undefined };

/** What a whole run has shown. */
export interface RunOutcome {
  readonly record: RunRecord;
  readonly crashes: readonly CrashEvent[];
  readonly stories?: readonly SearchStory[];
}

const FORMS = 'Pass a time (1.25s), a step of the story (step:3), function:NAME, log:TEXT or violation:NAME.';

/**
 * The moment that `--at`, `--node` and `--nth` name.
 *
 * @throws AssayError `bad-argument`
 */
export function parseStopPoint({
  at,
  node,
  nth,
}: {
  at?: string | undefined;
  node?: string;
  nth?: number;
}): StopPoint | OutcomeMoment {
  const [, kind, text = ''] = /^(step|function|log|violation):(.+)$/s.exec(at ?? '') ?? [];
  if (kind === 'function' || kind === 'log') {
    if (node === undefined || !isTwin(node)) return { kind, text, node, nth: nth ?? 1 };
    const wayOut = `The report has the times of the lines in nodes/${node}.log. Pass one of those times: --at 1.25s.`;
    throw new AssayError('unsupported', `--at ${kind}: does not watch twins, such as ${node}`, wayOut);
  }
  if (nth !== undefined) {
    const wayOut = 'Add --at function:NAME or --at log:TEXT.';
    throw new AssayError('bad-argument', '--nth needs a function or a log line to count', wayOut);
  }
  if (at === undefined) return { kind: 'failure' };
  if (kind === 'violation') return { kind: 'failure', name: text };
  if (kind === 'step' && /^[1-9]\d*$/.test(text)) return { kind, step: Number(text) };
  // A bare number could be a time or a step.
  const ms = /[a-z]$/.test(at) ? parseDurationMs(at.replace(/(?<=\d) (?=[a-z]+$)/, '')) : undefined;
  if (ms === undefined) throw new AssayError('bad-argument', `--at cannot be "${at}"`, FORMS);
  const timeUs = Math.round(ms * 1000);
  return { kind: 'time', timeUs: timeUs % 1000 === 0 ? timeUs + ROUNDING_US : timeUs, why: 'as asked', nodes: [] };
}

/** @throws AssayError `bad-argument` if the run has no such step or violation */
export function resolveMoment(outcome: RunOutcome, asked: OutcomeMoment): StopPoint {
  const named = asked.name === undefined ? undefined : findingNamed(outcome.record, asked.name);
  return asked.kind === 'step' ? stepOf(outcome, asked.step, named) : failureOf(outcome, named);
}

/**
 * The moment without the outcome of a run. The doctor's steps have none: they end when one has failed.
 *
 * @throws AssayError `bad-argument` for a step or a violation
 */
export function stopPointWithoutRun(asked: StopPoint | OutcomeMoment): StopPoint {
  if (asked.kind !== 'step' && asked.kind !== 'failure') return asked;
  if (asked.kind === 'failure' && asked.name === undefined)
    return { kind: 'end', why: 'where the doctor has stopped', nodes: [] };
  const wayOut = 'Leave out --at, or give a time (1.25s), function:NAME or log:TEXT.';
  throw new AssayError('bad-argument', 'a run of `assay doctor` has no story and no violation to stop at', wayOut);
}

function findingNamed({ checks }: RunRecord, name: string): Finding {
  const all = findingsOf(checks).flatMap((each) =>
    [each.anomaly, ...each.others].map((anomaly) => ({ ...each, anomaly })),
  );
  const found =
    all.find((each) => nameOf(failureIn(each)) === name) ?? all.find(({ anomaly }) => sameName(anomaly.kind, name));
  if (found) return found;
  const names = [...new Set(all.map(({ anomaly }) => anomaly.kind))];
  const wayOut =
    names.length > 0 ? `It has ${enumerated(names)}.` : 'The run has no violations. Pass another moment with --at.';
  throw new AssayError('bad-argument', `the run has no violation "${name}"`, wayOut);
}

function failureOf({ record, crashes }: RunOutcome, finding = mainFindingOf(record)): StopPoint {
  const { error, verdict } = record;
  const hasError = error !== undefined;
  if (!finding) {
    const why = error
      ? `where the run ended with an error: ${error.message.split('\n', 1)[0]}`
      : `at the end of the run${verdict === 'invalid' ? '' : ', which has no violation'}`;
    return { kind: 'end', why, nodes: [], hasError };
  }
  const { checker, anomaly } = finding;
  const { title, nodes = [] } = anomaly;
  const timeUs = provenAtUs(anomaly);
  const crash = crashes.find((each) => checker === CRASHES_CHECK && each.timeUs === timeUs && each.node === nodes[0]);
  if (crash) return atCrash(crash, crashes, `at the crash: ${title}`);
  return Number.isFinite(timeUs)
    ? { kind: 'time', timeUs, why: `at the violation: ${title}`, nodes }
    : { kind: 'end', why: `at the end of the run, where the violation is detected: ${title}`, nodes, hasError };
}

function atCrash(crash: CrashEvent, all: readonly CrashEvent[], why: string): StopPoint {
  const earlier = all.filter(({ node, timeUs }) => node === crash.node && timeUs < crash.timeUs);
  return { kind: 'crash', crash, afterUs: Math.max(-1, ...earlier.map(({ timeUs }) => timeUs)), why };
}

function stepOf(outcome: RunOutcome, step: number, wanted: Finding | undefined): StopPoint {
  const story = printedStory(outcome.record, outcome.stories ?? [], wanted);
  if (!story?.steps.length) {
    const message = `--at step:${step} needs a story, and this run has none`;
    throw new AssayError('bad-argument', message, 'Only a run with a violation has a story. Pass a time: --at 1.25s.');
  }
  const { steps, finding } = story;
  if (step > steps.length) {
    const message = `--at step:${step} is beyond the story, which has ${count(steps.length, 'step')}`;
    throw new AssayError('bad-argument', message, `Pass a step from 1 to ${steps.length}.`);
  }
  const provenUs = provenAtUs(finding.anomaly);
  const { timeUs, text } = parseStep(steps[step - 1] as string, provenUs);
  const isFailure =
    text.startsWith('In the end, ') || (step === steps.length && showTime(timeUs ?? 0) === showTime(provenUs));
  if (timeUs === undefined || isFailure) return failureOf(outcome, finding);
  const nodes = [...new Set(text.match(/\bn\d+\b/g))];
  const crash = outcome.crashes.find((each) => showTime(each.timeUs) === showTime(timeUs) && each.node === nodes[0]);
  if (crash) return atCrash(crash, outcome.crashes, `at step ${step}: ${text}`);
  return { kind: 'time', timeUs: timeUs + ROUNDING_US, why: `after step ${step}: ${text}`, nodes };
}

/** The flag that stops a replay after all that a report shows at this time: `--at 1.250s`. */
export function atFlag(timeUs: Micros): string {
  return `--at ${showTime(timeUs).replace(' ', '')}`;
}
