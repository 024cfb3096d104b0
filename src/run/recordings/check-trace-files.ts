import { unknownProtocolHint } from '../../conformance/model-checker/protocol-file.js';
import type { PartialTraceSurvey, TraceSurvey } from '../../core/contracts/trace-specification.js';
import { otherProtocolError, TraceFileReader } from '../../core/history/raft/reader.js';
import type { PartialTraceEvent } from '../../core/history/raft/schema.js';
import { TRACE_LIMITS } from '../../core/history/trace-limits.js';
import { protocolStartedBy, UnknownTraceNames } from '../../core/history/trace-vocabulary.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type NodeId, nodeIds, sortNodeIds } from '../../core/kernel/ids.js';
import type { Catalogue } from '../catalogue/catalogue.js';
import { type CheckedTrace, checkedTrace, checkTraceSteps, requireNodeLimit } from './check-trace-steps.js';
import { TraceFiles } from './trace-files.js';

export interface TraceFilesOptions {
  /** Protocol whose specification the trace is checked against: `raft`, `pbft`. */
  readonly spec: string;
  /** Number of nodes of the cluster. Default: the nodes that the trace mentions. */
  readonly nodes?: number;
  readonly budgetMs: number;
  readonly catalogue: Pick<Catalogue, 'systems'>;
}

/**
 * Checks a trace against the specification of a protocol. Any program may have recorded it. The trace is one file or
 * several, such as one for each node. The order of steps in different files follows from the messages, never from the
 * clocks: a message is sent before it is received. A complete trace is checked like Assay's own; a partial one, as far
 * as it goes.
 *
 * @throws AssayError `not-found` or `bad-file`, naming file and line; `unknown-name` if the protocol has no such
 * specification; `bad-argument` if the trace mentions more nodes than `nodes`
 */
export async function checkTraceFiles(files: readonly string[], options: TraceFilesOptions): Promise<CheckedTrace> {
  const { spec, catalogue } = options;
  const specification = catalogue.systems.get(spec)?.traceSpecification;
  if (specification === undefined) {
    const names = [...catalogue.systems.values()].filter((each) => each.traceSpecification).map(({ name }) => name);
    throw new AssayError(
      'unknown-name',
      `there is no specification "${spec}" for traces`,
      unknownProtocolHint(spec, names),
    );
  }
  const trace = new TraceFiles(files);
  return specification.accepts === 'complete-traces'
    ? checkCompleteTrace(trace, specification.survey(), specification.leastNodes, options)
    : checkPartialTrace(trace, specification.survey(), options);
}

/** Checks a Raft trace as far as its steps allow. If it turns out to be complete, it gets the full check. */
async function checkPartialTrace(
  files: TraceFiles,
  survey: PartialTraceSurvey,
  { nodes: size, budgetMs }: TraceFilesOptions,
): Promise<CheckedTrace> {
  const recording = new Set<NodeId>();
  const first = await eachStep(files, (event) => {
    requireNodeLimit(files, recording.add(event.node).size, TRACE_LIMITS.nodes);
    survey.note(event);
  });
  for (const note of first.notes()) files.notes.add(note);
  survey.finish({ header: first.header, hidesMessages: first.format === 'etcd', doubtful: first.foreignNodes });
  requireNodeLimit(files, survey.nodes.length, TRACE_LIMITS.nodes);
  const nodes = membersOf(survey.nodes, size);
  if (first.whole && survey.hasAllSteps) {
    if (first.header?.recorded !== undefined) {
      files.notes.add(
        'checked as a partial trace, because its header has "recorded"; remove that field to check it as a complete trace',
      );
    } else if (nodes.length > TRACE_LIMITS.nodesIfComplete) {
      files.notes.add(`checked as a partial trace, because it has more than ${TRACE_LIMITS.nodesIfComplete} nodes`);
    } else return checkTraceSteps(files, nodes, survey.checkers(nodes), { budgetMs, wasSurveyed: true });
  }
  const checker = survey.partialChecker(nodes);
  let events = 0;
  await eachStep(files, (event) => {
    events++;
    checker.observe(event);
  });
  const { parts, ...check } = checker.conclude(first.foreign, first.foreignEvents.inWords());
  return { ...checkedTrace(files, { nodes, events, checks: [check] }), ...(parts && { parts }) };
}

/** Reads the files once. Returns the reader, which knows what they contained besides steps. */
async function eachStep(files: TraceFiles, take: (event: PartialTraceEvent) => void): Promise<TraceFileReader> {
  const reader = new TraceFileReader();
  await files.eachLine((text, file, line) => {
    const events = reader.read(text, file, line);
    for (const event of events) take(event);
    return events.length > 0;
  });
  reader.finish();
  return reader;
}

/** Checks a trace against a specification that needs every step: a partial trace is an error. */
async function checkCompleteTrace(
  files: TraceFiles,
  survey: TraceSurvey,
  leastNodes: number,
  { spec, nodes: size, budgetMs }: TraceFilesOptions,
): Promise<CheckedTrace> {
  const unknown = spec === 'pbft' ? new UnknownTraceNames(spec) : undefined;
  await files.eachEvent((event, file, line) => {
    const protocol = protocolStartedBy(event.name) ?? spec;
    if (unknown && protocol !== spec) throw otherProtocolError(file, line, protocol, spec);
    unknown?.note(event, file, line);
    survey.note(event);
  });
  const missing = survey.missing();
  if (missing !== undefined) {
    const words = unknown?.events.total ? `. Unknown events in the trace: ${unknown.events.inWords()}` : '';
    throw new AssayError(
      'bad-argument',
      `${files.names.join(', ')} is not a complete trace of ${spec}: ${missing}${words}`,
      'Only traces of raft may be partial. Record every step, as src/core/history/pbft/steps.ts describes it.',
    );
  }
  requireNodeLimit(files, survey.nodes.length, TRACE_LIMITS.nodesIfComplete);
  const nodes = sortNodeIds(membersOf(survey.nodes, size));
  if (nodes.length < leastNodes) {
    throw new AssayError(
      'bad-argument',
      `the trace mentions ${count(nodes.length, 'node')}, but ${spec} needs at least ${leastNodes}`,
      'Name the files of all nodes, or give the number of nodes with --nodes.',
    );
  }
  return checkTraceSteps(files, nodes, survey.checkers(nodes), { budgetMs });
}

/**
 * The cluster's members: the nodes that the trace mentions, filled up to `size` with default names such as n4.
 *
 * @throws AssayError `bad-argument` if the trace mentions more than `size`
 */
export function membersOf(nodes: readonly NodeId[], size = nodes.length): NodeId[] {
  if (nodes.length > size) {
    throw new AssayError(
      'bad-argument',
      `the trace mentions ${count(nodes.length, 'node')} (${nodes.join(', ')}), more than --nodes ${size}`,
      'Leave --nodes out, or give the number of nodes of the cluster.',
    );
  }
  return [...nodes, ...nodeIds(size).filter((id) => !nodes.includes(id))].slice(0, size);
}
