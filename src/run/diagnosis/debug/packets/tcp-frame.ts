import { type IpEndpoints, MAX_SEGMENT_BYTES, TCP_FLAG, type TcpHeader, tcpPacket } from './headers.js';
import type { Frame } from './pcapng.js';

/** One packet of TCP. */
export class TcpFrame implements Frame {
  readonly on = 'ip';
  private readonly chunks: Uint8Array[];
  private length: number;

  /** @param resender the sending half of the connection, if it has sent these bytes or this FIN before */
  constructor(
    private readonly ends: IpEndpoints,
    private header: TcpHeader,
    bytes: Uint8Array = Buffer.alloc(0),
    private readonly resender?: object,
  ) {
    this.chunks = [bytes];
    this.length = bytes.length;
  }

  get parts(): Uint8Array[] {
    return tcpPacket(this.ends, this.header, Buffer.concat(this.chunks));
  }

  /**
   * Joins the next retransmission to this one, as Linux does, and says whether it could. Otherwise Wireshark takes
   * those that closely follow new data for segments out of order, and reports errors.
   */
  absorb(next: TcpFrame): boolean {
    const { header, length, resender } = this;
    const follows = resender && resender === next.resender && header.sequence + length === next.header.sequence;
    if (!follows || length + next.length > MAX_SEGMENT_BYTES) return false;
    this.header = { ...header, flags: header.flags | (next.header.flags & TCP_FLAG.fin) };
    this.chunks.push(...next.chunks);
    this.length += next.length;
    return true;
  }
}
