import { fileURLToPath } from 'node:url';
import type { Anomaly, CheckResult } from '../../core/contracts/checker.js';
import type { Reached } from '../../core/contracts/coverage.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { TRACE_FILE } from '../../core/reading/recorded-file.js';
import type { ActionEvent } from './events.js';
import { splitFilesByNode, type TraceFile, type TraceJudge } from './trace-files.js';

/** The settings of an adapter's `specification`, by the options that say the same on the command line. */
const SETTINGS = [
  [/with --invariant/g, 'in `invariants`'],
  [/--invariant/g, '`invariants`'],
  [/--max-states/g, '`maxStates`'],
] as const;

/** A path relative to the working directory, or a file URL, as a path. */
export function pathOf(file: string | URL): string {
  return String(file).startsWith('file:') ? fileURLToPath(file) : String(file);
}

/**
 * Has the trace of a run judged as `assay spec trace` judges files, and gives each anomaly its time.
 *
 * @param inOrder whether the events of all nodes are in their true order. If not, each node's events are a file.
 */
export async function checkRun(
  trace: readonly TraceEvent[],
  inOrder: boolean,
  judge: TraceJudge,
): Promise<CheckResult> {
  const notes: string[] = [];
  const result = await judge(filesOf(trace, inOrder), notes);
  const timed = (anomaly: Anomaly): Anomaly => {
    const timeUs = trace[Number(/, line (\d+):/.exec(anomaly.title)?.[1]) - 1]?.timeUs;
    return timeUs === undefined ? anomaly : { ...anomaly, fromUs: timeUs, toUs: timeUs };
  };
  const [first] = result.anomalies;
  return {
    ...result,
    summary: [
      SETTINGS.reduce((text, [option, setting]) => text.replace(option, setting), result.summary),
      ...(first ? [`${first.title}.`] : []),
      ...notes.map((note) => `Note: ${note}.`),
    ].join(' '),
    anomalies: result.anomalies.map(timed),
  };
}

function filesOf(trace: readonly TraceEvent[], inOrder: boolean): TraceFile[] {
  const records = trace.map((json, index) => ({ json, line: index + 1, place: `${TRACE_FILE}, line ${index + 1}` }));
  const whole = { name: TRACE_FILE, records };
  return inOrder ? [whole] : splitFilesByNode(whole);
}

/**
 * Coverage points: the actions, and the pairs of actions that were consecutive on one node.
 *
 * @param taken how often each of the specification's actions was taken, if the evaluator knows more than the events say
 */
export function coverageOf(
  events: readonly Pick<ActionEvent, 'node' | 'action'>[],
  taken: ReadonlyMap<string, number> = new Map(),
): Reached[] {
  const reached = new Map<string, Reached>();
  const add = (kind: Reached['kind'], name: string, statement: string, times = 1) =>
    reached.set(name, { kind, name, statement, source: '', times: (reached.get(name)?.times ?? 0) + times });
  for (const [action, times] of taken) add('action', action, `A node takes ${action}.`, times);
  const last = new Map<unknown, string>();
  for (const { node, action } of events) {
    const before = last.get(node);
    if (!taken.has(action)) add('action', action, `A node takes ${action}.`);
    if (before !== undefined)
      add('state', `${action} after ${before}`, `A node takes ${action} right after ${before}.`);
    last.set(node, action);
  }
  return [...reached.values()];
}
