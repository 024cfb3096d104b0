import { join, resolve } from 'node:path';
import type { CheckResult, Verdict } from '../../core/contracts/checker.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { unusedInputNote } from '../../core/kernel/notes.js';
import { isFolder } from '../../core/reading/files.js';
import { recordedFile, TRACE_FILE } from '../../core/reading/recorded-file.js';
import { nodeOf, readRecords, type TraceRecord } from './events.js';
import { itfStatesOf } from './itf.js';
import { isReferenceTrace } from './reference-raft.js';
import { incompleteTraceResult } from './verdict.js';

/** One file of a trace. */
export interface TraceFile {
  readonly name: string;
  readonly records: readonly TraceRecord[];
}

export interface TraceCheckResult {
  readonly file: string;
  readonly verdict: Verdict;
  readonly nodes: readonly string[];
  /** Number of trace events in the files. */
  readonly events: number;
  readonly checks: readonly CheckResult[];
  readonly notes: readonly string[];
}

/** Judges the files of one trace. It adds to `notes` what it tolerated. */
export type TraceJudge = (files: readonly TraceFile[], notes: string[]) => CheckResult | Promise<CheckResult>;

export interface TraceFacts {
  /** Number of nodes of the cluster, if the user said so. */
  readonly nodes?: number | undefined;
  /** Whether only each node's own events are in their true order, as in a run on real clocks. */
  readonly isUnordered?: boolean | undefined;
}

/** One file for each node, unless Assay's own format says how the events depend on each other. */
export function splitFilesByNode({ name, records }: TraceFile): TraceFile[] {
  if (records.length === 0 || isReferenceTrace(records)) return [{ name, records }];
  const nodes = [...new Set(records.map(nodeOf))];
  return nodes.map((node) => ({ name, records: records.filter((record) => nodeOf(record) === node) }));
}

/**
 * Reads the files of a trace, or the trace of a run's folder, and has them judged.
 *
 * @throws AssayError if a file is wrong; with file and line
 */
export async function checkFiles(
  targets: readonly string[],
  { nodes: size, isUnordered }: TraceFacts,
  judge: TraceJudge,
): Promise<TraceCheckResult> {
  const names = targets.map((target) => recordedFile(isFolder(target) ? join(target, TRACE_FILE) : target));
  const twice = names.find((file, index) => names.findIndex((other) => resolve(other) === resolve(file)) < index);
  if (twice !== undefined) throw new AssayError('bad-argument', `${twice} is named twice`, 'Name each file once.');
  const notes: string[] = [];
  const files: TraceFile[] = [];
  for (const name of names) files.push({ name, records: await readRecords(name, notes) });
  const records = files.flatMap((file) => file.records);
  const nodes = [...new Set(records.flatMap((record) => nodeOf(record) ?? []))];
  nodes.sort();
  if (size !== undefined && nodes.length > size) {
    const message = `the trace mentions ${count(nodes.length, 'node')} (${nodes.join(', ')}), more than --nodes ${size}`;
    throw new AssayError('bad-argument', message, 'Leave --nodes out, or give the number of nodes of the cluster.');
  }
  if (size !== undefined && nodes.length === 0)
    notes.push(unusedInputNote(`--nodes ${size}`, 'the events name no nodes'));
  const judged = await judge(isUnordered ? files.flatMap(splitFilesByNode) : files, notes);
  const lack = records.length === 0 ? undefined : lackOf(files, nodes, size);
  const check = lack === undefined ? judged : incompleteTraceResult(judged, lack);
  const events = files.reduce((sum, file) => sum + (itfStatesOf(file.records) ?? file.records).length, 0);
  return { file: names.join(', '), verdict: check.verdict, nodes, events, checks: [check], notes };
}

function lackOf(files: readonly TraceFile[], nodes: readonly string[], size = 0): string | undefined {
  const empty = files.find(({ records }) => records.length === 0);
  if (empty !== undefined) return `${empty.name} has no event, so the trace may lack a node.`;
  if (nodes.length === 0 || nodes.length >= size) return undefined;
  return `The trace has events of only ${nodes.length} of ${size} nodes (${nodes.join(', ')}).`;
}
