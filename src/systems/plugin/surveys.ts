import { pbftTraceSpecification } from '../../conformance/pbft/trace-specification.js';
import { raftTraceSpecification } from '../../conformance/raft/trace-specification.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { Reached } from '../../core/contracts/coverage.js';
import type { TraceContext } from '../../core/contracts/system.js';
import type { TraceSurvey } from '../../core/contracts/trace-specification.js';
import { IgnoredCounts } from '../../core/history/ignored.js';
import {
  isWholeEvent,
  type PartialTraceEvent,
  parseTraceLine,
  RAFT_MESSAGE_TYPES,
  type RecordableEvent,
  TRACE_FORMAT,
} from '../../core/history/raft/schema.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { lackingFields } from '../../core/history/trace-vocabulary.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { RUN_TRACE_FILE, type TraceInspector } from './surveyed-checker.js';

/**
 * The survey for Raft. A trace that lacks steps or fields is checked as far as possible.
 *
 * @param recorded what the nodes record completely; default: every class of events that occurs
 */
export function raftSurvey(
  { nodes, memberChanges }: Pick<TraceContext<unknown>, 'nodes' | 'memberChanges'>,
  recorded: readonly RecordableEvent[] | undefined,
  checkers: (preVote: boolean) => Checker[],
): TraceInspector {
  const survey = raftTraceSpecification.survey();
  const steps = new Map<string, number>();
  const unreadable = new IgnoredCounts();
  const doubtful = new Set<NodeId>();
  const lacking = new Set<string>();
  /** What this trace has that a complete trace would not have. */
  const surplus = new Set(recorded === undefined ? [] : ['the setting `recorded`']);
  let hidesMessages = false;
  let isOfEtcd = false;
  return {
    note(event, line) {
      const step = partialStep(event, line);
      const isForeign = hasForeignMessage(event);
      hidesMessages ||= isForeign;
      if (isForeign) surplus.add(`the message type ${Object(Object(event).message).type}`);
      else if (typeof step === 'string') surplus.add('steps that cannot be read');
      else if (step?.name === 'State') surplus.add('State');
      else if (lackingFields(event).length > 0 || !isWholeEvent(event))
        for (const what of lackedBy(event)) lacking.add(what);
      else if (!isAsInReference(event)) lacking.add(ROUNDS);
      if (typeof step === 'string') {
        unreadable.add(step, RUN_TRACE_FILE, line);
        doubtful.add(event.node);
      } else if (step !== undefined) {
        survey.note(step);
        const name = 'message' in step ? `${step.name} ${step.message.type}` : step.name;
        steps.set(name, (steps.get(name) ?? 0) + 1);
      }
    },
    noteEtcd() {
      isOfEtcd = true;
      hidesMessages = true;
    },
    finish(timeline, restarts) {
      const header = { kind: 'header', format: TRACE_FORMAT, nodes, recorded } as const;
      // A snapshot that is installed without a recorded message shows that the nodes do not record everything they
      // receive.
      const hidesSnapshots =
        recorded === undefined &&
        steps.has('InstallSnapshot') &&
        steps.has('Receive AppendEntries') &&
        !steps.has('Receive InstallSnapshot');
      survey.finish({
        header,
        hidesMessages,
        doubtful: hidesSnapshots ? nodes : doubtful,
        inRunTime: true,
        memberChanges: memberChanges?.(),
        mostRestarts: restarts.most,
        mayForget: (node) => timeline.had({ node, trait: 'loses-data' }),
      });
      if (isOfEtcd)
        return 'the events of etcd-io/raft lack the terms and digests of entries, and include no Durable or Apply steps';
      const absent = [...survey.lacking, ...lacking];
      const lacks = [
        ...(absent.length > 0 ? [`lacks ${absent.join(', ')}`] : []),
        ...(surplus.size > 0 ? [`has ${[...surplus].join(', ')}`] : []),
      ];
      if (lacks.length === 0) return checkers(steps.has('BecomePreCandidate'));
      const isWhole = lacks.length === 1 && absent.join() === ROUNDS;
      return `the trace ${lacks.join(', and ')}${isWhole ? '. If your Raft has no `round` field, set `complete: true` in `specification`' : ''}`;
    },
    checkPartial(events) {
      const checker = survey.partialChecker(nodes);
      for (const [event, line] of events) {
        const step = partialStep(event, line);
        if (typeof step === 'object') checker.observe(step);
      }
      const { parts: _, ...result } = checker.conclude(unreadable.total, unreadable.inWords());
      const coverage = [...steps].map(([name, times]): Reached => {
        return { kind: 'action', name, statement: `A node records ${name}.`, source: '', times };
      });
      return { ...result, coverage };
    },
  };
}

const ROUNDS = '`round` in AppendEntries and its answers';

/** What an incomplete Raft step lacks. If it has all its own fields, the missing ones are in its entries. */
function lackedBy(event: TraceEvent): string[] {
  const fields = lackingFields(event);
  return fields.length > 0 ? fields.map((field) => `${event.name}.${field}`) : ['the term or digest of entries'];
}

/**
 * False for an AppendEntries message or response without `round`. The checkers for complete traces match each response
 * to its request by the `round` that it echoes, and expect a node to pace its messages as Assay's reference does.
 * Figure 2 of the paper requires neither, so they could reject a correct Raft that has no rounds.
 */
function isAsInReference(event: TraceEvent): boolean {
  const { type = '', round } = Object(Object(event).message);
  return !type.startsWith('AppendEntries') || typeof round === 'number';
}

function hasForeignMessage(event: TraceEvent): boolean {
  if (event.name !== 'Send' && event.name !== 'Receive') return false;
  return !RAFT_MESSAGE_TYPES.includes(Object(event.message).type);
}

/**
 * Parses a step, or returns what is wrong with it. For a non-Raft message only the term is kept; undefined if it has no
 * term.
 */
function partialStep(event: TraceEvent, line: number): PartialTraceEvent | string | undefined {
  const isForeign = hasForeignMessage(event);
  const { term } = Object(Object(event).message);
  if (isForeign && typeof term !== 'number') return undefined;
  const read = parseTraceLine(isForeign ? { ...event, message: { type: 'Other', term } } : event);
  if (read.is === 'event') return { ...read.event, file: RUN_TRACE_FILE, line };
  return `${event.name} with ${read.is === 'malformed' ? read.what : 'a header'}`;
}

/** @param checkers gets the authentication that the trace shows */
export function pbftSurvey(checkers: (authentication: 'signatures' | 'macs') => Checker[]): TraceInspector {
  const survey = pbftTraceSpecification.survey() as TraceSurvey;
  let isSigned = false;
  return {
    note(event) {
      survey.note(event);
      // Infer signatures from a ViewChange that carries proofs, because only signed messages can serve as proofs
      // (thesis §3.2.4).
      const { type, prepared } = Object(Object(event).message);
      isSigned ||= type === 'ViewChange' && Array.isArray(prepared) && prepared.some((claim) => claim?.proof);
    },
    finish: () => survey.missing() ?? checkers(isSigned ? 'signatures' : 'macs'),
  };
}

/** Steps that occur in every complete trace of ParallelRaft. */
const OF_PARALLEL_RAFT = [
  ...['StartNode', 'BecomeCandidate', 'Vote', 'BecomeLeader', 'MergeLogs'],
  ...['AcceptEntries', 'CommitEntries', 'ExecuteEntries', 'Send', 'Receive'],
];

export function parallelRaftSurvey(checkers: () => Checker[]): TraceInspector {
  const absent = new Set(OF_PARALLEL_RAFT);
  let lack: string | undefined;
  return {
    note(event, line) {
      absent.delete(event.name);
      const [field] = lackingFields(event);
      if (field !== undefined) lack ??= `event ${line} (${event.name} on ${event.node}) has no ${field}`;
    },
    finish() {
      if (absent.size > 0) lack ??= `it has no event ${[...absent].join(', ')}`;
      return lack ?? checkers();
    },
  };
}
