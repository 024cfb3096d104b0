import { closeSync, openSync, writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { addressesOf } from '../../../../backends/sim/streams/tcp.js';
import type {
  OnArrival,
  PacketContent,
  PacketEndpoints,
  SentSegment,
  Wiretap,
} from '../../../../backends/sim/wiretap.js';
import { messageType } from '../../../../core/history/message-type.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { getOrAdd } from '../../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../../core/kernel/thrown.js';
import type { Micros } from '../../../../core/kernel/units.js';
import type { MachineId } from '../../../../core/ports/programs.js';
import { originalOf } from '../../../../core/ports/traitors.js';
import { type SegmentPackets, TcpFrameBuilder } from './connection.js';
import { frameComment, PacketFate } from './fate.js';
import { type IpEndpoints, messagePdu, textPdu, udpPacket } from './headers.js';
import { type Frame, fileHead, packetBlock } from './pcapng.js';
import { TcpFrame } from './tcp-frame.js';

/** How many more frames wait before those with a settled fate are written. */
const BATCH = 256;

/** The distance between the first sequence numbers of two connections. It is odd, so none repeats. */
const SEQUENCE_STEP = 1_000_003;

interface Entry {
  readonly frame: Frame;
  readonly timeUs: Micros;
  /** One for each packet of the simulator that the frame stands for. */
  readonly fates: PacketFate[];
}

/**
 * Writes a cluster's traffic to a file. Each packet is there once, at the time at which it was sent, between the
 * addresses of its machines. Its comment tells if it was lost, delayed or duplicated.
 */
export class Capture {
  /** How many packets of each kind it has. */
  readonly counts: Record<PacketContent['kind'], number> = { segment: 0, datagram: 0, message: 0 };
  private readonly file: number;
  private readonly connections = new WeakMap<object, TcpFrameBuilder>();
  private opened = 0;
  private readonly waiting: Entry[] = [];
  private writesAt = BATCH;
  private isClosed = false;
  private failure: { readonly error: unknown } | undefined;

  /** @throws the error of the file system */
  constructor(
    path: string,
    nodes: readonly NodeId[],
    private readonly time: { readonly nowUs: Micros; readonly startMs: number },
    companions: readonly MachineId[] = [],
    private readonly addresses: ReadonlyMap<string, string> = addressesOf(nodes, companions),
  ) {
    this.file = openSync(path, 'w');
    writeFileSync(this.file, fileHead(this.addresses));
    // Wireshark counts its times from the first frame.
    this.mark('the run begins');
  }

  readonly wiretap: Wiretap = (way, load) => (this.isClosed ? () => {} : this.sent(way, load));

  /** Adds a frame that is no packet, but tells what happens to the cluster. */
  mark(text: string): void {
    this.add({ on: 'pdu', parts: textPdu(text) });
  }

  /** @throws the first error of the file system */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.write(this.waiting.length);
    closeSync(this.file);
    if (this.failure) throw this.failure.error;
  }

  private sent(way: PacketEndpoints, load: PacketContent): OnArrival {
    const addressOf = (machine: string) => this.addresses.get(originalOf(machine)) as string;
    const ends = { from: addressOf(way.from), to: addressOf(way.to) };
    const fate = new PacketFate(way, this.time.nowUs);
    const add = (frame: Frame, fates: PacketFate[]) => {
      this.counts[load.kind]++;
      this.add(frame, fates);
    };
    const translation = load.kind === 'segment' ? this.translate(ends, load) : undefined;
    for (const frame of translation?.frames ?? []) if (!this.join(frame, fate)) add(frame, [fate]);
    if (load.kind === 'datagram')
      add({ on: 'ip', parts: udpPacket(ends, load.ports, Buffer.from(load.bytes)) }, [fate]);
    if (load.kind === 'message') add(messageFrame(ends, load.content), [fate]);
    return (isReceiverUp) => {
      fate.arrive(this.time.nowUs, isReceiverUp);
      const answer = isReceiverUp && translation?.arrive();
      if (answer) add(answer, []);
    };
  }

  private join(frame: TcpFrame, fate: PacketFate): boolean {
    const last = this.waiting.at(-1);
    if (last?.timeUs !== this.time.nowUs || !(last.frame instanceof TcpFrame) || !last.frame.absorb(frame))
      return false;
    last.fates.push(fate);
    return true;
  }

  private translate(ends: IpEndpoints, sent: SentSegment): SegmentPackets {
    const connection = getOrAdd(
      this.connections,
      sent.connection,
      () => new TcpFrameBuilder(++this.opened * SEQUENCE_STEP),
    );
    return connection.translate(ends, sent);
  }

  private add(frame: Frame, fates: PacketFate[] = []): void {
    const { nowUs } = this.time;
    if (this.isClosed || this.waiting.push({ frame, timeUs: nowUs, fates }) < this.writesAt) return;
    const unsettled = this.waiting.findIndex(({ fates }) => fates.some((fate) => !fate.isSettled(nowUs)));
    this.write(unsettled < 0 ? this.waiting.length : unsettled);
    this.writesAt = this.waiting.length + BATCH;
  }

  /** Keeps an error for {@link close}: the caller may be a node, which would crash of it. */
  private write(frames: number): void {
    const { nowUs } = this.time;
    const blocks = this.waiting
      .splice(0, frames)
      .map(({ frame, timeUs, fates }) =>
        packetBlock(frame, 1000 * this.time.startMs + timeUs, frameComment(fates, nowUs)),
      );
    try {
      if (!this.failure) writeFileSync(this.file, Buffer.concat(blocks));
    } catch (error) {
      this.failure = { error };
    }
  }
}

function messageFrame(ends: IpEndpoints, content: unknown): Frame {
  const json = tryOrUndefined(() => JSON.stringify(content, asJson)) ?? JSON.stringify({ text: inspect(content) });
  return { on: 'pdu', parts: messagePdu(ends, messageType(content), json) };
}

/** Nodes in the simulator may send each other what JSON lacks. */
function asJson(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  return value instanceof Map || value instanceof Set || value instanceof Uint8Array ? [...value] : value;
}
