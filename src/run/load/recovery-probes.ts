import { FIRST_PROBE_SHARE, type ReadOrUpdate, readOrUpdateOf } from '../../checkers/liveness/availability.js';
import type { Micros } from '../../core/kernel/units.js';
import type { ClientLoad } from './client-load.js';
import type { RecoveryWatch } from './recovery-watch.js';
import type { TargetedOperation } from './targeted-operation.js';

/** The shares of the time for recovery at which to ask. */
const SHARES: readonly number[] = [FIRST_PROBE_SHARE, 0.7, 0.85, 0.95];

/** How many operations are drawn to find a read, or an update. */
const MOST_DRAWS = 64;

/**
 * Asks a healed cluster for the reads and updates that it has not served yet, if the load does not. A low rate, or clients
 * that still wait for a deposed leader, would otherwise look like a cluster that has not recovered.
 */
export class RecoveryProbes {
  private readonly dueUs: Micros[];

  /** @param maySkip whether the workload bears it that some of its draws are never invoked */
  constructor(
    private readonly load: ClientLoad,
    private readonly watch: RecoveryWatch,
    private readonly period: { readonly fromUs: Micros; readonly durationUs: Micros },
    private readonly maySkip: boolean,
  ) {
    this.dueUs = SHARES.map((share) => period.fromUs + share * period.durationUs);
  }

  poll(nowUs: Micros): void {
    const { load, watch, dueUs } = this;
    const passed = dueUs.splice(0, dueUs.filter((timeUs) => timeUs <= nowUs).length);
    if (passed.length === 0) return;
    const unasked = watch.unasked();
    // The success of such an operation would not count as a recovery.
    if (unasked.length > 0 && !load.hasIdleProcess) load.abandonInvokedBefore(this.period.fromUs);
    for (const service of unasked) void this.ask(service);
    watch.forgetInvocations();
  }

  private async ask(service: ReadOrUpdate): Promise<void> {
    const { load, watch, maySkip } = this;
    const request: TargetedOperation = {
      node: undefined,
      takesAny: !maySkip,
      takes: (operation, skipped) => !maySkip || readOrUpdateOf(operation) === service || skipped >= MOST_DRAWS,
    };
    // A workload that cannot skip draws may give other operations first.
    for (let tries = 0; tries < MOST_DRAWS && !watch.hasServed(service); tries++)
      if ((await load.ask(request))?.type !== 'ok') return;
  }
}
