import type { DurableRecord, Effect } from '../core/contracts/protocol.js';
import { invariant } from '../core/kernel/errors.js';

/**
 * Collects the records that a step writes, and delays messages until everything written before them is durable.
 * Otherwise a correct node could contradict itself after a restart, as a traitor does.
 */
export class Persistence<Message, Written extends DurableRecord> {
  private records: Written[] = [];
  private replaces = false;
  private held: Effect<Message>[] = [];
  private lastToken = 0;
  private durableToken = 0;

  write(record: Written): void {
    this.records.push(record);
  }

  /** Replaces all records on disk. */
  replace(records: readonly Written[]): void {
    this.records = [...records];
    this.replaces = true;
  }

  /** Delays an effect until everything written so far is durable. */
  hold(effect: Effect<Message>): void {
    this.held.push(effect);
  }

  /** Token of the write that will contain the next record. */
  get nextToken(): number {
    return this.lastToken + 1;
  }

  /** Call this when the write with this token has become durable. */
  completed(token: number): void {
    invariant(token > this.durableToken && token <= this.lastToken, () => `persisted ${token} after ${this.lastToken}`);
    this.durableToken = token;
  }

  /** Emits the step's writes and delayed effects. Called at the end of every step. */
  flush(emit: (effect: Effect<Message>) => void): void {
    const { records, held } = this;
    const hasRecords = records.length > 0 || this.replaces;
    if (!hasRecords && held.length === 0) return;
    if (!hasRecords && this.durableToken === this.lastToken) {
      for (const effect of held) emit(effect);
    } else {
      const mode = this.replaces ? 'replace' : 'append';
      emit({ kind: 'persist', mode, records, then: held, token: ++this.lastToken });
      this.records = [];
      this.replaces = false;
    }
    this.held = [];
  }
}
