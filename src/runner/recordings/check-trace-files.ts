import { resolve } from 'node:path';
import { checkEvents } from '../../checkers/check-events.js';
import { worstVerdict } from '../../contracts/checker.js';
import type { TraceSurvey } from '../../contracts/trace-specification.js';
import { Filler } from '../../history/importers/filler.js';
import { TraceFileReader } from '../../history/raft/reader.js';
import type { PartialTraceEvent } from '../../history/raft/schema.js';
import { count } from '../../kernel/count.js';
import { AssayError } from '../../kernel/errors.js';
import { type NodeId, nodeIds } from '../../kernel/ids.js';
import { readEvents } from '../../store/event-reader.js';
import { readLines } from '../../store/line-reader.js';
import { checkNesting } from '../../store/nesting-limit.js';
import { didYouMean } from '../did-you-mean.js';
import type { Catalogue } from '../plugins/catalogue.js';
import type { CheckedTrace } from './check-trace.js';
import { cutOffNote } from './cut-off-note.js';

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
  const specification = options.catalogue.systems.get(options.spec)?.traceSpecification;
  if (specification === undefined) {
    const names = [...options.catalogue.systems.values()].filter((system) => system.traceSpecification);
    throw new AssayError(
      'unknown-name',
      `there is no specification "${options.spec}" for traces`,
      didYouMean(
        options.spec,
        names.map(({ name }) => name),
      ),
    );
  }
  const twice = files.find((file, place) => files.findIndex((other) => resolve(other) === resolve(file)) < place);
  if (twice !== undefined) {
    throw new AssayError(
      'bad-argument',
      `${twice} is named twice`,
      'Name each file once: otherwise its steps would count twice.',
    );
  }
  if (specification.accepts === 'complete-traces') {
    return checkCompleteTrace(files, specification.survey(), specification.leastNodes, options);
  }
  const notes = new Set<string>();
  const survey = specification.survey();
  const first = new TraceFileReader();
  for await (const event of eventsOf(files, first, notes)) survey.note(event);
  for (const note of first.notes()) notes.add(note);
  survey.finish({ header: first.header, hidesMessages: first.format === 'etcd', doubtful: first.foreignNodes });
  const nodes = membersOf(survey.nodes, options.nodes);
  const common = { file: files.join(', '), nodes };
  if (first.whole && first.foreign === 0 && first.header?.recorded === undefined && survey.hasAllSteps) {
    let events = 0;
    async function* traced() {
      for (const file of files) {
        for await (const event of readEvents(file)) {
          if (event.kind !== 'trace') continue;
          events++;
          yield event;
        }
      }
    }
    const checks = await checkEvents(traced(), survey.checkers(nodes), options.budgetMs);
    return {
      ...common,
      verdict: worstVerdict(checks.map(({ verdict }) => verdict)),
      events,
      checks,
      notes: [...notes],
    };
  }
  const checker = survey.partialChecker(nodes);
  const second = new TraceFileReader();
  let events = 0;
  for await (const event of eventsOf(files, second, notes)) {
    events++;
    checker.observe(event);
  }
  const check = checker.conclude(second.foreign);
  return { ...common, verdict: check.verdict, events, checks: [check], notes: [...notes] };
}

async function* eventsOf(
  files: readonly string[],
  reader: TraceFileReader,
  notes: Set<string>,
): AsyncGenerator<PartialTraceEvent> {
  for (const file of files) {
    const filler = new Filler(file);
    for await (const { text, number, open } of readLines(file)) {
      checkNesting(text, file, number);
      let events: PartialTraceEvent[];
      try {
        events = reader.read(text, file, number);
      } catch (error) {
        if (!open || number === 1) throw error;
        notes.add(cutOffNote(file, number));
        break;
      }
      if (events.length === 0) filler.skipLine(text.length);
      else {
        filler.keep(text.length);
        yield* events;
      }
    }
  }
  reader.finish();
}

/** Checks a trace against a specification that needs every step: a partial trace is an error. */
async function checkCompleteTrace(
  files: readonly string[],
  survey: TraceSurvey,
  leastNodes: number,
  { spec, nodes: size, budgetMs }: TraceFilesOptions,
): Promise<CheckedTrace> {
  const notes = new Set<string>();
  let events = 0;
  async function* traced() {
    for (const file of files) {
      const onTornTail = (line: number) => notes.add(cutOffNote(file, line));
      for await (const event of readEvents(file, { onTornTail })) if (event.kind === 'trace') yield event;
    }
  }
  for await (const event of traced()) {
    events++;
    survey.note(event);
  }
  const missing = survey.missing();
  if (missing !== undefined) {
    throw new AssayError(
      'bad-argument',
      `${files.join(', ')} is not a complete trace of ${spec}: ${missing}`,
      'Only traces of raft may be partial. Record every step, as src/history/pbft/steps.ts describes it.',
    );
  }
  const nodes = membersOf(survey.nodes, size);
  if (nodes.length < leastNodes) {
    throw new AssayError(
      'bad-argument',
      `the trace mentions ${count(nodes.length, 'node')}, but ${spec} needs at least ${leastNodes}`,
      'Name the files of all nodes, or give the number of nodes with --nodes.',
    );
  }
  const checks = await checkEvents(traced(), survey.checkers(nodes), budgetMs);
  const verdict = worstVerdict(checks.map((check) => check.verdict));
  return { file: files.join(', '), nodes, verdict, events, checks, notes: [...notes] };
}

/**
 * The nodes that the trace mentions. If they are fewer than `size`, others are added.
 *
 * @throws AssayError `bad-argument` if the trace mentions more than `size`
 */
function membersOf(mentioned: readonly NodeId[], size?: number): NodeId[] {
  const nodes = [...mentioned];
  if (size !== undefined && nodes.length > size) {
    throw new AssayError(
      'bad-argument',
      `the trace mentions ${count(nodes.length, 'node')} (${nodes.join(', ')}), more than --nodes ${size}`,
      'Leave --nodes out, or give the number of nodes of the cluster.',
    );
  }
  for (const id of nodeIds(size ?? 0)) if (nodes.length < (size ?? 0) && !nodes.includes(id)) nodes.push(id);
  return nodes;
}
