import type { TraceEvent } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { Micros } from '../../core/kernel/units.js';

/** One reading of the clock of the nodes' machine, taken between `askedUs` and `answeredUs` of the harness's clock. */
export interface ClockReading {
  readonly askedUs: Micros;
  readonly answeredUs: Micros;
  readonly machineUs: Micros;
}

/**
 * Estimates how far the clock of the nodes' machine is ahead of the run's time. The machine read its clock somewhere
 * between request and reply, so the reading with the shortest round trip is the most precise, and its midpoint is the
 * best estimate.
 */
export class ClockOffset {
  private best: ClockReading | undefined;

  observe(reading: ClockReading): void {
    if (!this.best || roundTripUs(reading) < roundTripUs(this.best)) this.best = reading;
  }

  /** Undefined before the first reading. */
  get offsetUs(): Micros | undefined {
    return this.best && Math.round(this.best.machineUs - (this.best.askedUs + this.best.answeredUs) / 2);
  }
}

function roundTripUs({ askedUs, answeredUs }: ClockReading): Micros {
  return answeredUs - askedUs;
}

/** Lines of a file that arrives in pieces. The last line lacks its newline if a SIGKILL interrupted the write. */
async function* linesOf(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<{ text: string; isWhole: boolean }> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const piece of pieces) {
    const lines = (rest + decoder.decode(piece, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    for (const text of lines) yield { text, isWhole: true };
  }
  rest += decoder.decode();
  if (rest !== '') yield { text: rest, isWhole: false };
}

/**
 * Reads a node's trace file and converts its times to the run's time.
 *
 * @returns the number of unreadable lines. A torn last line does not count as unreadable: the node had
 * not yet sent anything that depended on it.
 */
export async function readTrace(options: {
  readonly node: NodeId;
  readonly pieces: AsyncIterable<Uint8Array>;
  readonly offsetUs: Micros;
  readonly onTrace: (event: TraceEvent) => void;
}): Promise<number> {
  const { node, pieces, offsetUs, onTrace } = options;
  let unreadable = 0;
  for await (const { text, isWhole } of linesOf(pieces)) {
    // No validation is needed: the same version of our own node program wrote this line, since the image's tag is a
    // digest of the program.
    const event = tryOrUndefined<TraceEvent | null>(() => JSON.parse(text));
    const isStep = event?.kind === 'trace' && typeof event.timeUs === 'number' && event.node === node;
    if (isStep) onTrace({ ...event, timeUs: event.timeUs - offsetUs });
    else if (isWhole) unreadable++;
  }
  return unreadable;
}
