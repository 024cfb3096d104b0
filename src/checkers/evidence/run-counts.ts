import type { FaultEvent, Phase, RunEvent } from '../../core/history/events.js';
import { Traitors } from '../../core/history/traitors.js';
import type { FaultKind } from '../../core/ports/faults.js';
import { BugEffects } from './bug-effects.js';
import { LeaderChanges } from './leader-changes.js';

/** Counts operations, faults and leader changes during a run, for its progress line, its record and its verdict. */
export class RunCounts {
  ok = 0;
  fail = 0;
  info = 0;
  /** Operations acknowledged while at least one confirmed fault was in force. */
  okDuringFaults = 0;
  /** For each kind of fault. `ok` counts operations acknowledged while a confirmed fault of this kind was in force. */
  readonly faults = new Map<FaultKind, { injected: number; confirmed: number; ok: number }>();
  readonly leaders = new LeaderChanges();
  readonly bugEffects = new BugEffects();
  readonly traitors = new Traitors();
  /** Faults in force that a probe has confirmed, by id. */
  private readonly inForce = new Map<number, FaultKind>();
  /**
   * The entries of {@link faults} for the kinds that are in force. They are cached in a list, because every
   * acknowledged operation updates them.
   */
  private credited: { ok: number }[] = [];
  phase: Phase | undefined;

  observe(event: RunEvent): void {
    switch (event.kind) {
      case 'ok':
        this.ok++;
        if (this.credited.length > 0) this.okDuringFaults++;
        for (const counts of this.credited) counts.ok++;
        break;
      case 'fail':
        this.fail++;
        break;
      case 'info':
        this.info++;
        break;
      case 'status':
        this.leaders.observe(event, this.phase);
        this.bugEffects.observe(event);
        this.traitors.observe(event);
        break;
      case 'phase':
        this.phase = event.phase;
        break;
      case 'fault':
        this.observeFault(event);
        this.traitors.observe(event);
        break;
      default:
        break;
    }
  }

  private observeFault(event: FaultEvent): void {
    if (event.phase === 'heal') this.inForce.delete(event.id);
    else this.countInjection(event);
    this.credited = [...new Set(this.inForce.values())].flatMap((kind) => this.faults.get(kind) ?? []);
  }

  private countInjection({ fault, probe, id }: FaultEvent): void {
    const counts = this.faults.get(fault.kind) ?? { injected: 0, confirmed: 0, ok: 0 };
    counts.injected++;
    if (probe.confirmed) {
      counts.confirmed++;
      this.inForce.set(id, fault.kind);
    }
    this.faults.set(fault.kind, counts);
  }
}
