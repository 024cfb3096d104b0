import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

/** A message or a log line of a guest. */
export interface MessageOrLogLine {
  readonly timeUs: Micros;
  readonly node: NodeId;
  readonly kind: string;
  readonly content: unknown;
  readonly to?: NodeId[];
}

export interface Repetition {
  readonly first: MessageOrLogLine;
  readonly times: number;
}

/** A kind of sign that comes this often is a repetition. Before the first fault, it is the routine of a healthy node. */
const OFTEN = 3;

const LEAST_SHARE = 1 / 20;

/** Finds what nodes began to do after a fault, and then did again and again. That is how a stuck cluster looks. */
export class RepetitionFinder {
  private disturbedUs: Micros | undefined;
  private readonly healthy = new Map<string, number>();
  private readonly later = new Map<string, { readonly first: MessageOrLogLine; readonly timesUs: Micros[] }>();
  private lastUs: Micros = 0;

  /** Call when a fault begins. */
  disturb(timeUs: Micros): void {
    this.disturbedUs ??= timeUs;
  }

  /** Whether a fault had begun by `endUs`, and the cluster had shown such signs often before that. */
  isRoutine(kind: string, endUs: Micros): boolean {
    return (this.disturbedUs ?? Number.POSITIVE_INFINITY) <= endUs && (this.healthy.get(kind) ?? 0) >= OFTEN;
  }

  add(sign: MessageOrLogLine): void {
    const { node, kind, timeUs } = sign;
    const key = `${node} ${kind}`;
    this.lastUs = timeUs;
    if (this.disturbedUs === undefined) this.healthy.set(kind, (this.healthy.get(kind) ?? 0) + 1);
    else if (this.later.has(key)) this.later.get(key)?.timesUs.push(timeUs);
    else this.later.set(key, { first: sign, timesUs: [timeUs] });
  }

  /**
   * The repetitions that still go on towards `endUs`, in the order in which they began. Those that are much rarer than
   * the most frequent one are left out: they follow timers, not the loop.
   */
  until(endUs: Micros): Repetition[] {
    const all = this.lasting(endUs);
    const most = Math.max(...all.map(({ times }) => times));
    return all.filter(({ times }) => times >= LEAST_SHARE * most);
  }

  private lasting(endUs: Micros): Repetition[] {
    const untilUs = Math.min(endUs, this.lastUs);
    return [...this.later.values()].flatMap(({ first, timesUs }) => {
      const times = timesUs.findLastIndex((timeUs) => timeUs <= untilUs) + 1;
      // With exponential backoff, the last one may be half of the time ago.
      const goesOn = untilUs - (timesUs[times - 1] ?? 0) <= (2 / 3) * (untilUs - first.timeUs);
      return times >= OFTEN && goesOn && (this.healthy.get(first.kind) ?? 0) < OFTEN ? [{ first, times }] : [];
    });
  }
}
