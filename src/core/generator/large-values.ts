import type { Answer, Client } from '../contracts/system.js';
import type { Operation } from '../history/events.js';
import { Random } from '../kernel/random.js';

/** Only these keys get large values, so that snapshots do not grow with the length of a run. */
const KEYS = ['large1', 'large2', 'large3'];

/** After this many writes they get ever rarer, because logs and old revisions may keep them all. */
const PLENTY = 100;

/** The least size leaves room for a value's header, and the largest fits into a line of a client program. */
export const LARGE_BYTES = { min: 64, max: 8_000_000 } as const;

/** A large value in a history, and the start of its full text. Both give its number and its size. */
const LABEL = /^(\d+) \((\d+) bytes\)$/;
const HEADER = /(\d+)x(\d+)x/;

/** No protocol needs to escape these. */
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

/** A history keeps errors and other texts up to this length, which no boundary value has. */
const LONGEST_TEXT = 500;

/**
 * Writes and reads large values. An operation has only a label such as `7 (5000 bytes)`, and {@link withLargeValues}
 * sends the text for which it stands.
 */
export class LargeValues {
  private written = 0;

  constructor(
    private readonly random: Random,
    private readonly mostBytes: number,
  ) {}

  /** Returns an operation in this share of the calls, and in fewer late in a long run. */
  next(share: number): Operation | undefined {
    const { random } = this;
    if (!random.chance(share * Math.min(1, PLENTY / this.written))) return undefined;
    if (this.written > 0 && random.chance(0.5)) return { f: 'read', key: random.pick(this.all()) };
    // Taking turns gives each value time to be read.
    const key = KEYS[this.written++ % KEYS.length] as string;
    // Half of the sizes are near the limit, to fill files. The others meet smaller buffers.
    const halvings = random.float() * random.pick([1, 7]);
    const bytes = Math.round(Math.min(this.mostBytes, LARGE_BYTES.max) / 2 ** halvings);
    return { f: 'write', key, value: `${this.written} (${Math.max(LARGE_BYTES.min, bytes)} bytes)` };
  }

  all(): string[] {
    return KEYS.slice(0, this.written);
  }
}

export function isLargeValue(value: unknown): boolean {
  return typeof value === 'string' && LABEL.test(value);
}

/** Gives the client the full text for each label, and turns the texts that it returns into labels. */
export function withLargeValues(client: Client): Client {
  return {
    async invoke(operation) {
      const [, number, bytes] = (typeof operation.value === 'string' && LABEL.exec(operation.value)) || [];
      const full = bytes ? { ...operation, value: textOf(Number(number), Number(bytes)) } : operation;
      return shortened(await client.invoke(full));
    },
    close: () => client.close?.(),
  };
}

/** A user's client may return something that is no answer. The caller reports that. */
function shortened(answer: Answer): Answer {
  if (answer?.type === 'ok')
    return typeof answer.value === 'string' ? { ...answer, value: labelOf(answer.value) } : answer;
  return answer?.error?.length > LONGEST_TEXT
    ? { ...answer, error: `${answer.error.slice(0, LONGEST_TEXT)}…` }
    : answer;
}

/** Random letters, so that the text compresses badly, and no part of it can pass for another. */
function textOf(number: number, bytes: number): string {
  const header = `${number}x${bytes}x`;
  const random = new Random(number);
  const letters = new Uint8Array(Math.max(0, bytes - header.length));
  for (let at = 0; at < letters.length; at++) letters[at] = LETTERS.charCodeAt(random.uint32() % LETTERS.length);
  return header + new TextDecoder().decode(letters);
}

/** A damaged text gets a label that no client wrote, and that describes the damage. */
function labelOf(text: string): string {
  const start = text.slice(0, LARGE_BYTES.min);
  const header = HEADER.exec(start);
  const [number, bytes] = [Number(header?.[1]), Number(header?.[2])];
  if (!header || bytes > LARGE_BYTES.max || !Number.isSafeInteger(number))
    return text.length > LONGEST_TEXT ? `${start}… (${text.length} bytes)` : text;
  const whole = textOf(number, bytes);
  if (text === whole) return `${number} (${bytes} bytes)`;
  // A client may return broken JSON as it is, with its opening quote.
  const found = text.replace(/^"/, '');
  let same = 0;
  while (same < found.length && found[same] === whole[same]) same++;
  return `${number} (${bytes} bytes, ${same === found.length ? 'cut off' : 'damaged'} after ${same})`;
}
