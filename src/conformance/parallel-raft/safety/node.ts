import type { PlacedEntryRef } from '../../../core/history/parallel-raft/steps.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { LogIndexSet } from './indexes.js';

/** What the safety rules know of one node. */
export class SafetyNode {
  started = false;
  term = 0;
  readonly log = new Map<number, PlacedEntryRef>();
  executed = new LogIndexSet();
  /** The indexes that the node has acknowledged since it adopted the merged log of `acknowledgedTerm`. */
  acknowledgedTerm = 0;
  acknowledged = new LogIndexSet();

  constructor(readonly id: NodeId) {}

  replaceLog(from: number, entries: readonly PlacedEntryRef[]): void {
    for (const index of this.log.keys()) if (index >= from) this.log.delete(index);
    for (const entry of entries) this.log.set(entry.index, entry);
  }

  dropTo(index: number): void {
    for (const each of this.log.keys()) if (each <= index) this.log.delete(each);
  }
}
