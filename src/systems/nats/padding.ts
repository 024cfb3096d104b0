import { type ClientContext, type Micros, type Random, usFromMs } from 'assay/plugin';

export interface PaddingOptions {
  readonly paddingBytes: number;
  readonly fillsLog?: boolean;
}

/**
 * How `fillsLog` pads: enough for three snapshots, spread over a minute or more. A simulated disk is memory, and each
 * server stores a value twice, so the total must not grow with the load or with the length of a run.
 */
const FILLING = { bytes: 500_000, values: 60, everyUs: usFromMs(1000) } as const;

/** The progress of each cluster. All its clients have the same `address`. */
const fillings = new WeakMap<object, { left: number; nextUs: Micros }>();

/** Pads one client's values, to make the servers take snapshots. */
export class Padding {
  readonly ofEachValue: string;

  constructor(private readonly context: ClientContext<PaddingOptions>) {
    this.ofEachValue = randomLine(context.options.paddingBytes, context.random);
  }

  /** The padding for a value that is likely to be stored, which may be one of those that fill the log. */
  next(): string {
    const { options, address, clock, random } = this.context;
    const { left, nextUs } = fillings.get(address) ?? { left: FILLING.values, nextUs: 0 };
    if (!options.fillsLog || left === 0 || clock.nowUs() < nextUs) return this.ofEachValue;
    fillings.set(address, { left: left - 1, nextUs: clock.nowUs() + FILLING.everyUs });
    return randomLine(FILLING.bytes, random);
  }
}

export function withoutPadding(text: string): string {
  return text.replace(/\n.*/s, '');
}

/** NATS compresses its log, so blanks would not fill it. */
function randomLine(bytes: number, random: Random): string {
  if (!bytes) return '';
  const words = new Uint32Array(Math.ceil(bytes / 5)).map(() => random.uint32());
  return `\n${Buffer.from(words.buffer).toString('base64')}`.slice(0, bytes);
}
