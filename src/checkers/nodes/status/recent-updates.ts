import type { InvokeEvent, ProcessId, RunEvent } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';

const MOST = { kept: 8192, named: 6, characters: 40 } as const;

interface Update {
  readonly invoke: InvokeEvent;
  /** Absent while it is open, and if its outcome is unknown. */
  end?: { readonly timeUs: Micros; readonly isOk: boolean };
}

/** The clients' latest updates, so that a difference between replicas can name those that came with it. */
export class RecentUpdates {
  private readonly updates: Update[] = [];
  private readonly open = new Map<ProcessId, Update>();
  /** Updates that ended by this time may have been forgotten. */
  private forgottenUs = -1;

  observe(event: RunEvent): void {
    if (event.kind === 'invoke' && !onlyReads(event)) {
      const update = { invoke: event };
      this.open.set(event.process, update);
      if (this.updates.push(update) <= MOST.kept) return;
      for (const { end } of this.updates.splice(0, MOST.kept / 2))
        this.forgottenUs = Math.max(this.forgottenUs, end?.timeUs ?? 0);
    } else if (event.kind === 'ok' || event.kind === 'fail' || event.kind === 'info') {
      const update = this.open.get(event.process);
      if (update && event.kind !== 'info') update.end = { timeUs: event.timeUs, isOk: event.kind === 'ok' };
      this.open.delete(event.process);
    }
  }

  /** Names the acknowledged updates that were in progress between these times. Nothing if they are not all known. */
  tell(fromUs: Micros, toUs: Micros): string[] {
    if (fromUs <= this.forgottenUs || toUs < fromUs) return [];
    const begun = this.updates.filter(({ invoke }) => invoke.timeUs <= toUs);
    const done = begun.filter(({ end }) => end?.isOk && end.timeUs >= fromUs);
    const unknown = begun.filter(({ invoke, end }) => !end && invoke.timeUs >= fromUs).length;
    if (done.length + unknown === 0) return [];
    const named = done.slice(0, MOST.named).map(({ invoke }) => textOf(invoke));
    const more = done.length > named.length ? `; and ${grouped(done.length - named.length)} more` : '';
    return [
      [
        `From ${showTime(fromUs)} to ${showTime(toUs)}, when these indexes were first reported, clients had ${count(done.length, 'update')} acknowledged`,
        named.length > 0 ? `: ${named.join('; ')}${more}.` : '.',
        unknown > 0 ? ` The outcome of ${count(unknown, 'more update')} is unknown.` : '',
      ].join(''),
    ];
  }
}

function textOf({ f, key, value }: InvokeEvent): string {
  const text = [f, key, JSON.stringify(value)].filter((part) => part !== undefined).join(' ');
  return text.length > MOST.characters ? `${text.slice(0, MOST.characters)}…` : text;
}
