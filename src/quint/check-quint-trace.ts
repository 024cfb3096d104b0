import { join, resolve } from 'node:path';
import type { CheckResult, Verdict } from '../contracts/checker.js';
import { count } from '../kernel/count.js';
import { AssayError } from '../kernel/errors.js';
import { notUsed } from '../kernel/notes.js';
import { isFolder, recordedFile, TRACE_FILE } from '../store/recorded-file.js';
import { type CheckerOptions, checkEvents } from './checker.js';
import { eventsOf, eventsOfItf, itfStatesOf, type QuintEvent, type Recorded, readRecords } from './events.js';
import { type ModuleChoice, QuintSpecification } from './specification.js';

export interface QuintTraceOptions extends ModuleChoice, CheckerOptions {
  /** Path of the Quint file. */
  readonly spec: string;
  /** Largest number of nodes that the events may name. */
  readonly nodes?: number | undefined;
}

export interface CheckedQuintTrace {
  readonly file: string;
  readonly verdict: Verdict;
  readonly nodes: readonly string[];
  readonly events: number;
  readonly checks: readonly CheckResult[];
  readonly notes: readonly string[];
}

/**
 * Checks a trace against a Quint specification. The trace is one file of events or several, or one file in ITF.
 *
 * @throws AssayError if Quint is not installed, or if a file, a name or a value is wrong; with file and line
 */
export async function checkQuintTrace(
  targets: readonly string[],
  options: QuintTraceOptions,
): Promise<CheckedQuintTrace> {
  const names = targets.map((target) => recordedFile(isFolder(target) ? join(target, TRACE_FILE) : target));
  const twice = names.find((file, place) => names.findIndex((other) => resolve(other) === resolve(file)) < place);
  if (twice !== undefined) throw new AssayError('bad-argument', `${twice} is named twice`, 'Name each file once.');
  const notes: string[] = [];
  const files: QuintEvent[][] = [];
  for (const name of names) files.push(eventsIn(name, await readRecords(name, notes), names.length, options, notes));
  const events = files.flat();
  const nodes = [...new Set(events.flatMap(({ node }) => node ?? []))].sort();
  if (options.nodes !== undefined && nodes.length > options.nodes) {
    const message = `the trace mentions ${count(nodes.length, 'node')} (${nodes.join(', ')}), more than --nodes ${options.nodes}`;
    throw new AssayError('bad-argument', message, 'Leave --nodes out, or give the number of nodes of the cluster.');
  }
  if (options.nodes !== undefined && nodes.length < options.nodes) {
    notes.push(notUsed(`--nodes ${options.nodes}`, 'the specification says which nodes there are'));
  }
  const check = checkEvents(new QuintSpecification(options.spec, options), files, options, notes);
  return { file: names.join(', '), verdict: check.verdict, nodes, events: events.length, checks: [check], notes };
}

function eventsIn(
  file: string,
  records: readonly Recorded[],
  files: number,
  { init = 'init', step = 'step' }: QuintTraceOptions,
  notes: string[],
): QuintEvent[] {
  const states = itfStatesOf(records);
  if (states === undefined) return eventsOf(file, records, notes);
  if (files > 1) throw new AssayError('bad-argument', `${file} is a whole trace in ITF`, 'Check each such file alone.');
  return eventsOfItf(file, states, init, step);
}
