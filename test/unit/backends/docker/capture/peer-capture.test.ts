import { describe, expect, it } from 'vitest';
import { NodeCapture } from '../../../../../src/backends/docker/capture/node-capture.js';
import { PeerCapture } from '../../../../../src/backends/docker/capture/peer-capture.js';
import type { NodeContainer } from '../../../../../src/backends/docker/containers/node-container.js';
import type { Engine } from '../../../../../src/backends/docker/engine/engine.js';
import type { ExecOptions } from '../../../../../src/backends/docker/engine/execution.js';
import { ADDRESSES, describeTraffic, handshake, packetOf, type Segment } from './packets.setup.js';

const ORIGIN_SECONDS = 1_700_000_000;

/** Each with the second at which it was sent. */
const TALK: readonly (readonly [number, Segment])[] = [
  ...handshake(100, 500).map((segment, index) => [index + 1, segment] as const),
  [3, { from: 'n1', sequence: 100, ack: 500, data: 'ask' }],
  [4, { from: 'n2', sequence: 500, ack: 103, data: 'answer' }],
  [6, { from: 'n1', sequence: 103, ack: 506, data: 'bye' }],
  [20, { from: 'n2', sequence: 506, ack: 999, data: 'after the end' }],
];

/** The sidecars have these packets in their files, which come in pieces of 7 bytes. n1 restarts at 5 s. */
async function reported(
  talk = TALK,
  failureOfN2?: string,
  interruptsAtUs = Number.POSITIVE_INFINITY,
): Promise<string[]> {
  const captures = [...ADDRESSES].map(([address, id]) => {
    const records = talk.flatMap(([seconds, segment]) => {
      const [header, packet] = [Buffer.alloc(12), packetOf(segment)];
      header.writeUInt32BE(packet.length);
      header.writeUInt32BE(ORIGIN_SECONDS + seconds, 4);
      return segment.from === id ? [header, packet] : [];
    });
    async function* pieces() {
      for (let rest = Buffer.concat(records); rest.length > 0; rest = rest.subarray(7)) yield rest.subarray(0, 7);
    }
    const failure = id === 'n2' ? failureOfN2 : undefined;
    const engine = {
      ask: (_: string, request: () => unknown) => request(),
      async start(_: string, { onOutput }: ExecOptions) {
        onOutput(failure ? 'stderr' : 'stdout', Buffer.from(`${failure ?? 'ready'}\n`));
        return { ended: Promise.resolve(failure ? 1 : 0), write() {} };
      },
    };
    const node = { id, address, readFile: async () => pieces() };
    return new NodeCapture(engine as unknown as Engine, node as unknown as NodeContainer);
  });
  const told: string[] = [];
  const clock = [5, 10];
  const user = new AbortController();
  const capture = new PeerCapture({
    captures,
    sidecars: { wallUs: async () => 1e6 * (ORIGIN_SECONDS + (clock.shift() ?? 0)), dropUnopened: async () => {} },
    originUs: 1e6 * ORIGIN_SECONDS,
    onPeerTraffic(timeUs, traffic) {
      if (timeUs >= interruptsAtUs) user.abort();
      if (traffic.kind !== 'delivered') told.push(`${timeUs / 1e6} s: ${describeTraffic(traffic)}`);
    },
  });
  await capture.start();
  await capture.starting('n1');
  await capture.report(user.signal);
  return told;
}

describe("the capture of the nodes' traffic", () => {
  it("puts all nodes' packets and starts into one order, in the cluster's time", async () => {
    expect(await reported()).toEqual([
      '3 s: n1 wrote ask',
      '4 s: n2 wrote answer',
      '5 s: n1 started',
      '6 s: former n1 wrote bye',
    ]);
  });

  it('ends at the last packet of a node whose capture has failed', async () => {
    expect(await reported(TALK.slice(0, -1), 'the kernel dropped 3 packets')).toEqual([
      '3 s: n1 wrote ask',
      '4 s: n2 wrote answer',
      "4 s: lost: the capture of n2's traffic failed: the kernel dropped 3 packets",
    ]);
  });

  it('reports nothing of a packet that acknowledges a missed one', async () => {
    expect(await reported(TALK.filter(([seconds]) => seconds !== 3))).toEqual([
      '4 s: lost: n2 acknowledged bytes of n1 that the capture lacks',
    ]);
  });

  it('ends when the user interrupts', async () => {
    expect(await reported(TALK, undefined, 3e6)).toEqual([
      '3 s: n1 wrote ask',
      '3 s: lost: Assay was interrupted before it had read all captured traffic',
    ]);
  });

  it('gives up if the clock was set back', async () => {
    const told = await reported(TALK.map(([seconds, segment]) => [seconds === 6 ? 1 : seconds, segment]));
    expect(told.at(-1)).toMatch(/^3 s: lost: .* was set back$/);
  });
});
