import { readFileSync } from 'node:fs';
import { plainText } from '../../backends/crashes/log-line.js';
import { Timeline } from '../../core/history/timeline.js';
import { type NodeId, nodeIdsOfRun } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { Micros } from '../../core/kernel/units.js';
import { isFile } from '../../core/reading/files.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import { timedLines } from '../../results/report/run-view/node-logs.js';
import type { LogLine } from '../../results/report/run-view/run-view.js';
import { readEvents } from '../../results/store/event-reader.js';
import { HISTORY_FILE, type RunFolder } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { FUNCTIONS_FILE, type FunctionEntry, functionEntriesSchema } from '../../results/store/unusual.js';
import { signOfLine } from './signs.js';
import { TALLY_LIMITS } from './tally.js';

/** How one node logged one kind of line. */
export interface LoggedLineKind {
  readonly sign: string;
  readonly first: LogLine;
  times: number;
  /** How many of these came before the first fault, and the first that came later. */
  calmTimes: number;
  firstLater?: LogLine;
}

interface FaultTimes {
  readonly kind: string;
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/** What a run did up to its violation. */
export interface EventsToViolation {
  readonly lines: readonly LoggedLineKind[];
  readonly entries: readonly FunctionEntry[];
  /** In the order in which they began. */
  readonly faults: readonly FaultTimes[];
}

/** @throws if the run's history or a log is unreadable */
export async function readEventsToViolation(
  folder: RunFolder,
  { options }: RunRecord,
  untilUs: Micros,
): Promise<EventsToViolation> {
  const stored = tryOrUndefined(() =>
    functionEntriesSchema.parse(JSON.parse(readFileSync(folder.file(FUNCTIONS_FILE), 'utf8'))),
  );
  const nodes = nodeIdsOfRun(options).filter((node) => isFile(folder.file(`nodes/${node}.times`)));
  if (!stored && nodes.length === 0) return { lines: [], entries: [], faults: [] };
  const { spans, reasons } = await readHistory(folder);
  const faults = spans.filter(({ fromUs }) => fromUs <= untilUs);
  const lines: LoggedLineKind[] = [];
  for (const node of nodes) lines.push(...(await readLog(folder, node, faults[0]?.fromUs ?? 0, untilUs)));
  // The last words of a crash are the failure itself.
  const others = lines.filter(({ first }) => !reasons.some((reason) => plainText(first).includes(reason)));
  return { lines: others, entries: (stored ?? []).filter(({ timeUs }) => timeUs <= untilUs), faults };
}

/** The faults, and the reasons that nodes gave for their crashes. */
async function readHistory(folder: RunFolder): Promise<{ spans: FaultTimes[]; reasons: string[] }> {
  const reasons = new Set<string>();
  const timeline = new Timeline();
  for await (const event of readEvents(recordedFile(folder.file(HISTORY_FILE)))) {
    if (event.kind === 'crash' && event.reason && !event.hasSurvived) reasons.add(event.reason);
    timeline.observe(event);
  }
  const spans = timeline.spans.map(({ fault, fromUs, toUs }) => ({ kind: fault.kind, fromUs, toUs }));
  return { spans: spans.sort((left, right) => left.fromUs - right.fromUs), reasons: [...reasons] };
}

async function readLog(folder: RunFolder, node: NodeId, calmUs: Micros, untilUs: Micros): Promise<LoggedLineKind[]> {
  const kinds = new Map<string, LoggedLineKind>();
  for await (const line of timedLines(folder.path, node)) {
    const sign = line.timeUs <= untilUs ? signOfLine(line.text) : undefined;
    if (sign === undefined || (kinds.size >= TALLY_LIMITS.kindsOfLine && !kinds.has(sign))) continue;
    const logged = getOrAdd(kinds, sign, (): LoggedLineKind => ({ sign, first: line, times: 0, calmTimes: 0 }));
    logged.times++;
    if (line.timeUs < calmUs) logged.calmTimes++;
    else logged.firstLater ??= line;
  }
  return [...kinds.values()];
}
