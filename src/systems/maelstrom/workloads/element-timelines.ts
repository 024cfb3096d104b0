import type { CompletionEvent, InvokeEvent, Micros, RunEvent, Value } from 'assay/plugin';
import { FINAL_READ } from 'assay/plugin';

const NEVER = Number.NEGATIVE_INFINITY;

interface Timeline {
  /** When the element's add was acknowledged or a read returned the element, whichever came first. */
  knownUs?: Micros;
  /** The start times of the last read that contained the element, and of the last read that lacked it. */
  presentUs: Micros;
  absentUs: Micros;
  isDuplicated: boolean;
}

/** The figures of jepsen.checker's `set-full`. */
export interface SetFullStatistics {
  readonly attempted: number;
  /** Elements that were known, and that the last read or any final read lacks. */
  readonly lost: number;
  /** Elements that no read showed to be either present or lost. */
  readonly neverRead: number;
  /** Elements that one read returned twice. */
  readonly duplicated: number;
  /**
   * The latency of each stable element, shortest first: the time from when it was known to the start of the last read
   * that lacked it.
   */
  readonly stable: readonly { readonly element: Value; readonly knownUs: Micros; readonly latencyMs: number }[];
}

/** Follows each element of a set of numbers through the reads. */
export class ElementTimelines {
  private readonly timelines = new Map<Value, Timeline>();
  private readonly running = new Map<number, InvokeEvent>();
  private finalUs = Number.POSITIVE_INFINITY;

  observe(event: RunEvent): void {
    if (event.kind === 'invoke') this.invoked(event);
    else if (event.kind === 'ok') this.completed(event);
  }

  figures(): SetFullStatistics {
    const stable = [];
    let lost = 0;
    for (const [element, { knownUs, presentUs, absentUs }] of this.timelines) {
      if (knownUs === undefined) continue;
      const isLost = absentUs >= this.finalUs ? knownUs <= this.finalUs : absentUs > Math.max(presentUs, knownUs);
      if (isLost) lost++;
      else if (presentUs !== NEVER && presentUs >= absentUs) {
        stable.push({ element, knownUs, latencyMs: Math.floor(Math.max(0, absentUs - knownUs) / 1000) });
      }
    }
    return {
      attempted: this.timelines.size,
      lost,
      neverRead: this.timelines.size - lost - stable.length,
      duplicated: [...this.timelines.values()].filter(({ isDuplicated }) => isDuplicated).length,
      stable: stable.sort((left, right) => left.latencyMs - right.latencyMs),
    };
  }

  private invoked(invoke: InvokeEvent): void {
    const { f, process, value = null, timeUs } = invoke;
    this.running.set(process, invoke);
    if (f === FINAL_READ) this.finalUs = Math.min(this.finalUs, timeUs);
    if (!isRead(f)) this.timelines.set(value, { presentUs: NEVER, absentUs: NEVER, isDuplicated: false });
  }

  private completed({ process, value, timeUs }: CompletionEvent): void {
    const invoke = this.running.get(process);
    if (invoke === undefined) return;
    if (isRead(invoke.f)) {
      this.read(Array.isArray(value) ? value : [], invoke.timeUs, timeUs);
      return;
    }
    const timeline = this.timelines.get(invoke.value ?? null);
    if (timeline) timeline.knownUs ??= timeUs;
  }

  private read(elements: readonly Value[], beganUs: Micros, endedUs: Micros): void {
    const times = new Map<Value, number>();
    for (const element of elements) times.set(element, (times.get(element) ?? 0) + 1);
    for (const [element, timeline] of this.timelines) {
      const found = times.get(element) ?? 0;
      if (found === 0) timeline.absentUs = Math.max(timeline.absentUs, beganUs);
      else {
        timeline.knownUs ??= endedUs;
        timeline.presentUs = Math.max(timeline.presentUs, beganUs);
        timeline.isDuplicated ||= found > 1;
      }
    }
  }
}

const isRead = (f: string): boolean => f === 'read' || f === FINAL_READ;
