import { describe, expect, it } from 'vitest';
import type { StateChunk } from '../../../../src/consensus/pbft/messages.js';
import { StateTransfer } from '../../../../src/consensus/pbft/state-transfer.js';
import { PbftWorld, type Sent } from './world.js';

const PEERS = ['n2', 'n3', 'n4'];

function piece(offset: number, data: string, of: Partial<StateChunk> = {}): StateChunk {
  return { type: 'StateChunk', sequence: 8, digest: 'd', proof: [], offset, data, done: false, ...of };
}

/**
 * A state transfer that has sent its first request, to n2. `looks(count)` polls it `count` times, and returns its
 * requests.
 */
function asking() {
  const transfer = new StateTransfer(PEERS);
  const look = () => transfer.poll(3);
  const looks = (count: number) => Array.from({ length: count }, look);
  return { transfer, look, looks, first: look() };
}

describe('the transfer of a state', () => {
  it('asks one replica for any later state, from the beginning, and then for the rest', () => {
    const { transfer, first } = asking();
    expect(first).toEqual({ from: 'n2', sequence: 4, offset: 0 });
    expect(transfer.addChunk('n2', piece(0, 'abc'))).toBe(true);
    expect(transfer.nextChunk()).toEqual({ from: 'n2', sequence: 8, offset: 3 });
    expect(transfer.addChunk('n2', piece(3, 'de', { done: true }))).toBe(true);
    expect(transfer.takeData()).toBe('abcde');
    expect(transfer.nextChunk()).toBeUndefined();
  });

  it('accepts no chunk before it has asked', () => {
    expect(new StateTransfer(PEERS).addChunk('n2', piece(0, 'abc'))).toBe(false);
  });

  it('asks the next replica at each poll until a first chunk arrives', () => {
    expect(
      asking()
        .looks(3)
        .map((fetch) => fetch?.from),
    ).toEqual(['n3', 'n4', 'n2']);
  });

  it('waits one poll for the next chunk, asks again for it, and then asks the next replica for the whole state', () => {
    const { transfer, looks } = asking();
    transfer.addChunk('n2', piece(0, 'abc'));
    const again = { from: 'n2', sequence: 8, offset: 3 };
    expect(looks(4)).toEqual([undefined, again, again, { from: 'n3', sequence: 4, offset: 0 }]);
  });

  it('waits as long again after each chunk', () => {
    const { transfer, looks } = asking();
    transfer.addChunk('n2', piece(0, 'abc'));
    looks(3);
    transfer.addChunk('n2', piece(3, 'd'));
    expect(looks(3).map((fetch) => fetch?.from)).toEqual([undefined, 'n2', 'n2']);
  });

  it('accepts chunks only from the replica that it asked, in order, and each once', () => {
    const { transfer } = asking();
    expect(transfer.addChunk('n3', piece(0, 'xyz'))).toBe(false);
    expect(transfer.addChunk('n2', piece(3, 'de'))).toBe(false);
    expect(transfer.addChunk('n2', piece(0, 'abc'))).toBe(true);
    expect(transfer.addChunk('n2', piece(0, 'abc'))).toBe(false);
    expect(transfer.addChunk('n2', piece(2, 'cd'))).toBe(false);
    expect(transfer.addChunk('n2', piece(3, 'x', { digest: 'other' }))).toBe(false);
    expect(transfer.addChunk('n2', piece(3, 'x', { sequence: 9 }))).toBe(false);
    expect(transfer.addChunk('n2', piece(3, '', {}))).toBe(false);
    expect(transfer.addChunk('n2', piece(3, '', { done: true }))).toBe(true);
    expect(transfer.takeData()).toBe('abc');
  });

  it.each<Partial<StateChunk>>([{ sequence: 12 }, { digest: 'other' }])('begins anew with another state: %o', (of) => {
    const { transfer } = asking();
    transfer.addChunk('n2', piece(0, 'abc'));
    expect(transfer.addChunk('n2', piece(0, 'xy', of))).toBe(true);
    expect(transfer.nextChunk()).toEqual({ from: 'n2', sequence: of.sequence ?? 8, offset: 2 });
  });

  it('leaves a replica whose chunks never end, and gives each replica more time after that', () => {
    const { transfer, look } = asking();
    const turns: number[] = [0];
    for (let sent = 0, from = 'n2'; turns.length <= 25; sent++) {
      transfer.addChunk(from, piece(sent, 'x'));
      const fetch = look();
      turns[turns.length - 1] = (turns.at(-1) ?? 0) + 1;
      if (fetch === undefined || fetch.from === from) continue;
      from = fetch.from;
      sent = -1;
      turns.push(0);
    }
    const each = [16, 32, 64, 128, 256, 512, 1024, 1024];
    expect(turns.slice(0, -1)).toEqual([...each.flatMap((looks) => [looks, looks, looks]), 1024]);
  });

  it('has a maximum size', () => {
    const { transfer } = asking();
    const data = 'x'.repeat(1 << 20);
    for (let offset = 0; offset < 1 << 26; offset += data.length)
      expect(transfer.addChunk('n2', piece(offset, data))).toBe(true);
    expect(transfer.addChunk('n2', piece(1 << 26, 'x'))).toBe(false);
  });
});

describe('a replica that is far behind', () => {
  const CHUNK = 20;

  /** A cluster whose n4 missed so many batches that it needs the state, which has about this many chunks. */
  function behind(pieces: number): PbftWorld {
    const options = { checkpointInterval: 4, logWindow: 8, stateChunkCharacters: CHUNK };
    const world = new PbftWorld({ options });
    const client = world.keys.create('c1');
    world.crash('n4');
    for (let timestamp = 1; timestamp <= 20; timestamp++) {
      const operation = { f: 'append', key: 'k', value: 'v'.repeat((pieces * CHUNK) / 20) } as const;
      const asked = world.ask(client, timestamp, operation, ['n1']);
      expect(world.run(500, () => asked.answers.size === 3)).toBe(true);
    }
    world.boot('n4');
    return world;
  }

  const hasCaughtUp = (world: PbftWorld) => () => (world.core('n4').status().commitIndex ?? 0) >= 20;

  it('receives a state whose transfer takes much longer than the time between two polls', () => {
    const world = behind(200);
    expect(world.run(20_000, hasCaughtUp(world))).toBe(true);
  });

  it('receives it even if a third of the chunks is lost', () => {
    const world = behind(50);
    world.onSend = (sent) => (sent.message.type === 'StateChunk' && world.random.chance(1 / 3) ? undefined : sent);
    expect(world.run(60_000, hasCaughtUp(world))).toBe(true);
  });

  it('receives it even if one replica sends wrong chunks, requested or not', () => {
    const world = behind(50);
    const falsified = ({ message, ...way }: Sent): Sent =>
      message.type === 'StateChunk' && way.from === 'n2'
        ? { ...way, message: { ...message, data: 'x'.repeat(message.data.length) } }
        : { ...way, message };
    let last: Sent | undefined;
    world.onSend = (sent) => {
      const { message } = sent;
      if (message.type === 'StateChunk' && sent.from === 'n2')
        last = falsified({ ...sent, message: { ...message, offset: 0 } });
      // A chunk that n4 did not request.
      if (message.type === 'FetchState' && last !== undefined) world.deliver(last);
      return falsified(sent);
    };
    expect(world.run(60_000, hasCaughtUp(world))).toBe(true);
  });
});
