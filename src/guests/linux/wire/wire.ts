import { closeSync, readSync, writeSync } from 'node:fs';
import {
  type FieldType,
  FROM_SUPERVISOR,
  type FromSupervisor,
  type MessageLayouts,
  TO_SUPERVISOR,
  type ToSupervisor,
} from './messages.js';
import { bytesOfText, textOf } from './texts.js';

/*
 * A message is a head and its fields. The head has the length of the fields (4 bytes), the kind (2), whether it is a
 * question (2) and the time (8). Each field takes 8 bytes, which for bytes and texts is their length. Their contents
 * follow the last field, each with one to eight zeros up to a multiple of 8.
 */
const HEAD_BYTES = 16;
const WORD = 8;
const HIGH = 2 ** 32;
/** A node's files may be gigabytes together, which no single write takes. */
const MOST_BUFFERED = 2 ** 24;
const NOTHING = new Uint8Array(0);

/** A buffer, of which the part from `from` up to `to` is not yet sent or taken. */
class Queue {
  buffer: Buffer = Buffer.allocUnsafeSlow(2 ** 16);
  memory = this.buffer.buffer;
  halves = new Int32Array(this.memory);
  wholes = new BigInt64Array(this.memory);
  from = 0;
  to = 0;

  /** Moves the content to the front, and makes room for this many bytes in all. */
  compact(length: number): void {
    const { buffer, from, to } = this;
    if (length > buffer.length) {
      this.buffer = Buffer.allocUnsafeSlow(2 * length);
      this.memory = this.buffer.buffer;
      this.halves = new Int32Array(this.memory);
      this.wholes = new BigInt64Array(this.memory);
    }
    this.to = from === to ? 0 : buffer.copy(this.buffer, 0, from, to);
    this.from = 0;
  }
}

class Outgoing extends Queue {
  /** @returns the offset of the room */
  reserve(length: number): number {
    const at = this.to;
    if (at + length > this.buffer.length) this.compact(at + length);
    this.to = at + length;
    return at;
  }

  /** Adds the content of the field at this half. */
  content(half: number, value: Uint8Array | string): void {
    const bytes = typeof value === 'string' ? bytesOfText(value) : value;
    const { length } = bytes;
    const at = this.reserve((length | 7) + 1);
    const { halves, to } = this;
    halves[half] = length;
    halves[half + 1] = halves[(to >> 2) - 1] = halves[(to >> 2) - 2] = 0;
    if (length > 0) this.buffer.set(bytes, at);
  }
}

class Incoming extends Queue {
  bytes(length: number): Uint8Array {
    const at = this.from;
    this.from = at + (length | 7) + 1;
    return length === 0 ? NOTHING : new Uint8Array(this.memory, at, length);
  }

  text(length: number): string {
    const at = this.from;
    this.from = at + (length | 7) + 1;
    return length === 0 ? '' : textOf(this.buffer.subarray(at, at + length));
  }
}

/*
 * Each kind of message gets code of its own. Much of it runs before V8 has optimized it, when each call and each float
 * is dear. So a number that fits into 32 bits needs neither. A field begins at the index `at` of `halves`.
 */
type Writer = (to: Outgoing, values: object) => void;
type Reader = (from: Incoming, halves: Int32Array, head: number) => FromSupervisor;

const PUT: Record<FieldType, (at: string) => string> = {
  number: (at) =>
    `halves[${at}] = value ??= 0; halves[${at} + 1] = (value | 0) === value ? value >> 31 : Math.floor(value / ${HIGH});`,
  flag: (at) => `halves[${at}] = value ? 1 : 0; halves[${at} + 1] = 0;`,
  nanos: (at) => `to.wholes[(${at}) >> 1] = value ?? 0n;`,
  bytes: (at) => `to.content(${at}, value ?? NOTHING); halves = to.halves;`,
  text: (at) => PUT.bytes(at),
};

const TAKE: Record<FieldType, (at: string) => string> = {
  number: (at) => `(low = halves[${at}]) >> 31 === (high = halves[${at} + 1]) ? low : (low >>> 0) + ${HIGH} * high`,
  flag: (at) => `(halves[${at}] | halves[${at} + 1]) !== 0`,
  nanos: (at) => `from.wholes[(${at}) >> 1]`,
  bytes: (at) => `from.bytes(halves[${at}])`,
  text: (at) => `from.text(halves[${at}])`,
};

const placeOf = (field: number): string => `head + ${(HEAD_BYTES + WORD * field) / 4}`;

function writerOf(number: number, fields: MessageLayouts[string]): Writer {
  const puts = Object.entries(fields).map(([name, type], at) => `value = values.${name}; ${PUT[type](placeOf(at))}`);
  const code = `return (to, values) => {
    const start = to.reserve(${HEAD_BYTES + WORD * puts.length}), head = start >> 2;
    let value, halves = to.halves;
    ${puts.join('\n')}
    halves[head] = to.to - start - ${HEAD_BYTES};
    halves[head + 1] = ${number};
  }`;
  return new Function('NOTHING', code)(NOTHING);
}

function readerOf(kind: string, fields: MessageLayouts[string]): Reader {
  const takes = Object.entries(fields).map(([name, type], at) => `${name}: ${TAKE[type](placeOf(at))}`);
  const code = `let low, high;
    from.from += ${HEAD_BYTES + WORD * takes.length};
    return { kind: '${kind}', isQuestion: halves[head + 1] > 0xffff, timeUs: ${TAKE.number(placeOf(-1))}, ${takes} };`;
  return new Function('from', 'halves', 'head', code) as Reader;
}

const WRITERS = new Map(
  Object.entries(TO_SUPERVISOR).map(([kind, fields], number) => [kind, writerOf(number, fields)]),
);
const READERS = Object.entries(FROM_SUPERVISOR).map(([kind, fields]) => readerOf(kind, fields));

/** The two pipes to a supervisor. Both are blocking, because the simulator has nothing else to do during a turn. */
export class SupervisorPipes {
  private readonly outgoing = new Outgoing();
  private readonly incoming = new Incoming();

  constructor(
    private readonly output: number,
    private readonly input: number,
  ) {}

  /** Buffers a message, which is flushed by the next {@link receive} at the latest. A field that is left out is 0 or empty. */
  send<Kind extends keyof typeof TO_SUPERVISOR>(kind: Kind, values: Partial<ToSupervisor<Kind>> = {}): void {
    const { outgoing } = this;
    (WRITERS.get(kind) as Writer)(outgoing, values);
    if (outgoing.to > MOST_BUFFERED) this.flush();
  }

  /** Undefined if the supervisor has ended. */
  receive(): FromSupervisor | undefined {
    const { incoming } = this;
    if (incoming.to - incoming.from < HEAD_BYTES && !this.fill(HEAD_BYTES)) return undefined;
    const length = HEAD_BYTES + (incoming.halves[incoming.from >> 2] as number);
    if (incoming.to - incoming.from < length && !this.fill(length)) return undefined;
    const { halves } = incoming;
    const head = incoming.from >> 2;
    return (READERS[(halves[head + 1] as number) & 0xffff] as Reader)(incoming, halves, head);
  }

  /** Closes the pipes, which makes the supervisor exit. */
  close(): void {
    closeSync(this.output);
    closeSync(this.input);
  }

  private fill(length: number): boolean {
    const { incoming } = this;
    this.flush();
    incoming.compact(length);
    while (incoming.to < length) {
      const count = readSync(this.input, incoming.buffer, incoming.to, incoming.buffer.length - incoming.to, null);
      if (count === 0) return false;
      incoming.to += count;
    }
    return true;
  }

  private flush(): void {
    const { buffer, to } = this.outgoing;
    try {
      for (let sent = 0; sent < to; ) sent += writeSync(this.output, buffer, sent, to - sent);
    } catch (error) {
      // Ignore a broken pipe: the supervisor's last message will say why it exited.
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
    }
    this.outgoing.to = 0;
  }
}
