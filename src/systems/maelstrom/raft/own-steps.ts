import {
  type Anomaly,
  type CheckResult,
  count,
  type Micros,
  type NodeId,
  type PartialStep,
  type PartialTraceEvent,
  parseTraceLine,
  raftTraceSpecification,
  TRACE_FORMAT,
  type TraceHeader,
  type Wires,
} from 'assay/plugin';
import { LineFile } from '../../messages/line-file.js';
import { isDeeperThan } from '../lines.js';
import type { Observer } from '../observer.js';

/** The name of the check in a run's record. */
const CHECKER = 'raft-partial';
/** The file in the run's folder. */
const STEP_TRACE = 'raft-steps.ndjson';

const MAX_DEPTH = 100;
const SHOWN_CHARACTERS = 200;

/**
 * Checks the steps that nodes write to stdout. Which kinds of step a trace records completely is known only at its end,
 * so the steps are buffered until then, up to the file's size limit.
 */
export class StdoutStepChecker implements Observer {
  private readonly header: TraceHeader;
  private readonly file: LineFile<object>;
  private readonly events: PartialTraceEvent[] = [];
  /** The start time of each process that has not written a step yet. */
  private readonly starts = new Map<NodeId, Micros>();
  private readonly malformed = new Map<NodeId, Anomaly>();
  private malformedSteps = 0;
  private late = 0;

  constructor(
    private readonly nodes: readonly NodeId[],
    save: Wires['save'],
    private readonly isDurable: boolean,
  ) {
    this.header = { kind: 'header', format: TRACE_FORMAT, protocol: 'raft', nodes };
    this.file = new LineFile<object>(STEP_TRACE, this.header, save);
  }

  started(timeUs: Micros, node: NodeId): void {
    this.starts.set(node, timeUs);
  }

  traced(timeUs: Micros, node: NodeId, written: Readonly<Record<string, unknown>>): void {
    if (this.file.endsAt !== undefined) {
      this.late++;
      return;
    }
    const step = stepOf(node, written);
    if (typeof step === 'string') {
      this.malformedSteps++;
      if (!this.malformed.has(node)) this.malformed.set(node, malformedStep(timeUs, node, step, written));
      return;
    }
    // Add the start of the process. Without it, the checker would have to excuse every change that a restart could
    // cause.
    const startedUs = this.starts.get(node);
    this.starts.delete(node);
    if (startedUs !== undefined && step.name !== 'InitState') this.add(startedUs, node, { name: 'InitState' });
    this.add(timeUs, node, step);
  }

  private add(timeUs: Micros, node: NodeId, step: PartialStep): void {
    const event = { kind: 'trace', timeUs, node, ...step };
    this.events.push(Object.assign(event, { file: STEP_TRACE, line: this.file.add(event) }));
  }

  conclude(): CheckResult | undefined {
    const { events, file, nodes, malformed } = this;
    if (events.length + malformed.size === 0) return undefined;
    if (malformed.size > 0) {
      const anomalies = [...malformed.values()];
      const summary = `The nodes wrote ${count(this.malformedSteps, 'malformed step')}, so no step was checked: ${anomalies[0]?.title}.`;
      return { checker: CHECKER, verdict: 'invalid', summary, anomalies, facts: { malformed: this.malformedSteps } };
    }
    const survey = raftTraceSpecification.survey();
    for (const event of events) survey.note(event);
    survey.finish({
      header: this.header,
      hidesMessages: false,
      doubtful: [],
      inRunTime: true,
      mayForget: () => !this.isDurable,
    });
    const checker = survey.partialChecker(nodes);
    for (const event of events) checker.observe(event);
    const { parts, ...result } = checker.conclude(0);
    const excused = (result.marked ?? []).map(({ kind, title }) => `Possible violation of ${kind}: ${title}.`);
    const summary = [
      ...(parts
        ? [parts.lead, ...excused, `Checked in full: ${count(parts.checked.length, 'rule')}.`]
        : [result.summary]),
      ...(this.late > 0
        ? [`The last ${count(this.late, 'step')} exceeded the size limit of ${file.name}, and were not checked.`]
        : []),
    ].join(' ');
    const described = { ...result, summary, facts: { trace: file.name, ...result.facts } };
    // Report an undecided trace as "not judged", so that it does not make the run unknown. The run's other checks do
    // not depend on steps.
    if (result.verdict === 'unknown') return { ...described, verdict: 'valid', caveat: 'not-judged' };
    return result.verdict === 'valid' && this.late > 0 ? { ...described, caveat: 'warning' } : described;
  }
}

/** Parses a step, or returns what is wrong with it. The harness supplies the node and the time. */
function stepOf(node: NodeId, written: Readonly<Record<string, unknown>>): PartialStep | string {
  if (written.node !== undefined && written.node !== node) return `node: must be "${node}" or be left out`;
  const parsed = parseTraceLine({ ...written, node, timeUs: 0 });
  if (parsed.is !== 'event') return parsed.is === 'malformed' ? parsed.what : 'it is a trace header, not a step';
  const { node: _node, timeUs: _timeUs, ...step } = parsed.event;
  return step;
}

function malformedStep(timeUs: Micros, node: NodeId, problem: string, written: unknown): Anomaly {
  const text = isDeeperThan(MAX_DEPTH, written) ? `nested over ${MAX_DEPTH} levels deep` : JSON.stringify(written);
  const shown = text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text;
  return {
    kind: 'malformed-step',
    title: `${node} wrote ${shown} (${problem.slice(0, SHOWN_CHARACTERS)})`,
    story: [`${node} wrote a step that is malformed: ${shown}`, '`assay docs traces` describes the steps.'],
    operations: [],
    nodes: [node],
    fromUs: timeUs,
    toUs: timeUs,
  };
}
