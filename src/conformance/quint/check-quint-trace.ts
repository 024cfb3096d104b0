import { join, resolve } from 'node:path';
import type { CheckResult, Verdict } from '../../core/contracts/checker.js';
import { count, grouped } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { notUsed } from '../../core/kernel/notes.js';
import { isFolder, recordedFile, TRACE_FILE } from '../../core/reading/recorded-file.js';
import { type CheckerOptions, checkEvents } from './checker.js';
import { eventsOf, eventsOfItf, itfStatesOf, type QuintEvent, type Recorded, readRecords } from './events.js';
import { type Converted, convertRaft, isOwnTrace } from './reference-raft.js';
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
  const recorded: Recorded[][] = [];
  for (const name of names) recorded.push(await readRecords(name, notes));
  const converted = recorded.length === 1 && recorded.every(isOwnTrace) ? convertRaft(recorded.flat()) : undefined;
  const files = converted
    ? [converted.events]
    : names.map((name, place) => eventsIn(name, recorded[place] ?? [], names.length, options, notes));
  const nodes = [...new Set(files.flat().flatMap(({ node }) => node ?? []))].sort();
  requireNodes(nodes, options.nodes, notes);
  const check = converted
    ? checkConverted(converted, options, notes)
    : checkEvents(new QuintSpecification(options.spec, options), files, options, notes);
  const events = (converted ? recorded : files).flat().length;
  return { file: names.join(', '), verdict: check.verdict, nodes, events, checks: [check], notes };
}

/**
 * Checks a Raft trace that was converted to Quint actions. If the conversion stopped early, the rest is unchecked, so a
 * valid verdict becomes unknown.
 */
export function checkConverted(converted: Converted, options: QuintTraceOptions, notes: string[]): CheckResult {
  const { events, constants, read, used, end } = converted;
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
      `the trace has steps of Assay's Raft, which are converted only to the actions of spec/raft/raft.qnt`,
      `Name that file or a copy of it, or convert the trace to the actions of ${options.spec}.`,
    );
  }
  notes.push(
    `converted ${grouped(used)} of ${count(read, 'event')} to ${count(events.length, 'step')} of plain Raft; the others change no term, vote or log, and were not checked (\`assay docs quint\`)`,
  );
  const check = checkEvents(specification, [events], options, notes);
  if (end === undefined || check.verdict !== 'valid') return check;
  return {
    ...check,
    verdict: 'unknown',
    reason: 'undecided',
    summary: `The check ends at ${end}. Up to there: ${check.summary}`,
  };
}

function requireNodes(nodes: readonly string[], most: number | undefined, notes: string[]): void {
  if (most === undefined || nodes.length === most) return;
  if (nodes.length > most) {
    const message = `the trace mentions ${count(nodes.length, 'node')} (${nodes.join(', ')}), more than --nodes ${most}`;
    throw new AssayError('bad-argument', message, 'Leave --nodes out, or give the number of nodes of the cluster.');
  }
  notes.push(notUsed(`--nodes ${most}`, 'the specification says which nodes there are'));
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
