import type { Payload } from '../../../../backends/sim/streams/segment.js';
import type { SentSegment } from '../../../../backends/sim/wiretap.js';
import { type IpEndpoints, MAX_SEGMENT_BYTES, TCP_FLAG } from './headers.js';
import { TcpFrame } from './tcp-frame.js';

/** The packets of real TCP that stand for one segment of the simulator. */
export interface SegmentPackets {
  readonly frames: readonly TcpFrame[];
  /** Call when a copy has arrived. Returns the answer that a kernel would give and the simulator leaves out. */
  arrive(): TcpFrame | undefined;
}

/** The sequence numbers of one direction. */
class Half {
  /** Where each payload begins, by its number. The last item is where the next one will. */
  private readonly starts: number[];

  constructor(first: number) {
    this.starts = [first];
  }

  get next(): number {
    return this.starts.at(-1) as number;
  }

  startOf(number: number): number {
    return this.starts[number] ?? this.next;
  }

  has(number: number): boolean {
    return number + 1 < this.starts.length;
  }

  add(payload: Payload): void {
    this.starts.push(this.next + (typeof payload !== 'string' ? payload.length : payload === 'probe' ? 0 : 1));
  }
}

/**
 * Translates one connection. The simulator numbers whole writes of any size, and its handshake has two steps: the
 * request, and its acknowledgement.
 */
export class TcpFrameBuilder {
  private readonly opener: Half;
  /** Its numbers begin after its SYN, which is no payload in the simulator. */
  private readonly acceptor: Half;
  /** Whether a request has reached the acceptor since its last acknowledgement. */
  private isAsked = false;
  private hasAccepted = false;
  /** Whether anything has reached the opener, other than a reset. */
  private isOpen = false;

  /** @param first the first sequence number. By it, Wireshark tells apart two connections between the same ports. */
  constructor(first: number) {
    this.opener = new Half(first);
    this.acceptor = new Half(first + 1);
  }

  translate(ends: IpEndpoints, { ports, isOpener, segment, received }: SentSegment): SegmentPackets {
    const [own, other] = isOpener ? [this.opener, this.acceptor] : [this.acceptor, this.opener];
    const acknowledges = isOpener ? this.isOpen : received > 0;
    const acknowledged = acknowledges ? other.startOf(received) : undefined;
    const isResent = segment.kind === 'data' && own.has(segment.number);
    const packet = (sequence: number, flags: number, bytes?: Uint8Array) =>
      new TcpFrame(
        ends,
        { ports, sequence, acknowledged, flags },
        bytes,
        isResent && flags !== TCP_FLAG.syn ? own : undefined,
      );
    const arrive = () => {
      if (!isOpener) this.isOpen = true;
      else if (segment.kind === 'data' && segment.payload === 'open') this.isAsked = true;
      return undefined;
    };
    if (segment.kind === 'reset') return { frames: [packet(own.next, TCP_FLAG.rst)], arrive: () => undefined };
    if (segment.kind === 'data') {
      if (!isResent) own.add(segment.payload);
      return { frames: piecesOf(segment.payload, own.startOf(segment.number), packet), arrive };
    }
    // A kernel acknowledges nothing before it has taken the request.
    if (!acknowledges) return { frames: [], arrive: () => undefined };
    const accepts = !isOpener && this.isAsked && (received === 1 || !this.hasAccepted);
    if (!isOpener) this.isAsked = false;
    if (!accepts) return { frames: [packet(own.next, 0)], arrive };
    this.hasAccepted = true;
    return {
      frames: [packet(own.startOf(0) - 1, TCP_FLAG.syn)],
      arrive: () => {
        if (this.isOpen) return undefined;
        this.isOpen = true;
        const header = { ports: reversed(ports), sequence: other.next, acknowledged: own.startOf(0), flags: 0 };
        return new TcpFrame(reversed(ends), header);
      },
    };
  }
}

function piecesOf(
  payload: Payload,
  start: number,
  packet: (sequence: number, flags: number, bytes?: Uint8Array) => TcpFrame,
): TcpFrame[] {
  if (payload === 'open') return [packet(start, TCP_FLAG.syn)];
  if (payload === 'end') return [packet(start, TCP_FLAG.fin)];
  // RFC 9293 §3.8.4: a keep-alive has the number before the next one.
  if (payload === 'probe') return [packet(start - 1, 0)];
  return Array.from({ length: Math.ceil(payload.length / MAX_SEGMENT_BYTES) }, (_, index) => {
    const [at, end] = [index * MAX_SEGMENT_BYTES, (index + 1) * MAX_SEGMENT_BYTES];
    return packet(start + at, end < payload.length ? 0 : TCP_FLAG.psh, payload.subarray(at, end));
  });
}

function reversed<End>({ from, to }: { from: End; to: End }): { from: End; to: End } {
  return { from: to, to: from };
}
