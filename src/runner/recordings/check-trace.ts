import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { checkEvents } from '../../checkers/check-events.js';
import { type CheckResult, type Verdict, worstVerdict } from '../../contracts/checker.js';
import { AssayError } from '../../kernel/errors.js';
import { type NodeId, nodeIds } from '../../kernel/ids.js';
import { readEvents } from '../../store/event-reader.js';
import { recordedFile } from '../../store/recorded-file.js';
import { RUN_RECORD_FILE, RunFolder, TRACE_FILE } from '../../store/results.js';
import { type Catalogue, find } from '../plugins/catalogue.js';
import { catalogueForRun } from '../plugins/namesakes.js';
import { parseOptions } from '../plugins/parse-options.js';
import { checkTraceFiles } from './check-trace-files.js';
import { cutOffNote } from './cut-off-note.js';

export interface TraceOptions {
  /** System whose trace checkers judge a single file. A run's folder names its own system. */
  readonly system?: string | undefined;
  /** Unless `system` is given, files are checked against the specification of this protocol: `raft`, `pbft`. */
  readonly spec: string;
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
 * - the folder of an Assay run, or its trace: judged by the system's trace checkers, with the options in `run.json`;
 * - one file with `system`: judged by that system's trace checkers, with its default options; or
 * - other files: checked against the specification of `spec` ({@link checkTraceFiles}).
 *
 * @throws AssayError `not-found` or `bad-file`, naming file and line; `bad-argument` for a system without traces, or if
 * several targets are not all files
 */
export async function checkTrace(targets: readonly string[], options: TraceOptions): Promise<CheckedTrace> {
  const [target, ...more] = targets;
  if (target === undefined || more.length > 0) {
    requireFiles(targets, options);
    return checkTraceFiles(targets, options);
  }
  const file = recordedFile(isFolder(target) ? join(target, TRACE_FILE) : target);
  const folder = dirname(file);
  const recorded = basename(file).startsWith(TRACE_FILE) && existsSync(join(folder, RUN_RECORD_FILE));
  if (!recorded && options.system === undefined) return checkTraceFiles([file], options);
  const run = recorded ? await new RunFolder(folder).readRecord() : undefined;
  const record = run?.options;
  const { systems } = run ? await catalogueForRun(run, options.catalogue) : options.catalogue;
  const system = find('system', record?.system ?? options.system ?? '', systems);
  const systemOptions = parseOptions(`system ${system.name}`, system.options, record?.systemOptions ?? {});
  const notes: string[] = [];
  const count = record?.nodes ?? options.nodes;
  const nodes = count === undefined ? await nodesOf(file) : nodeIds(count);
  const checkers = system.traceCheckers({
    nodes,
    options: systemOptions,
    inOrder: record?.backend === 'sim',
    steadyClocks: run?.steadyClocks === true,
  });
  if (checkers.length === 0) {
    throw new AssayError('bad-argument', `${system.name} records no trace`, 'Choose another system with --system.');
  }
  if (!record) notes.push(`checked as a cluster of ${nodes.length} nodes of ${system.name} with its default options`);
  let events = 0;
  async function* traced() {
    const onTornTail = (line: number) => notes.push(cutOffNote(file, line));
    for await (const event of readEvents(file, { onTornTail })) {
      if (event.kind !== 'trace') continue;
      events++;
      yield event;
    }
  }
  const checks = await checkEvents(traced(), checkers, options.budgetMs);
  return { file, verdict: worstVerdict(checks.map(({ verdict }) => verdict)), nodes, events, checks, notes };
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

/** Nodes that recorded an event, and nodes to which a message was sent, even if they have no trace of their own. */
async function nodesOf(file: string): Promise<NodeId[]> {
  const nodes = new Set<NodeId>();
  for await (const event of readEvents(file)) {
    if (event.kind !== 'trace') continue;
    nodes.add(event.node);
    if (event.name === 'Send') nodes.add(event.to);
  }
  return [...nodes].sort();
}
