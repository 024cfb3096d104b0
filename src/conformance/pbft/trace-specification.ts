import type { Checker } from '../../core/contracts/checker.js';
import type { TraceSpecification, TraceSurvey } from '../../core/contracts/trace-specification.js';
import { pbftStepProblem } from '../../core/history/pbft/steps.js';
import type { TraceEvent } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { pbftCheckers } from './checkers.js';
import { readNewView, readViewChange, type ViewChangeRef } from './message.js';

/** Steps that occur in every complete trace. */
const STEPS = ['InitReplica', 'AcceptPrePrepare', 'Prepared', 'CommittedLocal', 'Execute', 'Send', 'Receive'] as const;

/** Lets `assay spec trace` check traces that other implementations of PBFT recorded. */
export const pbftTraceSpecification: TraceSpecification = {
  accepts: 'complete-traces',
  leastNodes: 4,
  survey: () => new PbftTraceSurvey(),
};

class PbftTraceSurvey implements TraceSurvey {
  private readonly named = new Set<NodeId>();
  private readonly seen = new Set<string>();
  /** Whether VIEW-CHANGEs contain certificates. They do only if messages are signed (thesis §3.2.4). */
  private hasProofs = false;
  private event = 0;
  /** Describes the first incomplete event. */
  private lack: string | undefined;

  note(event: TraceEvent): void {
    this.event++;
    const { node, name } = event;
    this.named.add(node);
    this.seen.add(name);
    const problem = pbftStepProblem(event);
    if (problem !== undefined) this.lack ??= `event ${this.event}, ${name} of ${node}, is not complete (${problem})`;
    else if (name === 'Send' || name === 'Receive') {
      this.named.add(name === 'Send' ? event.to : event.from);
      for (const change of changesIn(event.message)) {
        if (change.prepared.some(({ authors }) => authors !== null)) this.hasProofs = true;
      }
    }
  }

  get nodes(): NodeId[] {
    return [...this.named].sort();
  }

  missing(): string | undefined {
    const absent = STEPS.find((name) => !this.seen.has(name));
    return this.lack ?? (absent && `it has no event ${absent}`);
  }

  /**
   * Creates checkers that assume neither a log window nor a common clock, because a trace file records neither the
   * window nor the clock skew.
   */
  checkers(nodes: readonly NodeId[]): Checker[] {
    const authentication = this.hasProofs ? 'signatures' : 'macs';
    return pbftCheckers({ nodes, inOrder: false, oneClock: false }, { authentication });
  }
}

function changesIn(message: unknown): readonly ViewChangeRef[] {
  const { type } = message as { readonly type: string };
  if (type === 'ViewChange') return [readViewChange(message)].filter((change) => change !== undefined);
  return type === 'NewView' ? (readNewView(message)?.viewChanges ?? []) : [];
}
