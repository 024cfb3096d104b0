import type { UnknownLimit } from '../../core/contracts/workload.js';
import { isOperation, type RunEvent } from '../../core/history/events.js';

/** Counts the operations of each key that are in flight or have ended with `info`, to tell when to leave the key. */
export class UnknownOutcomes {
  private readonly counts = new Map<string, number>();

  /** @param onFull called when an invocation brings a key to the limit */
  constructor(
    private readonly limit: UnknownLimit,
    private readonly onFull: () => void,
  ) {}

  readonly observe = (event: RunEvent): void => {
    if (!isOperation(event) || event.kind === 'info' || !this.limit.of.includes(event.f)) return;
    const { key = '' } = event;
    const unknown = (this.counts.get(key) ?? 0) + (event.kind === 'invoke' ? 1 : -1);
    if (unknown > 0) this.counts.set(key, unknown);
    else this.counts.delete(key);
    if (event.kind === 'invoke' && unknown >= this.limit.perKey) this.onFull();
  };
}
