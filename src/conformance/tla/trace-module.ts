import { writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import type { CheckResult } from '../../core/contracts/checker.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isObject } from '../../core/kernel/is-object.js';
import { makeFolder } from '../../core/reading/files.js';
import { bigIntegerOf, type TraceRecord } from '../follow/events.js';
import { DEFAULT_MAX_STATES } from '../follow/orders.js';
import { MismatchExplainer, type PrintedStep, stepInWords } from '../follow/stories.js';
import type { TraceFile } from '../follow/trace-files.js';
import { type TraceFindings, verdictOf } from '../follow/verdict.js';
import { type Bridge, GaveUp, type Limits, withBridge } from './bridge.js';
import { runTlc } from './check-model.js';
import { CHECKER_NAME, undecidedResult } from './checker.js';
import { GeneratedModel, type ModelOptions } from './model.js';
import { describeUnsupportedNumber, toModuleRecords, unsupportedNumberBehind } from './module-values.js';
import type { Outcome, Progress } from './requests.js';
import type { Sources } from './sources.js';
import { MAX_STORY_STEPS, TlaFormatter, withRandomnessCaveat } from './telling.js';
import { describeTlcMessage, isMessageOfKind, TlcOutput } from './tlc-output.js';
import { withWarnings } from './warnings.js';

/** How a module names the file of its trace: by a variable of the environment, a constant or definition, or a path. */
export interface TraceFileSetting {
  readonly kind: 'variable' | 'constant' | 'path';
  readonly name: string;
}

/** The fields by which the events of several files are merged. */
const CLOCKS = ['order', 'ts'];

/** Finds where a module reads a trace by itself. Undefined if it reads none. */
export function findTraceFileSetting(
  sources: Sources,
  env: NodeJS.ProcessEnv = process.env,
): TraceFileSetting | undefined {
  const inlets = [...sources.text.matchAll(/\b(nd)?JsonDeserialize\s*\(([^)]*)\)/g)].flatMap(([, lines, file = '']) => {
    const word = /^\s*(\w+)\s*$/.exec(file)?.[1];
    const variable = /IOEnv(?:\.|\[")(\w+)/.exec((word && sources.definitionOf(word)) || file)?.[1];
    const path = /^\s*"(.*)"\s*$/.exec(file)?.[1];
    const name = variable ?? word ?? path;
    // A module may also read its constants from a file.
    if (name === undefined || /conf/i.test(name) || (!lines && !/trace|log/i.test(name + sources.root))) return [];
    return { kind: variable ? 'variable' : word ? 'constant' : 'path', name } as const;
  });
  return inlets.find(({ kind, name }) => kind !== 'variable' || env[name] === undefined) ?? inlets[0];
}

/**
 * Has TLC check a module that reads the trace by itself, with its own configuration. Assay watches how far it gets,
 * and checks the invariants.
 *
 * @throws AssayError if the module does not load, an event has null, or the files have no common order
 */
export function checkWithTraceModule(
  files: readonly TraceFile[],
  sources: Sources,
  inlet: TraceFileSetting,
  options: ModelOptions & Limits,
  notes: string[],
): Promise<CheckResult> {
  const { kind, name } = inlet;
  if (kind === 'path' && (isAbsolute(name) || name.split(/[\\/]/).includes('..'))) {
    const wayOut =
      'Move the path into a definition, such as TraceFile, so that Assay can replace the path with your trace file.';
    throw new AssayError('bad-file', `${sources.file} reads its trace from the hard-coded path ${name}`, wayOut);
  }
  const { records, misfits } = toModuleRecords(mergeByClock(files));
  const [misfit] = misfits;
  if (misfit)
    notes.push(
      `${describeUnsupportedNumber(misfit)}, so the module got ${count(misfits.length, 'such number')} as text`,
    );
  const cwd = kind === 'path' ? undefined : sources.folder;
  const traceVariable = kind === 'variable' ? name : undefined;
  return withBridge(
    { cwd, cachesConstants: !sources.text.includes('Random'), traceVariable },
    options,
    async (bridge) => {
      const file = kind === 'path' ? join(bridge.folder, name) : bridge.traceFile;
      const lines = records.map(({ json }) => JSON.stringify(json));
      makeFolder(dirname(file));
      writeFileSync(file, sources.mentions('ndJsonDeserialize') ? `${lines.join('\n')}\n` : `[${lines}]`);
      const path = kind === 'constant' && { [name]: `"${file.replaceAll('\\', '/')}"` };
      const constants = { ...options.constants, ...path };
      const evaluatedFirst = sources.definitionWith('JsonDeserialize');
      const model = new GeneratedModel(sources, { ...options, constants, evaluatedFirst }, 'search');
      const output = new TlcOutput();
      const result = await judge(bridge, model, output, { records, misfits }, notes).catch((error) => {
        if (!(error instanceof GaveUp)) throw error;
        return undecidedResult(error.message);
      });
      return withWarnings(result, [output], model, notes);
    },
  );
}

async function judge(
  bridge: Bridge,
  model: GeneratedModel,
  output: TlcOutput,
  { records, misfits }: ReturnType<typeof toModuleRecords>,
  notes: string[],
): Promise<CheckResult> {
  const { sources } = model;
  const args = ['-workers', '1', '-deadlock', '-lncheck', 'final', '-fpmem', '0.01'];
  let depth = 0;
  const onProgress = (progress: Progress) => {
    depth = progress.depth;
  };
  const scope = await runTlc(bridge, model, args, output, { toldSteps: MAX_STORY_STEPS, onProgress }).catch((error) => {
    if (!(error instanceof GaveUp) || depth === 0) throw error;
    throw new GaveUp(
      `${error.message} Until then, TLC had taken ${count(depth - 1, 'step')} for ${count(records.length, 'event')}.`,
    );
  });
  const outcome = await bridge.ask('outcome', {});
  const { log, invariants = [], first = 1, reached, undecided: undefinedInvariant } = outcome;
  const stepAt = (event: number) => stepOf(event, log ?? [], records);
  const failure = outcome.isSettled ? undefined : (undefinedInvariant?.error?.message ?? output.error?.text);
  const failedAt = undefinedInvariant?.event ?? reached;
  const misfit =
    failure && unsupportedNumberBehind(failure, failedAt ? stepAt(failedAt).event.place : undefined, misfits);
  if (misfit)
    throw new GaveUp(
      `${describeUnsupportedNumber(misfit)}, and the module uses that number. Record smaller numbers, or strings.`,
    );
  if (scope.firstStates === 0 && !output.error)
    throw new GaveUp(`${model.init ?? 'Init'} allows no state, so nothing was checked.`);

  const skipped = log ? records.length - log.length + first - 1 : 0;
  if (skipped > 0) notes.push(`the module takes no step for ${skipped} of ${count(records.length, 'event')}`);
  const result = verdictOf({
    checker: CHECKER_NAME,
    title: `${sources.root} in ${sources.file}`,
    stories: new MismatchExplainer('TLC', 'The module', DEFAULT_MAX_STATES),
    files: [log ?? records],
    invariants,
    facts: {},
    ending: endingOf(outcome, output, model, stepAt),
  });
  if (result.verdict === 'valid' && first === reached) {
    throw new GaveUp('The module begins after the last event, so it checked no event.');
  }
  return withRandomnessCaveat(result, scope.random, sources, invariants);
}

/** @throws GaveUp if TLC's result says nothing certain about the trace */
function endingOf(
  { violation, isViolated, isSettled, undecided, refusal, reached }: Outcome,
  output: TlcOutput,
  model: GeneratedModel,
  stepAt: (event: number) => PrintedStep,
): TraceFindings['ending'] {
  const telling = new TlaFormatter(model);
  if (undecided) {
    const { event, invariant } = undecided;
    const reason = telling.undecided(undecided);
    const unknownReason = { kind: 'undecided', step: stepAt(event), reason, invariant, isFirst: event === 0 } as const;
    return { kind: 'stopped', taken: Math.max(event - 1, 0), stops: [], unknownReason };
  }
  const { error } = output;
  // Modules demand with a temporal property or a postcondition that the whole trace is matched.
  const isOfAcceptance =
    error &&
    (isMessageOfKind(error, 'temporal') ||
      isMessageOfKind(error, 'postcondition') ||
      /postcondition/i.test(error.text));
  const said = error && describeTlcMessage(error.text, model);
  if (error && !isOfAcceptance && !isSettled)
    throw new GaveUp(`TLC stopped${reached ? ` at ${stepInWords(stepAt(reached))}` : ''}: ${said}`);
  if (violation && isViolated) {
    const told = telling.violation(violation, (event) => stepInWords(stepAt(event)));
    const stop = { kind: 'violation', ...told, step: stepAt(violation.event) } as const;
    return { kind: 'stopped', taken: Math.max(violation.event - 1, 0), stops: [stop] };
  }
  if (reached === undefined) {
    const lack =
      'Assay cannot tell how much of the trace the module matched, because no step reads an event with an expression like `Log[l]`.';
    const found = violation
      ? `${violation.invariant} is violated on one of several paths.`
      : 'No error has been found.';
    throw new GaveUp(`${lack} TLC says: ${said ?? found}`);
  }
  if (refusal) {
    const reasons = refusal.reasons.length > 0 ? telling.reasons(refusal.reasons) : [];
    const stop = { kind: 'refused', step: stepAt(reached), reasons, before: refusal.before, from: 1 } as const;
    return { kind: 'stopped', taken: reached - 1, stops: [stop] };
  }
  if (error) throw new GaveUp(`A behaviour explains all ${count(reached - 1, 'event')}, but TLC says: ${said}`);
  return { kind: 'followed', possible: violation && { invariant: violation.invariant, step: stepAt(violation.event) } };
}

/** The step for an event of the module's log, by its number from 1. The module may have dropped or moved events. */
export function stepOf(event: number, log: readonly unknown[], records: readonly TraceRecord[]): PrintedStep {
  const json = log[event - 1];
  const text = comparable(json);
  const earlier = log.slice(0, event - 1).filter((each) => comparable(each) === text).length;
  const record = records.filter((each) => comparable(each.json) === text)[earlier];
  const fields = { ...Object(json), ...Object(Object(json).event), ...Object(Object(json).msg) };
  const [action = event === 0 ? 'the first state' : 'the event'] = textsOf(fields, [
    'action',
    'name',
    'event',
    'function',
  ]);
  const [node] = textsOf(fields, ['node', 'nid']);
  return { event: { place: record?.place ?? `event ${event} of the module's log`, node }, action, args: [], picks: [] };
}

function textsOf(fields: Readonly<Record<string, unknown>>, names: readonly string[]): string[] {
  return names.map((name) => fields[name]).flatMap((value) => (/string|number/.test(typeof value) ? `${value}` : []));
}

/** JSON as it survives TLC, which has no order of fields. */
function comparable(json: unknown): string {
  return JSON.stringify(json ?? null, (_, value) => {
    if (!isObject(value)) return value;
    const fields = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
    return fields.length === 0 ? [] : Object.fromEntries(fields);
  });
}

/** The module reads one file, so the events of several are sorted by a clock that all of them have. */
export function mergeByClock(files: readonly TraceFile[]): readonly TraceRecord[] {
  const records = files.flatMap((file) => file.records);
  if (files.length === 1) return records;
  for (const clock of CLOCKS) {
    const times = records.map((record) => ({ record, time: timeOf(Object(record.json)[clock]) }));
    if (times.some(({ time }) => Number.isNaN(time))) continue;
    return times
      .sort((one, other) => Number(one.time > other.time) - Number(one.time < other.time))
      .map(({ record }) => record);
  }
  const problem = 'a trace module reads one file, and the events of these files have no common order';
  throw new AssayError('bad-argument', problem, 'Give each event a number in "order" or "ts", or merge the files.');
}

function timeOf(json: unknown): number | bigint {
  return typeof json === 'number' ? json : (bigIntegerOf(json) ?? Number.NaN);
}
