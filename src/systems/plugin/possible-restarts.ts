import { provenCrashIn, type RunEvent } from '../../core/history/events.js';
import { Timeline } from '../../core/history/timeline.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../core/ports/faults.js';

/** On a real machine, the times of a trace may differ this much from those of the history. */
const SLACK_US = 500_000;

/** Knows from a run's history how often each node may have restarted, for a trace that records no starts. */
export class PossibleRestarts {
  private readonly timeline = new Timeline();
  private readonly crashesUs = new Map<NodeId, Micros[]>();
  private loadUs: Micros = 0;
  /** Until all faults are healed, the history may lack one that has begun. */
  private isComplete = false;

  observe(event: RunEvent): void {
    this.timeline.observe(event);
    const crash = provenCrashIn(event);
    if (crash) getOrAdd(this.crashesUs, crash.node, () => []).push(crash.timeUs);
    if (event.kind !== 'phase') return;
    if (event.phase === 'load') this.loadUs = event.timeUs;
    this.isComplete ||= event.phase === 'recovery';
  }

  /** The most restarts up to this time of the node's trace. Undefined if that is unknown, as while the cluster is set up. */
  readonly most = (node: NodeId, timeUs: Micros = Infinity): number | undefined => {
    const { timeline } = this;
    if (!this.isComplete || timeUs < this.loadUs + SLACK_US) return undefined;
    const isSkewed = timeline.had({ node, kind: 'clock-jump' }) || timeline.had({ node, kind: 'clock-rate' });
    const toUs = isSkewed ? Infinity : timeUs + SLACK_US;
    const crashes = this.crashesUs.get(node)?.filter((each) => each <= toUs).length ?? 0;
    return timeline.faults({ node, toUs }).reduce((sum, { fault }) => sum + restartsBy(fault.kind), crashes);
  };
}

function restartsBy(kind: FaultKind): number {
  if (hasTrait(kind, 'kills')) return 1;
  // The injection and the heal may each start a process.
  return hasTrait(kind, 'restarts') || hasTrait(kind, 'loses-data') ? 2 : 0;
}
