import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Anomaly, CheckResult } from '../../core/contracts/checker.js';
import type { Reached } from '../../core/contracts/coverage.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { TRACE_FILE } from '../../core/reading/recorded-file.js';
import { checkConverted, type QuintTraceOptions } from './check-quint-trace.js';
import { checkEvents } from './checker.js';
import { eventsOf, type QuintEvent, type Recorded } from './events.js';
import { convertRaft, isOwnTrace } from './reference-raft.js';
import { QuintSpecification } from './specification.js';

export interface QuintRunOptions extends Omit<QuintTraceOptions, 'spec' | 'nodes'> {
  /** The Quint file: a path relative to the working directory, or a file URL. */
  readonly quint: string | URL;
}

/** Cache of the last specification. Loading takes seconds, and all runs of a campaign use the same one. */
let loaded: { readonly key: string; readonly specification: QuintSpecification } | undefined;

/**
 * Checks the trace of a run as `assay spec trace` checks files.
 *
 * @param inOrder whether the events of all nodes are in their true order. If not, the check searches for an order.
 * @throws AssayError if Quint is not installed, or if a file, a name or a value is wrong
 */
export function checkQuintRun(trace: readonly TraceEvent[], given: QuintRunOptions, inOrder: boolean): CheckResult {
  const { quint, ...settings } = given;
  const options = { ...settings, spec: String(quint).startsWith('file:') ? fileURLToPath(quint) : String(quint) };
  const records = trace.map((json, index) => ({ json, line: index + 1, place: `${TRACE_FILE}, line ${index + 1}` }));
  const notes: string[] = [];
  const converted = isOwnTrace(records) ? convertRaft(records) : undefined;
  const files = converted ? [converted.events] : filesOf(records, inOrder, notes);
  const result = converted
    ? checkConverted(converted, options, notes)
    : checkEvents(load(options), files, options, notes);
  const timed = (anomaly: Anomaly): Anomaly => {
    const timeUs = trace[Number(/, line (\d+):/.exec(anomaly.title)?.[1]) - 1]?.timeUs;
    return timeUs === undefined ? anomaly : { ...anomaly, fromUs: timeUs, toUs: timeUs };
  };
  const [first] = result.anomalies;
  return {
    ...result,
    summary: [
      result.summary.replace('with --invariant', 'in `invariants`'),
      ...(first ? [`${first.title}.`] : []),
      ...notes.map((note) => `Note: ${note}.`),
    ].join(' '),
    anomalies: result.anomalies.map(timed),
    coverage: coverageOf(files.flat()),
  };
}

function filesOf(records: readonly Recorded[], inOrder: boolean, notes: string[]): QuintEvent[][] {
  const written = records.map((record) => {
    const { kind: _kind, timeUs: _timeUs, name: _name, ...json } = record.json as TraceEvent;
    return { ...record, json };
  });
  const nodes = [...new Set(written.map(({ json }) => json.node))];
  const files = inOrder ? [written] : nodes.map((node) => written.filter(({ json }) => json.node === node));
  return files.map((file) => eventsOf(TRACE_FILE, file, notes));
}

function load(options: QuintTraceOptions): QuintSpecification {
  const key = JSON.stringify([options, statSync(options.spec, { throwIfNoEntry: false })?.mtimeMs]);
  if (loaded?.key !== key) loaded = { key, specification: new QuintSpecification(options.spec, options) };
  return loaded.specification;
}

/** Coverage points: the actions that were taken, and the pairs of actions that were consecutive on one node. */
function coverageOf(events: readonly QuintEvent[]): Reached[] {
  const reached = new Map<string, Reached>();
  const last = new Map<unknown, string>();
  const add = (kind: Reached['kind'], name: string, statement: string) =>
    reached.set(name, { kind, name, statement, source: '', times: (reached.get(name)?.times ?? 0) + 1 });
  for (const { node, action } of events) {
    const before = last.get(node);
    add('action', action, `A node takes ${action}.`);
    if (before !== undefined)
      add('state', `${action} after ${before}`, `A node takes ${action} right after ${before}.`);
    last.set(node, action);
  }
  return [...reached.values()];
}
