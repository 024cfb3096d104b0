import { dirname, join } from 'node:path';
import { isFilePath } from '../../conformance/model-checker/protocol-file.js';
import { TRACE_LIMITS } from '../../core/history/trace-limits.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type NodeId, nodeIds, sortNodeIds } from '../../core/kernel/ids.js';
import { unusedInputNote } from '../../core/kernel/notes.js';
import { isFolder } from '../../core/reading/files.js';
import { fileOfRun, HISTORY_FILE, recordedFile, TRACE_FILE } from '../../core/reading/recorded-file.js';
import { readFaults } from '../../results/store/event-reader.js';
import { type Catalogue, findPlugin } from '../catalogue/catalogue.js';
import { parseOptions } from '../catalogue/parse-options.js';
import { completeReads } from '../catalogue/plugin-results.js';
import { checkOwnTrace } from './check-own-trace.js';
import { checkTraceFiles } from './check-trace-files.js';
import { type CheckedTrace, checkTraceSteps, requireNodeLimit } from './check-trace-steps.js';
import { openStoredRun } from './stored-run.js';
import { TraceFiles } from './trace-files.js';

export interface TraceOptions {
  /** System whose trace checkers judge a single file. A run's folder names its own system. */
  readonly system?: string | undefined;
  /**
   * The specification to check the trace against: `raft`, `pbft`, or a user's file. Default: the system's for a run,
   * and `raft` for files.
   */
  readonly spec?: string | undefined;
  /** Number of nodes of the cluster, if there is no run record. Default: the nodes that the trace mentions. */
  readonly nodes?: number;
  readonly budgetMs: number;
  readonly catalogue: Catalogue;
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
  if (options.spec !== undefined && isFilePath(options.spec)) {
    if (more.length > 0) requireFiles(targets, options);
    const files = targets.map((each) => recordedFile(isFolder(each) ? join(each, TRACE_FILE) : each));
    return checkOwnTrace(files, options.spec, options.nodes);
  }
  const forFiles = { ...options, spec: options.spec ?? 'raft' };
  if (target === undefined || more.length > 0) {
    requireFiles(targets, options);
    return checkTraceFiles(targets, forFiles);
  }
  const ofRun = fileOfRun(target, TRACE_FILE);
  if (ofRun !== undefined) return checkTraceOfRun(ofRun, options);
  const file = recordedFile(isFolder(target) ? join(target, TRACE_FILE) : target);
  if (options.system === undefined) return checkTraceFiles([file], forFiles);
  return checkTraceOfSystem(file, options.system, options);
}

/**
 * Checks the trace of a stored run. The run's record decides the system and the nodes; options that contradict it only
 * get a note.
 */
async function checkTraceOfRun(file: string, options: TraceOptions): Promise<CheckedTrace> {
  const { system, nodes, traceCheckers, needsFaults } = await openStoredRun(dirname(file), options.catalogue);
  const { spec, system: name = system.name, nodes: size = nodes.length } = options;
  const notes: string[] = [];
  if (name !== system.name) notes.push(unusedInputNote(`--system ${name}`, `this is a run of ${system.name}`));
  if (size !== nodes.length)
    notes.push(unusedInputNote(`--nodes ${size}`, `this run had ${count(nodes.length, 'node')}`));
  if (spec !== undefined) {
    if (!traceCheckers.some((checker) => [`${spec}-steps`, `${spec}-safety`].includes(checker.name))) {
      const checked = await checkTraceFiles([file], { ...options, spec, nodes: nodes.length });
      return { ...checked, notes: [...notes, ...checked.notes] };
    }
    notes.push(`checked against the specification of ${spec}, with the options of this run of ${system.name}`);
  }
  if (traceCheckers.length === 0) throw noTrace(system.name, '`assay check` checks the rest of the run.');
  const faults = needsFaults ? await readFaults(recordedFile(join(dirname(file), HISTORY_FILE))) : [];
  for (const fault of faults) for (const checker of traceCheckers) checker.afterFault?.(fault);
  return checkTraceSteps(new TraceFiles([file], notes), nodes, traceCheckers, options);
}

async function checkTraceOfSystem(file: string, name: string, options: TraceOptions): Promise<CheckedTrace> {
  const system = findPlugin('system', name, options.catalogue.systems);
  const defaults = parseOptions(`system ${system.name}`, system.options, {});
  const trace = new TraceFiles([file]);
  const nodes = await nodesOf(trace, options.nodes);
  const checkers = completeReads(
    system.traceCheckers({ nodes, options: defaults, inOrder: false, steadyClocks: false }),
    'trace',
  );
  if (checkers.length === 0) throw noTrace(system.name, 'Choose another system with --system.');
  const checked = await checkTraceSteps(trace, nodes, checkers, options);
  const note = `checked as a cluster of ${nodes.length} nodes of ${system.name} with its default options`;
  return { ...checked, notes: [note, ...checked.notes] };
}

function noTrace(system: string, wayOut: string): AssayError {
  return new AssayError('bad-argument', `${system} records no trace`, wayOut);
}

/** Rejects folders and `--system` when there are several targets, which must be the files of one trace. */
function requireFiles(targets: readonly string[], { system }: TraceOptions): void {
  const folder = targets.find(isFolder);
  if (folder !== undefined) {
    throw new AssayError(
      'bad-argument',
      `${folder} is a folder: only one run is checked at a time`,
      'Pass only that folder.',
    );
  }
  if (system !== undefined) {
    throw new AssayError('bad-argument', '--system takes a single file', 'Name one file, or use --spec instead.');
  }
}

/**
 * Nodes that recorded an event, and nodes to which a message was sent, even if they have no trace of their own. With
 * `size`, they are n1, n2 and so on, unless the trace names exactly `size` nodes.
 */
async function nodesOf(trace: TraceFiles, size: number | undefined): Promise<NodeId[]> {
  const nodes = new Set<NodeId>();
  await trace.eachEvent((event) => {
    nodes.add(event.node);
    if (event.name === 'Send' && typeof event.to === 'string') nodes.add(event.to);
    if (size === undefined) requireNodeLimit(trace, nodes.size, TRACE_LIMITS.nodesIfComplete);
  });
  return size === undefined || size === nodes.size ? sortNodeIds(nodes) : nodeIds(size);
}
