import type { FaultEvent, Phase, RunEvent } from '../../core/history/events.js';
import { TraitorTracker } from '../../core/history/traitors.js';
import { majority } from '../../core/kernel/ids.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Fault, type FaultKind, nodesOf, stallsThread } from '../../core/ports/faults.js';
import { LeaderChangeCounter } from '../common/leader-changes.js';
import { MutantEffectCounter } from './bug-effects.js';

/** Whether this is the heal of a fault that has waited in vain for a call to hit. */
export function isHealOfUnfiredFault({ probe }: FaultEvent): boolean {
  return probe.hits?.length === 0;
}

/** Counts operations, faults and leader changes during a run, for its progress line, its record and its verdict. */
export class RunCounts {
  ok = 0;
  fail = 0;
  info = 0;
  /** Operations acknowledged while at least one confirmed fault was in force. */
  okDuringFaults = 0;
  /**
   * Operations acknowledged without a fault, after the heal of one that {@link stopsService}. They show what has
   * survived it, so they count only if the cluster had served before.
   */
  okAfterOutages = 0;
  /**
   * For each kind of fault. `ok` counts operations acknowledged while a confirmed fault of this kind was in force, and
   * `okAfter` those of {@link okAfterOutages} that followed one.
   */
  readonly faults = new Map<FaultKind, { injected: number; confirmed: number; ok: number; okAfter?: number }>();
  readonly leaders = new LeaderChangeCounter();
  readonly bugEffects = new MutantEffectCounter();
  readonly traitors = new TraitorTracker();
  /** Faults in force that a probe has confirmed, by id. */
  private readonly inForce = new Map<number, FaultKind>();
  /**
   * The entries of {@link faults} for the kinds that are in force. They are cached in a list, because every
   * acknowledged operation updates them.
   */
  private credited: { ok: number }[] = [];
  /** The entries of {@link faults} for the kinds that have stopped the service. */
  private readonly outages = new Set<{ okAfter?: number }>();
  phase: Phase | undefined;

  /** @param nodes the size of the cluster. Default: no fault is known to stop it. */
  constructor(
    private readonly nodes = Number.POSITIVE_INFINITY,
    private readonly quorum = majority(nodes),
  ) {}

  /** Whether operations without a fault now count as {@link okAfterOutages}. */
  get hadOutage(): boolean {
    return this.outages.size > 0;
  }

  /** Whether a correct cluster may serve nobody under this fault, because it leaves no quorum or has no node to spare. */
  private stopsService(fault: Fault): boolean {
    const { nodes } = this;
    return nodes < 3 || (hasTrait(fault.kind, 'takes-away') && nodes - nodesOf(fault).length < this.quorum);
  }

  observe(event: RunEvent): void {
    switch (event.kind) {
      case 'ok':
        this.ok++;
        if (this.credited.length > 0) this.okDuringFaults++;
        else if (this.outages.size > 0) this.countAfterOutage();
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
      case 'note':
        this.traitors.observe(event);
        break;
      default:
        break;
    }
  }

  private countAfterOutage(): void {
    this.okAfterOutages++;
    for (const counts of this.outages) counts.okAfter = (counts.okAfter ?? 0) + 1;
  }

  private observeFault(event: FaultEvent): void {
    const counts = this.faults.get(event.fault.kind);
    if (counts && isHealOfUnfiredFault(event) && this.inForce.has(event.id)) counts.confirmed--;
    if (event.phase === 'heal') this.inForce.delete(event.id);
    else if (!this.isMeeting(event)) this.countInjection(event);
    this.credited = [...new Set(this.inForce.values())].flatMap((kind) => this.faults.get(kind) ?? []);
  }

  /** A twin that has all honest nodes to itself only prepares a split. No probe can find that it has lied. */
  private isMeeting({ fault, probe }: FaultEvent): boolean {
    if (fault.kind !== 'byzantine' || fault.behaviour !== 'twin' || !probe.confirmed) return false;
    const { copied } = this.traitors.timeline;
    return copied.size > 0 && new Set([...copied, ...fault.against]).size >= this.nodes;
  }

  private countInjection({ fault, probe, id, at }: FaultEvent): void {
    const counts = this.faults.get(fault.kind) ?? { injected: 0, confirmed: 0, ok: 0 };
    counts.injected++;
    if (probe.confirmed) {
      counts.confirmed++;
      this.inForce.set(id, fault.kind);
      // A thread that is held at a function is often the one that every operation needs.
      const isHold = at !== undefined && stallsThread(fault);
      if (this.ok > 0 && (isHold || this.stopsService(fault))) this.outages.add(counts);
    }
    this.faults.set(fault.kind, counts);
  }
}
