import { closeSync, readSync, writeSync } from 'node:fs';
import { type Definitions, type FieldType, ORDERS, type Order, REPORTS, type Report } from './messages.js';
import { bytesOfText, textOf } from './texts.js';

/*
 * A message is a head and its fields. The head has the length of the fields (4 bytes), the kind (2), whether it is a
 * question (2) and the time (8). A number takes 8 bytes. Bytes and texts follow their length, and end with a zero.
 */
const HEAD_BYTES = 16;
const WORD = 8;
const HIGH = 2 ** 32;
const NOTHING = new Uint8Array(0);

function layoutsOf(definitions: Definitions) {
  return Object.entries(definitions).map(([kind, fields], number) => ({
    kind,
    number,
    fields: Object.entries(fields),
  }));
}
const ORDER_LAYOUTS = new Map(layoutsOf(ORDERS).map((layout) => [layout.kind, layout]));
const REPORT_LAYOUTS = layoutsOf(REPORTS);
type Layout = (typeof REPORT_LAYOUTS)[number];

/** The two pipes to a supervisor. Both are blocking, because the simulator has nothing else to do during a turn. */
export class Wire {
  private outgoing = Buffer.allocUnsafeSlow(2 ** 16);
  private unsent = 0;
  private incoming = Buffer.allocUnsafeSlow(2 ** 16);
  private from = 0;
  private to = 0;

  constructor(
    private readonly output: number,
    private readonly input: number,
  ) {}

  /** Buffers a message, which is flushed by the next {@link receive}. A field that is left out is 0 or empty. */
  send<Kind extends keyof typeof ORDERS>(kind: Kind, values: Partial<Order<Kind>> = {}): void {
    const { number, fields } = ORDER_LAYOUTS.get(kind) as Layout;
    const head = this.reserve(HEAD_BYTES);
    for (const [name, type] of fields) this.put(type, (values as Record<string, unknown>)[name]);
    this.outgoing.writeInt32LE(this.unsent - head - HEAD_BYTES, head);
    this.outgoing.writeInt32LE(number, head + 4);
  }

  /** Undefined if the supervisor has ended. */
  receive(): Report | undefined {
    if (!this.fill(HEAD_BYTES) || !this.fill(HEAD_BYTES + this.incoming.readInt32LE(this.from))) return undefined;
    const { kind, fields } = REPORT_LAYOUTS[this.incoming.readUInt16LE(this.from + 4)] as Layout;
    const isQuestion = this.incoming[this.from + 6] !== 0;
    this.from += WORD;
    const report: Record<string, unknown> = { kind, isQuestion, timeUs: this.takeNumber() };
    for (const [name, type] of fields) report[name] = this.take(type);
    return report as unknown as Report;
  }

  /** Closes the pipes, which makes the supervisor exit. */
  close(): void {
    closeSync(this.output);
    closeSync(this.input);
  }

  /** @returns the offset of the room */
  private reserve(length: number): number {
    const at = this.unsent;
    this.unsent += length;
    if (this.unsent > this.outgoing.length) this.outgoing = Buffer.concat([this.outgoing], 2 * this.unsent);
    return at;
  }

  private put(type: FieldType, value: unknown): void {
    if (type === 'number' || type === 'flag') this.putNumber(Number(value ?? 0));
    else if (type === 'nanos') {
      const at = this.reserve(WORD);
      this.outgoing.writeBigInt64LE((value ?? 0n) as bigint, at);
    } else {
      const bytes = typeof value === 'string' ? bytesOfText(value) : ((value ?? NOTHING) as Uint8Array);
      this.putNumber(bytes.length);
      const at = this.reserve(bytes.length + 1);
      if (bytes.length > 0) this.outgoing.set(bytes, at);
      this.outgoing[at + bytes.length] = 0;
    }
  }

  private putNumber(value: number): void {
    const at = this.reserve(WORD);
    this.outgoing.writeUInt32LE(value >>> 0, at);
    this.outgoing.writeInt32LE(Math.floor(value / HIGH), at + 4);
  }

  private take(type: FieldType): unknown {
    const at = this.from;
    const number = this.takeNumber();
    if (type === 'number') return number;
    if (type === 'flag') return number !== 0;
    if (type === 'nanos') return this.incoming.readBigInt64LE(at);
    this.from += number + 1;
    if (type === 'bytes' && number === 0) return NOTHING;
    const bytes = this.incoming.subarray(at + WORD, at + WORD + number);
    return type === 'text' ? textOf(bytes) : bytes;
  }

  private takeNumber(): number {
    const at = this.from;
    this.from += WORD;
    return this.incoming.readUInt32LE(at) + HIGH * this.incoming.readInt32LE(at + 4);
  }

  private fill(length: number): boolean {
    if (this.to - this.from >= length) return true;
    this.flush();
    const rest = this.incoming.subarray(this.from, this.to);
    if (length > this.incoming.length) this.incoming = Buffer.allocUnsafeSlow(2 * length);
    this.to = rest.copy(this.incoming);
    this.from = 0;
    while (this.to < length) {
      const count = readSync(this.input, this.incoming, this.to, this.incoming.length - this.to, null);
      if (count === 0) return false;
      this.to += count;
    }
    return true;
  }

  private flush(): void {
    try {
      for (let sent = 0; sent < this.unsent; ) sent += writeSync(this.output, this.outgoing, sent, this.unsent - sent);
    } catch (error) {
      // Ignore a broken pipe: the supervisor's last message will say why it exited.
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
    }
    this.unsent = 0;
  }
}
