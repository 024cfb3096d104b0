import {
  type Anomaly,
  allMarked,
  type Checker,
  type CheckResult,
  type OperationRef,
} from '../../core/contracts/checker.js';
import type { CompletionEvent, InvokeEvent, Phase, ProcessId, RunEvent } from '../../core/history/events.js';
import { isAside } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { formatDuration, type Micros, msFromUs, showTime, usFromMs } from '../../core/kernel/units.js';
import { HealthTracker } from './health.js';
import type { ProgressRule } from './progress-rule.js';
import { faultsWithoutQuorum, type QuorumRule } from './quorum.js';

export interface AvailabilityOptions {
  /** Time within which the cluster must serve clients again after all faults are healed, in milliseconds. */
  readonly recoveryMs: number;
  /** How many operations can be outstanding at once. Default: 1. */
  readonly concurrency?: number | undefined;
  /**
   * The cluster's quorum rule. Without it, the cluster must recover even if faults that were never healed leave no
   * quorum.
   */
  readonly cluster?: QuorumRule;
  /**
   * Kinds of faults after which correct nodes may need longer than `recoveryMs`, each with the reason. A late recovery
   * is then only a warning.
   */
  readonly excuses?: ReadonlyMap<string, string>;
  /** Knows whether the cluster served reads again only after an update. */
  readonly readsFirst?: { readonly anomaly: Anomaly | undefined } | undefined;
}

/** When a run first asks a healed cluster. The check needs a request in the first half of the time for recovery. */
export const FIRST_PROBE_SHARE = 0.4;

/** The two kinds of operations that must succeed again after the faults. */
export type ReadOrUpdate = 'read' | 'update';

/**
 * Checks that the cluster recovers: once all faults are healed, a new read and a new update must succeed within
 * `recoveryMs`, and every final read must succeed. Outages during faults appear in the facts but are no violation,
 * because a cluster without a majority must not serve clients.
 */
export function availability(options: AvailabilityOptions): Checker {
  const health = new HealthTracker();
  const rule = new Availability(health, options);
  return {
    name: rule.name,
    reads: rule.reads,
    class: 'liveness',
    conclude: () => rule.conclude(),
    observe(event) {
      health.observe(event);
      rule.observe(event);
    },
  };
}

export const AVAILABILITY_CHECK = 'availability';

/** A key of its facts: the nodes that crashed, and that the run did not start again. */
export const STILL_CRASHED_FACT = 'stillCrashed';

/** How long the cluster took to serve again after the last heal. Undefined if it had no fault, or did not serve. */
export function recoveryMsOf(checks: readonly Pick<CheckResult, 'checker' | 'facts'>[]): number | undefined {
  const ms = checks.find(({ checker }) => checker === AVAILABILITY_CHECK)?.facts.recoveryMs;
  return typeof ms === 'number' ? Math.max(0, ms) : undefined;
}

/** See {@link availability}. */
export class Availability implements ProgressRule {
  readonly name = AVAILABILITY_CHECK;
  readonly reads = 'history';
  readonly class = 'liveness';
  private readonly outstanding = new Map<ProcessId, InvokeEvent>();
  /** Time at which each phase began. */
  private readonly phases = new Map<Phase, Micros>();
  /** Whether an operation had to wait for a free client after the recovery began. */
  private wasBusy = false;
  private lastUs: Micros = 0;
  /** How long the recovery had to wait for TCP after the last heal. */
  private tcpWaitUs: Micros = 0;
  private readonly load = { ended: 0, ok: 0, lastOkUs: 0, outageUs: 0, outageEndUs: 0 };
  /** The services (read, update) that clients invoked before the final reads. */
  private readonly asked = new Set<ReadOrUpdate>();
  /**
   * For each service, counted from the start of the recovery: `askedUs` is when it was first invoked, and `servedUs` is
   * when a new invocation first succeeded.
   */
  private readonly askedUs = new Map<ReadOrUpdate, Micros>();
  private readonly servedUs = new Map<ReadOrUpdate, Micros>();
  /** The operations that were in flight when the recovery began, and neither ended in its first half nor succeeded in time. */
  private readonly hanging = new Set<InvokeEvent>();
  /** Operations invoked after the recovery began that did not succeed. Only the first few. */
  private readonly unserved: { readonly invoke: InvokeEvent; readonly completion: CompletionEvent }[] = [];
  /** For each key: `ok` if a final read succeeded, otherwise the last one that did not. */
  private readonly finalReads = new Map<string, InvokeEvent | 'ok'>();

  constructor(
    private readonly health: HealthTracker,
    private readonly options: AvailabilityOptions,
  ) {}

  private get recoveryUs(): Micros {
    return this.health.slowdown * usFromMs(this.options.recoveryMs);
  }

  /** "all faults were healed" */
  private get healed(): string {
    const ofTcp = this.tcpWaitUs > 0 ? ` and TCP had waited ${formatDuration(this.tcpWaitUs)} more to retransmit` : '';
    return `all faults ${this.health.isBetrayed ? 'except the traitors ' : ''}were healed${ofTcp}`;
  }

  /** The reason, if any, why correct nodes may recover late after the faults of this run. */
  get excuse(): string | undefined {
    return [...this.health.kinds].map((kind) => this.options.excuses?.get(kind)).find((reason) => reason !== undefined);
  }

  /** Names the faults that the harness never healed, if they prevent the cluster from serving. */
  unhealed(): string | undefined {
    const { health, options } = this;
    return health.hasUnhealedLinks ? 'the network' : options.cluster && faultsWithoutQuorum(health, options.cluster);
  }

  observe(event: RunEvent): void {
    if (isAside(event)) return;
    switch (event.kind) {
      case 'phase':
        this.phases.set(event.phase, event.timeUs);
        if (event.phase === 'load') this.load.lastOkUs = event.timeUs;
        if (event.phase === 'heal') this.endOutage(event.timeUs);
        if (event.phase === 'recovery') {
          const { tcp, changedUs } = this.health;
          if (tcp.untilUs > (this.phases.get('heal') ?? 0))
            this.tcpWaitUs = Math.min(tcp.untilUs, event.timeUs) - changedUs;
          for (const invoke of this.outstanding.values()) this.hanging.add(invoke);
        }
        break;
      case 'invoke':
        this.outstanding.set(event.process, event);
        this.observeAsked(event);
        if (this.phases.has('final') && event.f === 'read' && this.finalReads.get(event.key ?? '') !== 'ok') {
          this.finalReads.set(event.key ?? '', event);
        }
        break;
      case 'ok':
      case 'fail':
      case 'info':
        this.complete(event);
        break;
      default:
        return;
    }
    this.lastUs = event.timeUs;
  }

  conclude(): CheckResult {
    const recoveryAt = this.phases.get('recovery');
    const base = { checker: this.name, facts: this.facts() };
    if (recoveryAt === undefined) {
      return {
        ...base,
        verdict: 'unknown',
        summary: 'The history ends before the recovery phase, so it does not show whether the cluster recovers.',
        anomalies: [],
      };
    }
    const missing = [...this.asked].filter((service) => !this.servedInTime(service, recoveryAt)).sort();
    const boundUs = recoveryAt + this.recoveryUs;
    const cutShort = !this.phases.has('final') && this.lastUs < boundUs;
    if (missing.length > 0 && cutShort) {
      return {
        ...base,
        verdict: 'unknown',
        summary: `The history ends ${formatDuration(this.lastUs - recoveryAt)} after all faults were healed, so the cluster did not get its full time to recover.`,
        anomalies: [],
      };
    }
    const wasTested = missing.some((service) => this.wasTested(service, recoveryAt));
    const anomalies = [
      ...(this.options.readsFirst?.anomaly ? [this.options.readsFirst.anomaly] : []),
      ...(wasTested ? [this.notRecovered(missing, recoveryAt)] : []),
      ...(this.phases.has('end') ? this.lostFinalReads() : []),
    ];
    // If nothing was served in time, that time may be too short for the final reads as well.
    if (missing.length > 0 && !wasTested && (anomalies.length === 0 || !this.servedAny(recoveryAt))) {
      // Clients that were stuck on a failing cluster had no chance to invoke anything, so that is no thin evidence.
      const wasIdle = this.servedUs.size > 0 && this.unserved.length === 0 && !this.wasBusy;
      return {
        ...base,
        verdict: 'unknown',
        ...(wasIdle && { reason: 'thin-evidence' }),
        summary: `Clients invoked no ${missing.join(' and no ')} soon enough after all faults were healed, so the run does not show whether the cluster recovers.`,
        anomalies: [],
      };
    }
    const { hasUnhealedLinks, slowMachines } = this.health;
    if (anomalies.length > 0 && (hasUnhealedLinks || slowMachines.size > 0)) {
      const what = hasUnhealedLinks ? 'its network' : 'a slow state machine';
      const summary = `The cluster did not recover, but Assay could not confirm that ${what} was healed.`;
      return { ...base, verdict: 'unknown', reason: 'probe-failed', summary, ...allMarked({ anomalies }, 'unhealed') };
    }
    const unhealed = anomalies.length > 0 ? this.unhealed() : undefined;
    if (unhealed !== undefined) {
      const summary = `The cluster did not recover, but it had no quorum: Assay never healed ${unhealed}.`;
      return { ...base, verdict: 'unknown', summary, ...allMarked({ anomalies }, 'unhealed') };
    }
    if (anomalies.length > 0 && this.excuse !== undefined) {
      const summary = `The cluster was slow to recover: ${anomalies[0]?.title}. That is not a violation here: ${this.excuse}.`;
      return { ...base, verdict: 'valid', caveat: 'warning', summary, ...allMarked({ anomalies }, 'lasting-fault') };
    }
    if (anomalies.length > 0) {
      return { ...base, verdict: 'invalid', summary: `${anomalies[0]?.title}.`, anomalies };
    }
    if (this.asked.size === 0) {
      const summary = 'No client invoked any operation.';
      return { ...base, verdict: 'unknown', reason: 'thin-evidence', summary, anomalies };
    }
    const summary =
      this.health.kinds.size > 0
        ? `The cluster served clients again ${formatDuration(this.recoveredAfterUs(recoveryAt))} after ${this.healed}.`
        : 'The cluster still served clients after the load had ended. There was no fault to recover from.';
    return { ...base, verdict: 'valid', summary, anomalies };
  }

  /**
   * Whether clients asked for the service in the first half of the time allowed. An earlier operation counts only if no
   * client was free to ask.
   */
  private wasTested(service: ReadOrUpdate, recoveryAt: Micros): boolean {
    if ((this.askedUs.get(service) ?? Infinity) <= recoveryAt + this.recoveryUs / 2) return true;
    const hasIdleClient = this.hanging.size < (this.options.concurrency ?? 1);
    const wereClientsFree = !this.wasBusy && (hasIdleClient || this.servedAny(recoveryAt));
    return !wereClientsFree && [...this.hanging].some((invoke) => readOrUpdateOf(invoke) === service);
  }

  /** Records which service an invocation uses. Skips the final reads, which {@link finalReads} tracks. */
  private observeAsked(invoke: InvokeEvent): void {
    if (this.phases.has('final')) return;
    const service = readOrUpdateOf(invoke);
    this.asked.add(service);
    this.wasBusy ||= this.phases.has('recovery') && invoke.dueUs !== undefined;
    if (this.phases.has('recovery') && !this.askedUs.has(service)) this.askedUs.set(service, invoke.timeUs);
  }

  private complete(event: CompletionEvent): void {
    const invoke = this.outstanding.get(event.process);
    this.outstanding.delete(event.process);
    if (!invoke) return;
    if (this.phases.has('load') && !this.phases.has('heal')) {
      this.load.ended++;
      if (event.kind === 'ok') {
        this.load.ok++;
        this.endOutage(event.timeUs);
      }
    }
    const recoveryAt = this.phases.get('recovery');
    if (recoveryAt === undefined) return;
    if (event.timeUs <= recoveryAt + this.recoveryUs / (event.kind === 'ok' ? 1 : 2)) this.hanging.delete(invoke);
    if (invoke.timeUs < recoveryAt) return;
    if (event.kind === 'ok') {
      const service = readOrUpdateOf(event);
      if (!this.servedUs.has(service)) this.servedUs.set(service, event.timeUs);
      if (this.phases.has('final') && event.f === 'read') this.finalReads.set(event.key ?? '', 'ok');
    } else if (this.unserved.length < 5) this.unserved.push({ invoke, completion: event });
  }

  private endOutage(timeUs: Micros): void {
    const outageUs = timeUs - this.load.lastOkUs;
    if (outageUs > this.load.outageUs) {
      this.load.outageUs = outageUs;
      this.load.outageEndUs = timeUs;
    }
    this.load.lastOkUs = timeUs;
  }

  private servedInTime(service: ReadOrUpdate, recoveryAt: Micros): boolean {
    const servedUs = this.servedUs.get(service);
    return servedUs !== undefined && servedUs <= recoveryAt + this.recoveryUs;
  }

  private servedAny(recoveryAt: Micros): boolean {
    return [...this.asked].some((service) => this.servedInTime(service, recoveryAt));
  }

  private recoveredAfterUs(recoveryAt: Micros): Micros {
    return Math.max(0, ...[...this.servedUs.values()].map((servedUs) => servedUs - recoveryAt));
  }

  private notRecovered(missing: readonly ReadOrUpdate[], recoveryAt: Micros): Anomaly {
    const what = missing.join(' and no ');
    const waiting = [...this.outstanding.values()].filter((invoke) => invoke.timeUs >= recoveryAt).slice(0, 5);
    const story = [
      `${showTime(recoveryAt)}: ${this.healed}.`,
      ...this.unserved.map(({ invoke, completion }) => {
        const outcome = completion.kind === 'fail' ? 'failed' : 'outcome unknown';
        return `${showTime(invoke.timeUs)} to ${showTime(completion.timeUs)}: ${invocation(invoke)}, ${outcome}: ${completion.error ?? 'no reason given'}.`;
      }),
      ...waiting.map(
        (invoke) => `from ${showTime(invoke.timeUs)}: ${invocation(invoke)}, no answer before the history ended.`,
      ),
      ...missing.map((service) => {
        const servedUs = this.servedUs.get(service);
        return servedUs === undefined
          ? `No ${service} succeeded after that.`
          : `The first ${service} succeeded at ${showTime(servedUs)}, ${formatDuration(servedUs - recoveryAt)} after ${this.healed}.`;
      }),
    ];
    return {
      kind: 'not-recovered',
      title: `no ${what} succeeded within ${formatDuration(this.recoveryUs)} after ${this.healed} at ${showTime(recoveryAt)}`,
      story,
      operations: [...this.unserved.map(({ invoke }) => invoke), ...waiting].map(refOf),
      fromUs: recoveryAt,
      toUs: recoveryAt + this.recoveryUs,
    };
  }

  private lostFinalReads(): Anomaly[] {
    const lost = [...this.finalReads].flatMap(([key, read]) => (read === 'ok' ? [] : [{ key, read }]));
    if (lost.length === 0) return [];
    const finalAt = this.phases.get('final') ?? this.lastUs;
    const keys = lost.map(({ key }) => key || 'the object').join(', ');
    return [
      {
        kind: 'not-recovered',
        title: `${count(lost.length, 'final read')} did not succeed although ${this.healed}: ${keys}`,
        story: lost.map(
          ({ key, read }) =>
            `from ${showTime(read.timeUs)}: process ${read.process} tried to read ${key || 'the object'}, without success.`,
        ),
        operations: lost.map(({ read }) => refOf(read)),
        fromUs: finalAt,
        toUs: this.lastUs,
      },
    ];
  }

  private facts(): Record<string, number | string> {
    const recoveryAt = this.phases.get('recovery');
    const { ended, ok, outageUs, outageEndUs } = this.load;
    const facts: Record<string, number | string> = {
      longestOutageMs: msFromUs(outageUs),
      finalReads: this.finalReads.size,
    };
    if (outageUs > 0) facts.longestOutage = `${showTime(outageEndUs - outageUs)} to ${showTime(outageEndUs)}`;
    const unhealed = this.unhealed();
    if (unhealed !== undefined) facts.unhealed = unhealed;
    if (this.health.crashed.size > 0) facts[STILL_CRASHED_FACT] = [...this.health.crashed].join(', ');
    if (this.tcpWaitUs > 0) facts.tcpWaitMs = msFromUs(this.tcpWaitUs);
    if (ended > 0) facts.okShare = Number((ok / ended).toFixed(4));
    if (recoveryAt !== undefined && this.servedUs.size > 0) {
      facts.recoveryMs = msFromUs(this.recoveredAfterUs(recoveryAt));
    }
    return facts;
  }
}

export function readOrUpdateOf({ f, key }: { readonly f: string; readonly key?: string }): ReadOrUpdate {
  // A log's `poll` and `assign` count as reads: they can succeed even while sends fail.
  if (key === undefined && (f === 'poll' || f === 'assign')) return 'read';
  return f === 'read' ? 'read' : 'update';
}

function invocation({ process, f, key = 'the object' }: InvokeEvent): string {
  return `process ${process}: ${f} of ${key}`;
}

function refOf({ process, timeUs }: InvokeEvent): OperationRef {
  return { process, invokeUs: timeUs };
}
