import type { BuiltInStep, TraceEvent, TraceStep } from '../../core/history/trace.js';
import { eventOfStep } from '../../core/history/trace-codec.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

/**
 * A node's step as an event of the run: `{ kind: 'trace', timeUs, node, ...step }`. Frequent steps are copied field by
 * field, which is many times as fast as a spread and keeps the simulator's trace cheap.
 */
export function traceEvent(timeUs: Micros, node: NodeId, step: TraceStep): TraceEvent {
  const event = frequentEvent(timeUs, node, step as BuiltInStep);
  return event !== undefined && hasAllFields(event, step) ? event : eventOfStep(timeUs, node, step);
}

/** Whether the fast copy has lost no field. A user's step may have the name of a built-in step but other fields. */
function hasAllFields(event: TraceEvent, step: TraceStep): boolean {
  for (const field in step) if (!(field in event)) return false;
  return true;
}

function frequentEvent(timeUs: Micros, node: NodeId, step: BuiltInStep): TraceEvent | undefined {
  const kind = 'trace';
  const { name } = step;
  switch (name) {
    case 'Send':
      return { kind, timeUs, node, name, to: step.to, message: step.message };
    case 'Receive':
      return { kind, timeUs, node, name, from: step.from, message: step.message };
    case 'Append':
      return { kind, timeUs, node, name, term: step.term, from: step.from, entries: step.entries };
    case 'Durable':
      return { kind, timeUs, node, name, term: step.term, votedFor: step.votedFor, lastIndex: step.lastIndex };
    case 'AdvanceCommit':
      return { kind, timeUs, node, name, term: step.term, commitIndex: step.commitIndex, leader: step.leader };
    case 'Apply':
      return { kind, timeUs, node, name, from: step.from, entries: step.entries, stateHash: step.stateHash };
    case 'ReadRequest':
      return {
        kind,
        timeUs,
        node,
        name,
        term: step.term,
        read: step.read,
        readIndex: step.readIndex,
        round: step.round,
      };
    case 'ServeRead':
      return { kind, timeUs, node, name, term: step.term, how: step.how, reads: step.reads, index: step.index };
    case 'AcceptPrePrepare': {
      const { view, sequence, digest, requests } = step;
      return { kind, timeUs, node, name, view, sequence, digest, requests };
    }
    case 'Prepared':
    case 'CommittedLocal': {
      const { view, sequence, digest, by } = step;
      return { kind, timeUs, node, name, view, sequence, digest, by };
    }
    case 'Execute': {
      const { view, sequence, digest, requests, skipped, stateHash } = step;
      return { kind, timeUs, node, name, view, sequence, digest, requests, skipped, stateHash };
    }
    default:
      return undefined;
  }
}
