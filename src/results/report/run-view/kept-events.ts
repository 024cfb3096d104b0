import type { RunEvent } from '../../../core/history/events.js';
import { changesNode } from '../../../core/history/protocols.js';
import { nameInGroup } from '../../../core/history/trace-vocabulary.js';
import { isBatchSelectorStep } from '../phases/phase-steps.js';

/** The limit on the events kept in memory. It is enough for a few minutes of a busy run. */
const MAX_BYTES = 16 * 2 ** 20;

/** Whether the view needs steps of this name from the whole trace. Other steps are needed only around certain times. */
export function isOutlineStep(name: string): boolean {
  return changesNode(name) || isBatchSelectorStep(name);
}

/** The events that a view needs from the whole run, in the order of the run's files. */
export interface OutlineEvents {
  readonly history: readonly RunEvent[];
  /** The steps of the trace that are {@link isOutlineStep}. */
  readonly steps: readonly RunEvent[];
}

/**
 * Keeps the outline of a run in memory while it is recorded. Reading it back from the files would take a tenth of a
 * simulated run's time.
 */
export class KeptEvents {
  private kept: { history: RunEvent[]; steps: RunEvent[] } | undefined = { history: [], steps: [] };
  private bytes = 0;

  /** Undefined if the run was too long to keep. */
  get outline(): OutlineEvents | undefined {
    return this.kept;
  }

  /** @param bytes length of the event's line */
  observe(event: RunEvent, bytes: number): void {
    if (this.kept === undefined) return;
    if (event.kind !== 'trace') this.kept.history.push(event);
    else if (isOutlineStep(nameInGroup(event))) this.kept.steps.push(event);
    else return;
    this.bytes += bytes;
    if (this.bytes > MAX_BYTES) this.kept = undefined;
  }
}
