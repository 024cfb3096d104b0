import { NEG_ERRNO } from '../errno.js';
import type { FromSupervisor, SyscallAnswer, ToSupervisor } from '../wire/messages.js';
import { asBuffer, FAMILY, packInt32s } from './addresses.js';
import type { Network } from './network.js';
import { keyOf, LEVEL, OPTIONS, type OptionName, optionNamed, PRIVILEGED_OPTIONS, SPECIAL_OPTIONS } from './options.js';

/** The bits of poll. `in` and `out` include their other names. */
export const POLL = { in: 0x41, out: 0x104, band: 0x200, error: 0x8, hangUp: 0x10, peerHasEnded: 0x2000 } as const;
export const ALL_EVENTS = Object.values(POLL).reduce((all, bits) => all | bits, 0);

export const MESSAGE_FLAGS = {
  urgent: 0x1,
  peek: 0x2,
  noWait: 0x40,
  errors: 0x2000,
  more: 0x8000,
  fastOpen: 0x20000000,
} as const;
export const SOCKET_TYPE = { stream: 1, datagram: 2 } as const;

const NO_BYTES = new Uint8Array(0);
const MICROS = 1_000_000;
/** A longer timeout counts as none. */
const LONGEST_TIMEOUT_S = 2 ** 31;
/** Linux keeps timeouts in ticks of this length. */
const TICK_US = 4000;

/** A plain number is the call's result, or a negated errno. */
export type SyscallReply = number | SyscallAnswer;

export type SocketState = { readonly events: number } & {
  readonly [Name in keyof ToSupervisor<'socketState'>]?: ToSupervisor<'socketState'>[Name] | undefined;
};

/** A socket of a Linux program. Its methods never block; the supervisor does the blocking. */
export abstract class LinuxSocket {
  /** Called when its state may have changed. `edges` are the bits of poll that have news, also if they were set. */
  onNews: (edges: number) => void = () => {};
  /** Its number in the supervisor. 0 until it is accepted. */
  number = 0;
  protected values: Partial<Record<OptionName, number>> = {};
  protected linger = { isOn: false, seconds: 0 };
  protected timeoutsUs = { receive: 0, send: 0 };

  constructor(
    protected readonly network: Network,
    readonly family: number,
    private readonly type: number,
    private readonly protocol: number,
  ) {}

  /** Its `arrived` bytes are handed over only once. */
  abstract state(): SocketState;
  abstract bind(name: Uint8Array): number;
  abstract connect(name: Uint8Array): number;
  abstract name(isPeers: boolean): SyscallReply;
  abstract send(message: Pick<FromSupervisor<'socketSend'>, 'flags' | 'address' | 'control' | 'bytes'>): number;
  abstract receive(flags: number): SyscallReply;
  abstract shutdown(how: number): number;
  /** How many bytes the next read could return, or how many are not acknowledged. */
  abstract queued(isOutgoing: boolean): number;
  abstract close(): void;
  /** Returns the pending error, negated, and forgets it. */
  protected abstract takeError(): number;

  /** The order that tells its supervisor its {@link state}. All have one shape, which makes them cheap. */
  news(knownEvents: number, edges: number): ToSupervisor<'socketState'> {
    const state = this.state();
    return {
      socket: this.number,
      events: state.events,
      edges: edges | (state.events & ~knownEvents),
      arrived: state.arrived ?? NO_BYTES,
      dropsUnread: state.dropsUnread ?? false,
      room: state.room ?? 0,
      isRemote: state.isRemote ?? false,
      twin: state.twin ?? 0,
      isListening: state.isListening ?? false,
      lowWater: state.lowWater ?? 0,
      receiveTimeoutUs: this.timeoutsUs.receive,
      sendTimeoutUs: this.timeoutsUs.send,
    };
  }

  value(name: OptionName): number {
    return this.values[name] ?? OPTIONS[name].usual;
  }

  /** The answer's `flags` say that the same setting succeeds on every such socket, and changes no state. */
  setOption(level: number, number: number, given: Uint8Array): SyscallReply {
    const [name, key, bytes] = [optionNamed(level, number), keyOf(level, number), asBuffer(given)];
    if (!this.hasLevel(level)) return NEG_ERRNO.ENOPROTOOPT;
    // IP's options may be single bytes.
    if (bytes.length < 4 && (level !== LEVEL.ip || bytes.length === 0)) return NEG_ERRNO.EINVAL;
    const value = bytes.length < 4 ? (bytes[0] as number) : bytes.readInt32LE();
    if (name !== undefined) {
      const accepted = OPTIONS[name].accept(value);
      if (accepted === undefined) return NEG_ERRNO.EINVAL;
      this.values[name] = accepted;
      return { flags: Number(level === LEVEL.tcp || name === 'keepsAlive' || name === 'reusesAddress') };
    }
    switch (key) {
      case SPECIAL_OPTIONS.linger:
        if (bytes.length < 8) return NEG_ERRNO.EINVAL;
        this.linger = { isOn: value !== 0, seconds: value === 0 ? this.linger.seconds : bytes.readInt32LE(4) };
        return 0;
      case SPECIAL_OPTIONS.receiveTimeout:
      case SPECIAL_OPTIONS.sendTimeout:
        return this.setTimeout(key === SPECIAL_OPTIONS.sendTimeout ? 'send' : 'receive', bytes);
      case SPECIAL_OPTIONS.type:
      case SPECIAL_OPTIONS.error:
      case SPECIAL_OPTIONS.sendLowWater:
      case SPECIAL_OPTIONS.listens:
      case SPECIAL_OPTIONS.protocol:
      case SPECIAL_OPTIONS.family:
        return NEG_ERRNO.ENOPROTOOPT;
      default:
        return PRIVILEGED_OPTIONS.has(key)
          ? value && (PRIVILEGED_OPTIONS.get(key) as number)
          : this.refuseOption(level, number);
    }
  }

  /** Stores a setting that {@link setOption} has accepted for every such socket. */
  keepOption(level: number, number: number, value: number): void {
    const name = optionNamed(level, number) as OptionName;
    this.values[name] = OPTIONS[name].accept(value) as number;
  }

  option(level: number, number: number): Uint8Array | number {
    const [name, key] = [optionNamed(level, number), keyOf(level, number)];
    if (!this.hasLevel(level)) return this.family === FAMILY.ipv4 ? NEG_ERRNO.EOPNOTSUPP : NEG_ERRNO.ENOPROTOOPT;
    if (name !== undefined) return packInt32s(this.value(name));
    switch (key) {
      case SPECIAL_OPTIONS.type:
        return packInt32s(this.type);
      case SPECIAL_OPTIONS.family:
        return packInt32s(this.family);
      case SPECIAL_OPTIONS.protocol:
        return packInt32s(this.protocol);
      case SPECIAL_OPTIONS.error:
        return packInt32s(-this.takeError());
      case SPECIAL_OPTIONS.linger:
        return packInt32s(Number(this.linger.isOn), this.linger.seconds);
      case SPECIAL_OPTIONS.receiveTimeout:
      case SPECIAL_OPTIONS.sendTimeout: {
        const us = this.timeoutsUs[key === SPECIAL_OPTIONS.sendTimeout ? 'send' : 'receive'];
        return packInt32s(Math.floor(us / MICROS), 0, us % MICROS, 0);
      }
      case SPECIAL_OPTIONS.peerCredentials:
        return packInt32s(0, -1, -1);
      case SPECIAL_OPTIONS.sendLowWater:
        return packInt32s(1);
      case SPECIAL_OPTIONS.ipOptions:
        return packInt32s();
      default:
        return PRIVILEGED_OPTIONS.has(key) || key === SPECIAL_OPTIONS.listens
          ? packInt32s(0)
          : this.refuseOption(level, number);
    }
  }

  protected hasLevel(level: number): boolean {
    if (level === LEVEL.ipv6) return this.family === FAMILY.ipv6;
    return level === LEVEL.socket || level === LEVEL.ip || level === this.protocol;
  }

  protected refuse(error: number, what: string): number {
    return this.network.context.refuse(error, what);
  }

  private refuseOption(level: number, number: number): number {
    const name = Object.entries(LEVEL).find(([, each]) => each === level)?.[0];
    return this.refuse(NEG_ERRNO.ENOPROTOOPT, `the socket option ${number} of the level ${name}`);
  }

  private setTimeout(which: 'receive' | 'send', bytes: Buffer): number {
    if (bytes.length < 16) return NEG_ERRNO.EINVAL;
    const [seconds, micros] = [Number(bytes.readBigInt64LE()), Number(bytes.readBigInt64LE(8))];
    if (micros < 0 || micros >= MICROS) return NEG_ERRNO.EDOM;
    const us = seconds * MICROS + Math.ceil(micros / TICK_US) * TICK_US;
    this.timeoutsUs[which] = seconds < 0 ? 1 : seconds >= LONGEST_TIMEOUT_S ? 0 : us;
    return 0;
  }
}
