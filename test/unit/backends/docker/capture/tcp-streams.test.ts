import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TcpStreams } from '../../../../../src/backends/docker/capture/tcp-streams.js';
import { ECHO_PORT } from '../../../../../src/backends/docker/containers/sidecar-contract.js';
import type { PeerTraffic } from '../../../../../src/core/contracts/peer-messages.js';
import { ADDRESSES, describeTraffic, FIN, handshake, packetOf, RST, type Segment, SYN } from './packets.setup.js';

function capturing() {
  const traffic: PeerTraffic[] = [];
  const streams = new TcpStreams(ADDRESSES, (_, each) => traffic.push(each));
  const send = (segments: readonly Segment[], timeUs = 0) =>
    segments.flatMap((segment) => streams.add(timeUs, packetOf(segment)) ?? []);
  return { streams, traffic, send, told: () => traffic.splice(0).map(describeTraffic) };
}

describe('the reassembly of TCP', () => {
  it('gives each byte once and in order, however segments repeat, overlap and overtake, and sequence numbers wrap', () => {
    const end = fc.record({
      first: fc.oneof(fc.nat(), fc.integer({ min: 2 ** 32 - 40, max: 2 ** 32 }), fc.constant(2 ** 31 - 9)),
      bytes: fc.uint8Array({ maxLength: 60, size: 'max' }),
    });
    const pieces = fc.array(fc.tuple(fc.boolean(), fc.nat(60), fc.nat(25)), { maxLength: 40, size: 'max' });
    fc.assert(
      fc.property(end, end, pieces, (opener, listener, sent) => {
        const { traffic, send } = capturing();
        send(handshake(opener.first, listener.first));
        const seen = { opener: new Set<number>(), listener: new Set<number>() };
        for (const [isOpener, start, length] of sent) {
          const [writer, { first, bytes }] = isOpener
            ? (['opener', opener] as const)
            : (['listener', listener] as const);
          const at = start % 8 === 0 ? 0 : start;
          const data = Buffer.from(bytes.subarray(at, at + length));
          expect(send([{ from: isOpener ? 'n1' : 'n2', sequence: first + at, data }])).toEqual([]);
          for (const index of data.keys()) seen[writer].add(at + index);
          let whole = 0;
          while (seen[writer].has(whole)) whole++;
          const own = traffic.filter((each) => 'writer' in each && each.writer === writer);
          const written = own.flatMap((each) => (each.kind === 'written' ? [...each.bytes] : []));
          expect(written).toEqual([...bytes.subarray(0, whole)]);
          if (whole > 0) expect(own.at(-1)).toMatchObject({ kind: 'delivered', bytes: whole });
        }
      }),
    );
  });

  it('delivers what was sent into a cut link only when it is sent again', () => {
    const { streams, send, told } = capturing();
    send(handshake(100, 500));
    streams.cut('n2', ['n1']);
    send([
      { from: 'n1', sequence: 100, data: 'ab' },
      { from: 'n1', sequence: 102, data: 'cd' },
      { from: 'n2', sequence: 500, ack: 100, data: 'x' },
    ]);
    expect(told()).toEqual(['n1 wrote ab', 'n1 wrote cd', 'n2 wrote x', 'n2 delivered 1']);
    streams.cut('n2', []);
    send([{ from: 'n1', sequence: 100, data: 'ab' }]);
    expect(told()).toEqual(['n1 delivered 2']);
  });

  it('tells the bytes of an earlier process from those of a new connection with the same ports', () => {
    const { streams, send, traffic, told } = capturing();
    send(handshake(100, 500));
    streams.started(0, 'n1');
    send([{ from: 'n1', sequence: 100, data: 'old' }]);
    send([{ from: 'n2', sequence: 500, data: 'same' }]);
    send([...handshake(9000, 20), { from: 'n1', sequence: 9000, data: 'new' }]);
    expect(new Set(traffic.flatMap((each) => ('connection' in each ? [each.connection] : []))).size).toBe(2);
    expect(told().filter((text) => text.includes('wrote'))).toEqual([
      'former n1 wrote old',
      'n2 wrote same',
      'n1 wrote new',
    ]);
  });

  it('gives a connection to the process that sent its first SYN, and to the one that accepted it', () => {
    const { streams, send, told } = capturing();
    send(handshake(100, 7));
    for (const node of ['n1', 'n2']) streams.started(0, node);
    send([...handshake(100, 500), { from: 'n1', sequence: 100, ack: 500, data: 'a' }]);
    send([{ from: 'n2', sequence: 500, ack: 101, data: 'b' }]);
    expect(told().filter((text) => text.includes('wrote'))).toEqual(['former n1 wrote a', 'n2 wrote b']);
  });

  it('notices a hole that the reader has acknowledged, but takes no FIN for one', () => {
    const { send } = capturing();
    send([...handshake(100, 500), { from: 'n1', sequence: 100, data: 'ab' }]);
    const ack = { from: 'n2', sequence: 500, ack: 103 } as const;
    expect(send([ack])).toEqual(['n2 acknowledged bytes of n1 that the capture lacks']);
    expect(send([{ from: 'n1', sequence: 102, flags: FIN }, ack])).toEqual([]);
  });

  it('forgets a connection only some time after it was closed', () => {
    const closings: Segment[][] = [
      [{ from: 'n2', sequence: 500, flags: RST }],
      [
        { from: 'n2', sequence: 500, ack: 100, flags: FIN },
        { from: 'n1', sequence: 100, ack: 501, flags: FIN },
        { from: 'n2', sequence: 501, ack: 101 },
      ],
      [{ from: 'n2', sequence: 500, ack: 100, flags: FIN }],
    ];
    const isKnownAt = (timeUs: number) =>
      closings.map((closing) => {
        const { send, traffic } = capturing();
        send([...handshake(100, 500), ...closing]);
        send([{ from: 'n1', sequence: 100, data: 'late' }], timeUs);
        return traffic.length > 0;
      });
    expect(isKnownAt(1e6)).toEqual([true, true, true]);
    expect(isKnownAt(60e6)).toEqual([false, false, true]);
  });

  it("leaves out Assay's own measurements of delays", () => {
    const { send, traffic } = capturing();
    send([
      { from: 'n1', sequence: 99, flags: SYN, port: ECHO_PORT },
      { from: 'n1', sequence: 100, data: 'x', port: ECHO_PORT },
    ]);
    expect(traffic).toEqual([]);
  });
});
