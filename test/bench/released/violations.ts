import { existsSync } from 'node:fs';
import { type CompletionEvent, type FaultEvent, isOperation, type RunEvent } from '../../../src/core/history/events.js';
import { Timeline } from '../../../src/core/history/timeline.js';
import { nodeIdsOfRun } from '../../../src/core/kernel/ids.js';
import { groupBy } from '../../../src/core/kernel/maps.js';
import { recordedFile } from '../../../src/core/reading/recorded-file.js';
import { timedLines } from '../../../src/results/report/run-view/node-logs.js';
import type { LogLine } from '../../../src/results/report/run-view/run-view.js';
import { readEvents } from '../../../src/results/store/event-reader.js';
import { HISTORY_FILE, type RunFolder } from '../../../src/results/store/results.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { provenAtUs } from '../../../src/results/verdict/findings.js';

/** An anomaly that made a stored run invalid, with what came before it. */
export interface Violation {
  /** Such as `stale-read` or `crash`. */
  readonly rule: string;
  /** Its title, code location, story and circumstances, one on each line, without the places at which faults were aimed. */
  readonly text: string;
  readonly nodes: readonly string[];
  readonly fromUs: number;
  readonly provenUs: number;
  /** The operations that make it up, as far as they have ended. */
  readonly operations: readonly (CompletionEvent & { readonly invokeUs: number })[];
  /** The files that its node read after a power failure had undone a rename to them. */
  readonly staleFiles: readonly string[];
  /** The run's other violations. */
  readonly others: readonly Pick<Violation, 'rule' | 'text' | 'nodes' | 'fromUs'>[];
  readonly options: RunOptions;
  /** The history until it was proven. */
  readonly events: readonly RunEvent[];
  /** The injections and heals that had begun by then. They are recorded later, after their probes. */
  readonly faults: readonly FaultEvent[];
  /** All nodes' lines until it was proven, in the order of time. */
  readonly lines: readonly LogLine[];
}

interface Scope {
  /** Default: all nodes. */
  readonly by?: readonly string[];
  /** Ignores what was logged more than this long before the violation began. */
  readonly withinS?: number;
}

/** Whether one node's log matches before the violation. The pattern may span lines. */
export function wasLogged(
  { lines, fromUs }: Pick<Violation, 'lines' | 'fromUs'>,
  pattern: RegExp,
  scope: Scope = {},
): boolean {
  const { by = [...new Set(lines.map(({ node }) => node))], withinS = Number.POSITIVE_INFINITY } = scope;
  const recent = lines.filter(({ timeUs }) => timeUs >= fromUs - withinS * 1e6);
  return by.some((own) => pattern.test(recent.flatMap(({ node, text }) => (node === own ? text : [])).join('\n')));
}

/** Where and when each match of the pattern ends in one node's log. It may span lines. */
export function whenLogged({ lines }: Pick<Violation, 'lines'>, pattern: RegExp): LogLine[] {
  return [...groupBy(lines, ({ node }) => node).values()].flatMap((own) => {
    const log = own.map(({ text }) => text).join('\n');
    return [...log.matchAll(new RegExp(pattern, `${pattern.flags}g`))].flatMap(
      ({ 0: text, index }) => own[log.slice(0, index + text.length).split('\n').length - 1] ?? [],
    );
  });
}

/** The faults that had begun by the violation, each from its injection to its heal. */
export function timelineOf({ faults }: Pick<Violation, 'faults'>): Timeline {
  const timeline = new Timeline();
  for (const event of faults) timeline.observe(event);
  return timeline;
}

/** Warnings and excused findings are not among them. */
export async function violationsIn(folder: RunFolder): Promise<Violation[]> {
  const { checks, options } = await folder.readRecord();
  const found = checks.flatMap(({ verdict, anomalies }) => (verdict === 'invalid' ? anomalies : []));
  if (found.length === 0) return [];
  const history: RunEvent[] = [];
  for await (const event of readEvents(recordedFile(folder.file(HISTORY_FILE)), { onTornTail: () => {} }))
    history.push(event);
  const lines: LogLine[] = [];
  for (const node of nodeIdsOfRun(options).filter((each) => existsSync(folder.file(`nodes/${each}.log`))))
    for await (const line of timedLines(folder.path, node)) lines.push(line);
  lines.sort((left, right) => left.timeUs - right.timeUs);
  const all = found.map((anomaly) => {
    const { kind: rule, title, place = [], story, circumstances = {}, nodes = [], fromUs = 0 } = anomaly;
    const { places: _, ...told } = circumstances;
    // Some stalls are dated at their beginning, but only the wait proves them.
    const provenUs = Math.max(provenAtUs(anomaly), anomaly.waited?.toUs ?? 0);
    const isEarlier = ({ timeUs }: { readonly timeUs: number }): boolean => timeUs <= provenUs;
    // A thread that was paused in a function must not be taken for a crash in it.
    const text = [title, place, story, ...Object.values(told)]
      .flat()
      .join('\n')
      .replaceAll(/ enters `[^`\n]*`?/g, '');
    const operations = anomaly.operations.flatMap(({ process, invokeUs }) => {
      const own = history.filter(isOperation).filter((each) => each.process === process && each.timeUs >= invokeUs);
      const end = own[own.findIndex(({ kind }) => kind === 'invoke') + 1];
      return end && end.kind !== 'invoke' ? [{ ...end, invokeUs }] : [];
    });
    const events = history.filter(isEarlier);
    const faults = history
      .filter((event) => event.kind === 'fault')
      .filter(({ timeUs, beganUs = timeUs }) => beganUs <= provenUs);
    const before = { events, faults, lines: lines.filter(isEarlier) };
    return { rule, text, nodes, fromUs, provenUs, operations, staleFiles: told.staleFiles ?? [], options, ...before };
  });
  return all.map((own) => ({ ...own, others: all.filter((each) => each !== own) }));
}
