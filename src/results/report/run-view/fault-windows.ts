import type { FaultEvent } from '../../../core/history/events.js';
import { nodesOf } from '../../../core/ports/faults.js';
import { describeFault } from '../../words/describe-fault.js';
import type { FaultWindow } from './run-view.js';

/** Faults beyond this number are only counted. */
const MAX_FAULTS = 3000;

interface OpenWindow {
  readonly window: Omit<FaultWindow, 'toUs' | 'healed' | 'acknowledged' | 'heal'>;
  acknowledged: number;
  toUs?: number;
  heal?: FaultWindow['inject'];
}

/** Collects the faults of a run: when each was in force, and how many operations were acknowledged meanwhile. */
export class FaultWindows {
  private readonly windows = new Map<number, OpenWindow>();
  private readonly inForce = new Set<OpenWindow>();
  private dropped = 0;

  /** Whether a fault is in force now. */
  get isUnderFault(): boolean {
    return this.inForce.size > 0;
  }

  observe({ id, nemesis, fault, probe, timeUs, phase }: FaultEvent): void {
    if (phase === 'heal') {
      const open = this.windows.get(id);
      if (!open) return;
      open.toUs = timeUs;
      open.heal = probe;
      this.inForce.delete(open);
      return;
    }
    if (this.windows.size >= MAX_FAULTS) {
      this.dropped++;
      return;
    }
    const window = {
      id,
      nemesis,
      kind: fault.kind,
      description: describeFault(fault),
      nodes: nodesOf(fault),
      fromUs: timeUs,
      inject: probe,
    };
    const open: OpenWindow = { window, acknowledged: 0 };
    this.windows.set(id, open);
    this.inForce.add(open);
  }

  /** Counts an acknowledged operation for every fault in force. */
  acknowledge(): void {
    for (const open of this.inForce) open.acknowledged++;
  }

  /** All faults, in the order of their injection. One that was never healed lasts until `endUs`. */
  list(endUs: number): FaultWindow[] {
    return [...this.windows.values()].map(({ window, acknowledged, toUs, heal }) => ({
      ...window,
      acknowledged,
      toUs: toUs ?? endUs,
      healed: toUs !== undefined,
      ...(heal && { heal }),
    }));
  }

  omissions(): string[] {
    return this.dropped > 0 ? [`${this.dropped} faults after the first ${MAX_FAULTS}`] : [];
  }
}
