import { type ReadOrUpdate, readOrUpdateOf } from '../../checkers/liveness/availability.js';
import type { Operation } from '../../core/history/events.js';
import type { Micros } from '../../core/kernel/units.js';

/**
 * Detects when a healed cluster serves again: one read and one update have succeeded, both invoked after the last fault
 * was healed. If the workload never reads, an update suffices, and vice versa.
 */
export class RecoveryWatch {
  private healedUs = Number.POSITIVE_INFINITY;
  private readonly requested = new Set<ReadOrUpdate>();
  private readonly invokedLately = new Set<ReadOrUpdate>();
  private readonly served = new Set<ReadOrUpdate>();

  /** How many operations have succeeded since {@link begin}. */
  successes = 0;

  /** Only operations invoked from `timeUs` on count as recovery. */
  begin(timeUs: Micros): void {
    this.served.clear();
    this.forgetInvocations();
    this.successes = 0;
    this.healedUs = timeUs;
  }

  onInvoke(operation: Operation): void {
    const service = readOrUpdateOf(operation);
    this.requested.add(service);
    this.invokedLately.add(service);
  }

  onSuccess(operation: Operation, invokedUs: Micros): void {
    if (invokedUs < this.healedUs) return;
    this.served.add(readOrUpdateOf(operation));
    this.successes++;
  }

  hasServed(service: ReadOrUpdate): boolean {
    return this.served.has(service);
  }

  /** What has not been served, and not been invoked since {@link forgetInvocations}. */
  unasked(): ReadOrUpdate[] {
    return [...this.requested].filter((service) => !this.served.has(service) && !this.invokedLately.has(service));
  }

  forgetInvocations(): void {
    this.invokedLately.clear();
  }

  get isDone(): boolean {
    return this.served.size > 0 && this.served.size === this.requested.size;
  }
}
