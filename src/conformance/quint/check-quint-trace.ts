import { statSync } from 'node:fs';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { ActionEvent } from '../follow/events.js';
import { eventsOfFiles } from '../follow/itf.js';
import {
  type ConvertedTrace,
  conversionNote,
  convertedIfReference,
  withUncheckedRest,
} from '../follow/reference-raft.js';
import { checkRun, coverageOf, pathOf } from '../follow/run-trace.js';
import { checkFiles, type TraceCheckResult, type TraceFacts, type TraceFile } from '../follow/trace-files.js';
import { type CheckerOptions, checkEvents } from './checker.js';
import { type ModuleChoice, QuintSpecification } from './specification.js';

export interface QuintTraceOptions extends ModuleChoice, CheckerOptions, TraceFacts {
  /** Path of the Quint file. */
  readonly spec: string;
}

export interface QuintRunOptions extends Omit<QuintTraceOptions, 'spec' | keyof TraceFacts> {
  /** The Quint file: a path relative to the working directory, or a file URL. */
  readonly quint: string | URL;
}

/** Cache of the last specification. Loading takes seconds, and all runs of a campaign use the same one. */
let loaded: { readonly key: string; readonly specification: QuintSpecification } | undefined;

/**
 * Checks a trace against a Quint specification. The trace is one file of events or several, or one file in ITF.
 *
 * @throws AssayError if Quint is not installed, or if a file, a name or a value is wrong; with file and line
 */
export function checkQuintTrace(targets: readonly string[], options: QuintTraceOptions): Promise<TraceCheckResult> {
  const load = () => new QuintSpecification(options.spec, options);
  return checkFiles(targets, options, (files, notes) => judge(files, options, load, notes).check);
}

/**
 * Checks the trace of a run.
 *
 * @param inOrder whether the events of all nodes are in their true order. If not, the check searches for an order.
 * @throws as {@link checkQuintTrace}
 */
export function checkQuintRun(
  trace: readonly TraceEvent[],
  { quint, ...settings }: QuintRunOptions,
  inOrder: boolean,
): Promise<CheckResult> {
  const options = { ...settings, spec: pathOf(quint) };
  return checkRun(trace, inOrder, (files, notes) => {
    const { check, events } = judge(files, options, () => cached(options), notes);
    return { ...check, coverage: coverageOf(events) };
  });
}

function judge(
  files: readonly TraceFile[],
  options: QuintTraceOptions,
  load: () => QuintSpecification,
  notes: string[],
): { check: CheckResult; events: readonly ActionEvent[] } {
  const converted = convertedIfReference(files);
  if (converted) return { check: checkConverted(converted, options, notes), events: converted.events };
  const { init = 'init', step = 'step' } = options;
  const events = eventsOfFiles(files, { init, step }, notes);
  return { check: checkEvents(load(), events, options, notes), events: events.flat() };
}

function checkConverted(converted: ConvertedTrace, options: QuintTraceOptions, notes: string[]): CheckResult {
  const { events, constants } = converted;
  let specification: QuintSpecification;
  try {
    specification = new QuintSpecification(options.spec, {
      ...options,
      constants: { ...constants, ...options.constants },
    });
  } catch (error) {
    const isOther =
      error instanceof AssayError &&
      Object.keys(constants).some((name) => error.message.startsWith(`--const ${name}: the module`));
    if (!isOther) throw error;
    throw new AssayError(
      'bad-argument',
      `the trace has steps of Assay's Raft, and Assay can convert them only to the actions of spec/raft/raft.qnt`,
      `Pass that file or a copy of it to --spec, or convert the trace to the actions of ${options.spec}.`,
    );
  }
  notes.push(conversionNote(converted, events.length, 'quint'));
  return withUncheckedRest(converted, checkEvents(specification, [events], options, notes));
}

function cached(options: QuintTraceOptions): QuintSpecification {
  const key = JSON.stringify([options, statSync(options.spec, { throwIfNoEntry: false })?.mtimeMs]);
  if (loaded?.key !== key) loaded = { key, specification: new QuintSpecification(options.spec, options) };
  return loaded.specification;
}
