import type { FaultEvent } from '../../core/history/events.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { TAKES_AWAY } from '../../core/ports/faults.js';
import { HealthyQuorum } from './healthy-quorum.js';
import { leavesOutsiders } from './unhealed-faults.js';

/** What a cluster needs in order to serve clients. */
export interface QuorumRule {
  readonly nodes: readonly NodeId[];
  readonly quorum: number;
  /** Whether a removed node that could not be added again stays down. Otherwise it runs with its data. */
  readonly outsidersStayDown: boolean;
}

/** Follows the cuts and stopped nodes that the harness never gives back. They may leave no quorum that could recover. */
export class LastingFaults {
  private readonly inForce = new Map<number, FaultEvent>();

  constructor(private readonly rule: QuorumRule) {}

  observe(event: FaultEvent): void {
    const { id, phase, fault } = event;
    if (phase === 'inject' && (fault.kind === 'cut' || TAKES_AWAY[fault.kind])) this.inForce.set(id, event);
    if (phase === 'heal' && !(this.rule.outsidersStayDown && leavesOutsiders(event))) this.inForce.delete(id);
  }

  /** "the cut fault of schedule": the faults in force, if they leave no quorum. */
  withoutQuorum(): string | undefined {
    const events = [...this.inForce.values()];
    const healthy = new HealthyQuorum(this.rule.nodes, this.rule.quorum);
    for (const event of events) {
      const { fault } = event;
      healthy.observe('nodes' in fault ? { ...event, fault: { kind: 'kill', nodes: fault.nodes } } : event);
    }
    if (events.length === 0 || healthy.find() !== undefined) return undefined;
    return enumerated([...new Set(events.map(({ fault, nemesis }) => `the ${fault.kind} fault of ${nemesis}`))]);
  }
}
