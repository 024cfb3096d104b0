import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { LinkFaults } from '../../../../../src/backends/network/network.js';
import type { TcpHost } from '../../../../../src/backends/sim/streams/host.js';
import type { Stream } from '../../../../../src/core/ports/streams.js';
import type { GuestEnvironment } from '../../../../../src/guests/guest.js';
import { Capture } from '../../../../../src/run/diagnosis/debug/packets/capture.js';
import { buildFolder } from '../../../../support/native.js';
import { ScriptedGuests } from '../../../../support/scripted-guests.js';
import { type Frame, flagged, framesOf, lacksTshark } from '../../../../support/tshark.js';

const BODY = 'x'.repeat(150_001);
const REQUEST = `PUT /k HTTP/1.1\r\nHost: n2\r\nContent-Length: ${BODY.length}\r\n\r\n${BODY}`;
const WORDS = Array.from({ length: 100 }, (_, at) => `${at},`);

/** Reads all connections, and answers and closes the first one after a whole request. */
function* serve({ streams }: GuestEnvironment): Generator<undefined, void> {
  const listener = streams.listen(80);
  const open: Stream[] = [];
  for (let bytes = 0; ; yield) {
    while (listener.isReady) open.push(listener.accept() as Stream);
    for (const stream of open) {
      for (let read = 1; read > 0 && stream.isReadable && !stream.error; bytes += read)
        read = stream.read(1 << 20)?.length ?? 0;
      if (stream !== open[0] || bytes !== REQUEST.length) continue;
      stream.write(Buffer.from('HTTP/1.1 204 No Content\r\n\r\n'));
      stream.close();
      bytes++;
    }
  }
}

/** Plays one scene after another. Each begins with a mark, because tshark takes long to start. */
async function playScenes(file: string): Promise<void> {
  const cluster = new ScriptedGuests(3);
  const { world, tcp, network, n2 } = cluster;
  const capture = new Capture(file, ['n1', 'n2'], world);
  world.wiretap = capture.wiretap;
  const [one, two] = [tcp.host('n1') as TcpHost, tcp.host('n2') as TcpHost];
  const connect = (port = 80) =>
    tcp.connect(one, { host: 'n2', port }, { defer: (happen) => happen(), wake: () => {} });
  const scene = async (name: string, faults: Partial<LinkFaults>, play: () => unknown, forMs = 100) => {
    const links = network.linksOf([
      { from: 'n1', to: 'n2' },
      { from: 'n2', to: 'n1' },
    ]);
    for (const link of links) {
      Object.assign(link.faults, { cuts: 0, losses: [], duplications: [], reorderings: [], delays: [] }, faults);
      link.changed();
    }
    capture.mark(name);
    await play();
    await cluster.wait(forMs);
  };
  const datagram = (from: TcpHost, to: TcpHost, host: string) =>
    tcp.sendDatagram(from, to, { from: { host, port: 40_000 }, to: { host, port: 40_001 }, bytes: Buffer.of(1, 2, 3) });
  await cluster.play(async () => {
    await cluster.start(n2, serve, 250);
    await scene('request', {}, async () => {
      const socket = connect();
      await cluster.wait(50);
      socket.write(Buffer.from(REQUEST));
      await cluster.wait(50);
      socket.close();
    });
    await scene('refusal', {}, () => connect(81));
    await scene('loopback', {}, () => datagram(two, two, '::1'));
    await scene('delay', { delays: [{ meanUs: 50_000, jitterUs: 0 }], duplications: [1] }, () =>
      datagram(one, two, '10.0.0.2'),
    );
    await scene('calm', {}, () => {});
    const socket = connect();
    await cluster.wait(250);
    await scene('cut', { cuts: 1 }, async () => {
      socket.write(Buffer.from('he'));
      await cluster.wait(199);
      socket.write(Buffer.from('llo'));
    });
    await scene('heal', {}, () => {}, 500);
    await scene('silence', {}, () => socket.keepAlive(60_000));
    socket.keepAlive(undefined);
    const bad = { losses: [0.05], duplications: [0.1], reorderings: [{ probability: 0.1, byUs: 20_000 }] };
    await scene('bad network', bad, () => WORDS.map((word) => socket.write(Buffer.from(word))), 5000);
    await scene('power', {}, () => {
      n2.losePower();
      socket.write(Buffer.from('anybody?'));
    });
    await scene('end', {}, () => datagram(one, two, '10.0.0.2'), 0);
  });
  capture.close();
}

describe.skipIf(lacksTshark())('a capture, as tshark reads it', () => {
  const folder = buildFolder();
  const scenes = new Map<string, Frame[]>();
  const scene = (name: string) => scenes.get(name)?.slice(1) ?? [];
  const told = (name: string) =>
    scene(name).map(({ from, to, info, comment }) =>
      `${from} ${to} ${info.replace(/\d+ → \d+ | Win=.*| Len=.*/g, '').trim()} ${comment}`.trim(),
    );

  beforeAll(async () => {
    const file = join(folder, 'scenes.pcapng');
    await playScenes(file);
    let frames: Frame[] = [];
    for (const frame of await framesOf(file)) {
      if (frame.protocol === 'Syslog') {
        frames = [];
        scenes.set(frame.info, frames);
      }
      frames.push(frame);
    }
  });

  it('has a handshake, a request of HTTP in segments that fit IP, its answer, and both ends', () => {
    expect(told('request').filter((line) => !line.includes('reassembled'))).toEqual([
      'n1 n2 [SYN] Seq=0',
      'n2 n1 [SYN, ACK] Seq=0 Ack=1',
      'n1 n2 [ACK] Seq=1 Ack=1',
      'n1 n2 [ACK] Seq=65496 Ack=1',
      'n1 n2 PUT /k HTTP/1.1',
      'n2 n1 [ACK] Seq=1 Ack=150055',
      'n2 n1 HTTP/1.1 204 No Content',
      'n2 n1 [FIN, ACK] Seq=28 Ack=150055',
      'n1 n2 [ACK] Seq=150055 Ack=28',
      'n1 n2 [ACK] Seq=150055 Ack=29',
      'n1 n2 [FIN, ACK] Seq=150055 Ack=29',
      'n2 n1 [ACK] Seq=29 Ack=150056',
    ]);
    expect(scene('request').find(({ body }) => body)?.body).toBe(BODY);
    expect(flagged(scene('request'))).toEqual([]);
  });

  it("counts its times from the run's start", () => {
    expect(scene('request')[0]?.seconds).toBe('0.250000000');
  });

  it('has a reset for a closed port', () => {
    expect(told('refusal')).toEqual(['n1 n2 [SYN] Seq=0', 'n2 n1 [RST, ACK] Seq=1 Ack=1']);
  });

  it("shows loopback traffic at the node's own address", () => {
    expect(scene('loopback')).toMatchObject([{ from: 'n2', to: 'n2', protocol: 'UDP', remarks: '' }]);
  });

  it('says what a partition has dropped, and joins the writes in a retransmission', () => {
    expect([...told('cut'), ...told('heal')]).toEqual([
      'n1 n2 [PSH, ACK] Seq=1 Ack=1 lost: n1 is cut off from n2',
      'n1 n2 [PSH, ACK] Seq=3 Ack=1 lost: n1 is cut off from n2',
      'n1 n2 [TCP Retransmission] [PSH, ACK] Seq=1 Ack=1 lost: n1 is cut off from n2',
      'n1 n2 [TCP Retransmission] [PSH, ACK] Seq=1 Ack=1',
      'n2 n1 [ACK] Seq=1 Ack=3',
      'n2 n1 [ACK] Seq=1 Ack=6',
    ]);
  });

  it('says when the copies of a delayed packet arrive', () => {
    expect(scene('delay').map(({ comment }) => comment)).toEqual([
      expect.stringMatching(/^delayed and duplicated: arrives after 5\d\.\d ms and [56]\d\.\d ms$/),
    ]);
  });

  it('tells a receiver without power from a packet that is still on its way', () => {
    expect(scene('power').at(-1)?.comment).toBe('lost: n2 is down');
    expect(scene('end').at(-1)?.comment).toBe('still in transit when the capture ends');
  });

  it('has keep-alives', () => {
    expect(told('silence')).toEqual([
      'n1 n2 [TCP Keep-Alive] [ACK] Seq=5 Ack=1',
      'n2 n1 [TCP Keep-Alive ACK] [ACK] Seq=1 Ack=6',
    ]);
  });

  it('has each byte of a bad network at its place among the packets that arrive, and misses no segment', () => {
    const frames = scene('bad network');
    const stream = Buffer.alloc(WORDS.join('').length);
    for (const { from, data, sequence, comment } of frames) {
      if (from === 'n1' && data && !comment.startsWith('lost'))
        stream.write(data, Number(sequence) - 1 - 'hello'.length, 'hex');
    }
    expect(stream.toString()).toBe(WORDS.join(''));
    expect(frames.filter(({ comment }) => comment === 'lost in transit').length).toBeGreaterThan(5);
    expect(frames.filter(({ remarks }) => /captured|checksum/i.test(remarks))).toEqual([]);
  });
});

const twinsFolder = buildFolder();

it("a twin's message has its node's address, and a comment that names the twin", () => {
  const file = join(twinsFolder, 'twin.pcapng');
  const capture = new Capture(file, ['n1', 'n2'], { nowUs: 0, startMs: 0 });
  capture.wiretap({ from: 'n1′', to: 'n2' }, { kind: 'message', content: { type: 'vote' } })(true);
  capture.close();
  expect(readFileSync(file, 'utf8')).toContain('from n1′ to n2');
});
