import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type Catalogue, find, traitsOf } from '../catalogue/catalogue.js';
import { catalogueForJudging } from '../catalogue/namesakes.js';
import { parseOptions } from '../catalogue/parse-options.js';
import { type CheckResult, type Verdict, worstVerdict } from '../contracts/checker.js';
import { TRACE_LIMITS } from '../history/trace-limits.js';
import { count } from '../kernel/count.js';
import { AssayError } from '../kernel/errors.js';
import { type NodeId, nodeIds } from '../kernel/ids.js';
import { recordedFile } from '../store/recorded-file.js';
import { RUN_RECORD_FILE, RunFolder, TRACE_FILE } from '../store/results.js';
import { checkTraceFiles } from './check-trace-files.js';
import { checkTraceSteps, inOrder, requireFewNodes } from './check-trace-steps.js';
import { TraceFiles } from './trace-files.js';

export interface TraceOptions {
  /** System whose trace checkers judge a single file. A run's folder names its own system. */
  readonly system?: string | undefined;
  /**
   * The protocol against whose specification the trace is checked: `raft`, `pbft`. Default: for a run that of its system,
   * for files `raft`.
   */
  readonly spec?: string | undefined;
  /** Number of nodes of the cluster, if there is no run record. Default: the nodes that the trace mentions. */
  readonly nodes?: number;
  readonly budgetMs: number;
  readonly catalogue: Catalogue;
}

export interface CheckedTrace {
  readonly file: string;
  readonly verdict: Verdict;
  readonly nodes: readonly NodeId[];
  /** Number of trace events in the files. */
  readonly events: number;
  readonly checks: readonly CheckResult[];
  readonly notes: readonly string[];
}

/**
 * Judges a recorded trace. The target is either
 * - the folder of an Assay run, or its trace: judged by the system's trace checkers, with the options in `run.json`, or
 *   against the specification of `spec` if those are not its checkers;
 * - one file with `system`: judged by that system's trace checkers, with its default options; or
 * - other files: checked against the specification of `spec` ({@link checkTraceFiles}).
 *
 * @throws AssayError `not-found` or `bad-file`, naming file and line; `bad-argument` for a system without traces, or if
 * several targets are not all files
 */
export async function checkTrace(targets: readonly string[], options: TraceOptions): Promise<CheckedTrace> {
  const [target, ...more] = targets;
  const forFiles = { ...options, spec: options.spec ?? 'raft' };
  if (target === undefined || more.length > 0) {
    requireFiles(targets, options);
    return checkTraceFiles(targets, forFiles);
  }
  const file = recordedFile(isFolder(target) ? join(target, TRACE_FILE) : target);
  const folder = dirname(file);
  const recorded = basename(file).startsWith(TRACE_FILE) && existsSync(join(folder, RUN_RECORD_FILE));
  if (!recorded && options.system === undefined) return checkTraceFiles([file], forFiles);
  const run = recorded ? await new RunFolder(folder).readRecord() : undefined;
  const record = run?.options;
  const { systems } = run ? await catalogueForJudging(run, options.catalogue) : options.catalogue;
  const system = find('system', record?.system ?? options.system ?? '', systems);
  const systemOptions = parseOptions(`system ${system.name}`, system.options, record?.systemOptions ?? {});
  const trace = new TraceFiles([file]);
  const nodes = record ? nodeIds(record.nodes) : await nodesOf(trace, options.nodes);
  const checkers = system.traceCheckers({
    nodes,
    options: systemOptions,
    inOrder: record !== undefined && traitsOf(record.backend, options.catalogue).orderedTraces,
    steadyClocks: run?.steadyClocks === true,
  });
  const notes = record ? unusedForRun(record, options) : [];
  const { spec } = options;
  if (record && spec !== undefined) {
    if (!checkers.some(({ name }) => name === `${spec}-steps` || name === `${spec}-safety`)) {
      const checked = await checkTraceFiles([file], { ...options, spec, nodes: record.nodes });
      return { ...checked, notes: [...notes, ...checked.notes] };
    }
    notes.push(`checked against the specification of ${spec}, with the options of this run of ${system.name}`);
  }
  if (checkers.length === 0) {
    const wayOut = record ? '`assay check` judges the rest of the run.' : 'Choose another system with --system.';
    throw new AssayError('bad-argument', `${system.name} records no trace`, wayOut);
  }
  if (!record) notes.push(`checked as a cluster of ${nodes.length} nodes of ${system.name} with its default options`);
  const { events, checks } = await checkTraceSteps(trace, checkers, options);
  const verdict = worstVerdict(checks.map((check) => check.verdict));
  return { file, verdict, nodes, events, checks, notes: [...notes, ...trace.notes] };
}

/** Notes on the options that contradict a run's record, which decides. */
function unusedForRun(record: { readonly system: string; readonly nodes: number }, given: TraceOptions): string[] {
  const { system = record.system, nodes = record.nodes } = given;
  return [
    ...(system === record.system ? [] : [`--system ${system} was not used: this is a run of ${record.system}`]),
    ...(nodes === record.nodes ? [] : [`--nodes ${nodes} was not used: this run had ${count(record.nodes, 'node')}`]),
  ];
}

/** Several targets must be the files of one trace. */
function requireFiles(targets: readonly string[], { system }: TraceOptions): void {
  const folder = targets.find(isFolder);
  if (folder !== undefined) {
    throw new AssayError('bad-argument', `${folder} is a folder: only one run is judged at a time`, 'Name it alone.');
  }
  if (system !== undefined) {
    throw new AssayError('bad-argument', '--system takes a single file', 'Name one file, or use --spec instead.');
  }
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/**
 * Nodes that recorded an event, and nodes to which a message was sent, even if they have no trace of their own. With
 * `size`, they are n1, n2 and so on, unless the trace has just so many names of its own.
 */
async function nodesOf(trace: TraceFiles, size: number | undefined): Promise<NodeId[]> {
  const nodes = new Set<NodeId>();
  await trace.eachEvent((event) => {
    nodes.add(event.node);
    if (event.name === 'Send' && typeof event.to === 'string') nodes.add(event.to);
    if (size === undefined) requireFewNodes(trace, nodes.size, TRACE_LIMITS.nodesIfComplete);
  });
  return size === undefined || size === nodes.size ? inOrder(nodes) : nodeIds(size);
}
