import type { PeerTraffic } from '../../../core/contracts/peer-messages.js';
import { messageOf } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { SidecarClient } from '../faults/sidecars.js';
import type { CapturedPacket, NodeCapture } from './node-capture.js';
import { TcpStreams } from './tcp-streams.js';

export interface PeerCaptureParts {
  readonly captures: readonly NodeCapture[];
  readonly sidecars: Pick<SidecarClient, 'wallUs' | 'dropUnopened'>;
  /** What the wall clock of the engine's machine showed at the cluster's time 0. */
  readonly originUs: Micros;
  readonly onPeerTraffic: (timeUs: Micros, traffic: PeerTraffic) => void;
}

/** What Assay did to a node, between the packets. */
interface Mark {
  readonly wallUs: Micros;
  apply(timeUs: Micros): void;
}

/**
 * Captures the traffic between the nodes, and reports it after the run, so that reading it does not slow the clients.
 * All containers share one kernel, so the times of the packets give one order.
 */
export class PeerCapture {
  private readonly streams: TcpStreams;
  private readonly marks: Mark[] = [];

  constructor(private readonly parts: PeerCaptureParts) {
    this.streams = new TcpStreams(
      new Map(parts.captures.map(({ node }) => [node.address, node.id])),
      parts.onPeerTraffic,
    );
  }

  /** Call it before any server starts. If a capture fails, {@link report} says so. */
  async start(): Promise<void> {
    const { captures } = this.parts;
    const peersOf = (own: NodeCapture) => captures.filter((each) => each !== own).map(({ node }) => node.address);
    await Promise.all(captures.map((capture) => capture.start(peersOf(capture))));
  }

  /** Call it before each start of a server, when no earlier process is left. */
  async starting(node: NodeId): Promise<void> {
    // The relay would open a connection of the earlier process late, and it would seem to be the new process's.
    await this.parts.sidecars.dropUnopened(node);
    await this.mark(node, (timeUs) => this.streams.started(timeUs, node));
  }

  /** From now on, the node surely drops the packets of exactly these senders. */
  cut(node: NodeId, senders: readonly NodeId[]): Promise<void> {
    return this.mark(node, () => this.streams.cut(node, senders));
  }

  /** Ends the capture, and reports the traffic up to the first packet that was missed, or up to the interruption. */
  async report(interruption?: AbortSignal): Promise<void> {
    const { captures, sidecars, originUs, onPeerTraffic } = this.parts;
    const marks = this.marks.sort((a, b) => a.wallUs - b.wallUs);
    const readers = captures.map((capture) => ({ id: capture.node.id, packets: capture.packets() }));
    const heads = new Map<(typeof readers)[number], CapturedPacket>();
    let timeUs = 0;
    const advance = async (reader: (typeof readers)[number]) => {
      const { value } = await reader.packets.next().catch((error: unknown) => {
        throw new Error(`the capture of ${reader.id}'s traffic failed: ${messageOf(error)}`);
      });
      if (value) heads.set(reader, value);
      else heads.delete(reader);
    };
    const reach = (wallUs: Micros) => {
      timeUs = Math.max(timeUs, Math.round(wallUs - originUs));
      return timeUs;
    };
    try {
      // The captures end at different times, and the kernels go on sending.
      const endUs = await sidecars.wallUs(readers[0]?.id as NodeId);
      for (const reader of readers) await advance(reader);
      for (;;) {
        const [reader, head] = [...heads].sort(([, a], [, b]) => a.wallUs - b.wallUs)[0] ?? [];
        const untilUs = Math.min(head?.wallUs ?? endUs, endUs);
        for (let mark = marks[0]; mark && mark.wallUs <= untilUs; mark = marks[0])
          marks.shift()?.apply(reach(mark.wallUs));
        if (!reader || !head || head.wallUs > endUs) break;
        if (interruption?.aborted) throw new Error('Assay was interrupted before it had read all captured traffic');
        const reason = this.streams.add(reach(head.wallUs), head.packet);
        if (reason) throw new Error(reason);
        await advance(reader);
      }
    } catch (error) {
      onPeerTraffic(timeUs, { kind: 'lost', reason: messageOf(error) });
    } finally {
      await Promise.allSettled(readers.map(({ packets }) => packets.return()));
    }
  }

  close(): void {
    for (const capture of this.parts.captures) capture.close();
  }

  private async mark(node: NodeId, apply: Mark['apply']): Promise<void> {
    this.marks.push({ wallUs: await this.parts.sidecars.wallUs(node), apply });
  }
}
