import { closeSync, readSync, writeSync } from 'node:fs';
import type { Micros } from '../../../../core/kernel/units.js';

/** The kinds of messages, in the order of supervisor/wire.h, which says what each means. */
export const KINDS = [
  'PUT_FOLDER',
  'PUT_FILE',
  'PUT_LINK',
  'PUT_TEXT',
  'SHARE',
  'ROOT',
  'ARGUMENT',
  'VARIABLE',
  'START',
  'INPUT',
  'SPAWN',
  'SOCKET_STATE',
  'SYNCED',
  'STALL',
  'TURN',
  'LAST_LOOK',
  'ANSWER',
  'WAITS',
  'EXITED',
  'KILLED',
  'SPUN',
  'UNSUPPORTED',
  'FAILED',
  'CALLS',
  'CALL',
  'RESTORED',
  'SOCKET_OPEN',
  'SOCKET_BIND',
  'SOCKET_LISTEN',
  'SOCKET_ACCEPT',
  'SOCKET_NAME',
  'SOCKET_SET',
  'SOCKET_GET',
  'SOCKET_UNREAD',
  'SOCKET_RECEIVE',
  'OUTPUT',
  'SOCKET_CONNECT',
  'SOCKET_SEND',
  'SOCKET_SHUTDOWN',
  'SOCKET_CLOSE',
  'SPAWN_ENDED',
  'FILE_CREATE',
  'FILE_LINK',
  'FILE_REMOVE',
  'FILE_RENAME',
  'FILE_MODE',
  'FILE_WRITE',
  'FILE_RESIZE',
  'FILE_STORED',
  'FILE_SYNC',
] as const;
export type Kind = (typeof KINDS)[number];

const NUMBERS = new Map(KINDS.map((kind, number) => [kind, number]));

/** What poll and epoll see of a socket. */
export const READINESS = { readable: 1, writable: 2, peerHasEnded: 4, broken: 8 } as const;

export interface Message {
  readonly kind: Kind;
  /** On the node's monotonic clock. */
  readonly timeUs: Micros;
  readonly a: number;
  readonly b: number;
  readonly c: number;
  readonly d: number;
  /** Valid until the next message is received. */
  readonly bytes: Buffer;
}

export type Fields = Partial<Record<'timeUs' | 'a' | 'b' | 'c', number>> & { readonly bytes?: Uint8Array };

const HEAD_BYTES = 48;
const NOTHING = new Uint8Array(0);
const HIGH = 2 ** 32;

/** Joins strings and bytes, separated by NUL bytes. */
export function joined(...parts: readonly (string | Uint8Array)[]): Buffer {
  return Buffer.concat(parts.flatMap((part) => [Buffer.of(0), Buffer.from(part)]).slice(1));
}

export function textsOf({ bytes }: Message): [first: string, second: string] {
  const [first = '', second = ''] = bytes.toString().split('\0');
  return [first, second];
}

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

  /** Buffers a message, which is flushed by the next {@link receive}. */
  send(kind: Kind, { timeUs = 0, a = 0, b = 0, c = 0, bytes = NOTHING }: Fields = {}): void {
    const at = this.unsent;
    this.unsent += HEAD_BYTES + bytes.length;
    if (this.unsent > this.outgoing.length) this.outgoing = Buffer.concat([this.outgoing], 2 * this.unsent);
    this.outgoing.writeInt32LE(NUMBERS.get(kind) as number, at);
    this.outgoing.writeInt32LE(bytes.length, at + 4);
    this.put(timeUs, at + 8);
    this.put(a, at + 16);
    this.put(b, at + 24);
    this.put(c, at + 32);
    this.put(0, at + 40);
    this.outgoing.set(bytes, at + HEAD_BYTES);
  }

  /** Undefined if the supervisor has ended. */
  receive(): Message | undefined {
    if (!this.fill(HEAD_BYTES)) return undefined;
    const length = HEAD_BYTES + this.incoming.readInt32LE(this.from + 4);
    if (!this.fill(length)) return undefined;
    const { incoming, from } = this;
    this.from += length;
    return {
      kind: KINDS[incoming.readInt32LE(from)] as Kind,
      timeUs: this.take(from + 8),
      a: this.take(from + 16),
      b: this.take(from + 24),
      c: this.take(from + 32),
      d: this.take(from + 40),
      bytes: incoming.subarray(from + HEAD_BYTES, from + length),
    };
  }

  /** Closes the pipes, which makes the supervisor exit. */
  close(): void {
    closeSync(this.output);
    closeSync(this.input);
  }

  private put(value: number, at: number): void {
    this.outgoing.writeUInt32LE(value >>> 0, at);
    this.outgoing.writeInt32LE(Math.floor(value / HIGH), at + 4);
  }

  private take(at: number): number {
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
