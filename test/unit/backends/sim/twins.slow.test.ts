import { defineSystem } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/backends/cluster.js';
import { TwinMessageLog } from '../../../../src/backends/sim/twins/message-log.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import type { InjectedFault } from '../../../../src/core/ports/faults.js';
import type { ByzantineFault } from '../../../../src/core/ports/traitors.js';
import { lacksSupervisor } from '../../../support/native.js';
import { startCluster, type TestCluster } from './cluster.js';

const isLacking = await lacksSupervisor();

interface Report {
  readonly id: string;
  readonly told: Readonly<Record<string, string>>;
  readonly answered: Readonly<Record<string, string>>;
  readonly stored: string | null;
  readonly setting: string;
  readonly isUnsealed: boolean;
}

class Talkers {
  constructor(
    readonly cluster: Cluster,
    readonly crashes: TestCluster['crashes'],
  ) {}

  async ask(node: string, path = '/'): Promise<Report> {
    const reply = await this.cluster.requests.request(node, { method: 'GET', path, timeoutMs: 500 });
    return (reply.kind === 'answered' ? reply.body : reply) as Report;
  }

  /** The processes that `node` hears under the traitor's name, over both of their connections. */
  async heardBy(node: string, traitor = 'n1'): Promise<string[]> {
    const { told, answered } = await this.ask(node);
    return [...new Set([told[traitor], answered[traitor]])] as string[];
  }

  /** The reports of both twins, the original's first. */
  async twins(node: string, original: string): Promise<Report[]> {
    const reports = [await this.ask(node), await this.ask(node)];
    return reports[0]?.id === original ? reports : reports.reverse();
  }

  async betray(behaviour: ByzantineFault, nodes: string[], against: string[] = []): Promise<InjectedFault> {
    const injected = await this.cluster.faults.inject({ kind: 'byzantine', nodes, behaviour, against });
    await this.settle();
    return injected;
  }

  settle(): Promise<void> {
    return sleep(this.cluster.clock, 250_000);
  }
}

async function withTalkers(
  { word = 'own', nodes = 3, native = false },
  play: (talkers: Talkers) => Promise<void>,
): Promise<void> {
  const system = defineSystem({
    name: 'talkers',
    offers: ['read'],
    node: {
      program: new URL('../../../guests/javascript/talker.cjs', import.meta.url),
      native,
      command: ({ id, nodes: all }) => ({
        command: ['talker', word, ...all],
        files: { '/assay/data/setting': `of ${id}` },
      }),
      clientPort: 8080,
    },
    client: () => ({ invoke: async () => ({ type: 'ok', value: null }) }),
    byzantine: { traitors: 1 },
    status: async (_, node) => ({ up: true, role: node === 'n2' ? 'leader' : 'follower', leader: 'n2' }),
    changeMembership: async () => ({ confirmed: true, detail: 'done', files: { '/assay/data/stored': 'to join' } }),
    async afterStart({ node, requests }) {
      const reply = await requests.request(node, { path: '/unseal' });
      if (reply.kind !== 'answered') throw new Error(reply.error);
    },
  });
  const { cluster, crashes } = await startCluster(1, { system, nodes });
  try {
    await cluster.run(() => play(new Talkers(cluster, crashes)));
  } finally {
    await cluster[Symbol.asyncDispose]();
  }
}

async function changesSides(talkers: Talkers): Promise<void> {
  const { id: original } = await talkers.ask('n1', '/store/before');
  const first = await talkers.betray('twin', ['n1'], ['n3']);
  expect(first.probe).toMatchObject({ confirmed: true, detail: expect.stringContaining('n1′ is ready') });
  const [one, other] = (await talkers.twins('n1', original)) as [Report, Report];
  expect([one.id, other.id === original]).toEqual([original, false]);
  expect(other).toMatchObject({ stored: 'before', setting: 'of n1', isUnsealed: true });
  expect(other.told).toEqual({ n1: other.id, n3: (await talkers.ask('n3')).id });
  expect([await talkers.heardBy('n2'), await talkers.heardBy('n3')]).toEqual([[original], [other.id]]);

  const [second, healed] = await Promise.all([talkers.betray('twin', ['n1'], ['n2']), first.undo()]);
  expect(healed.hits?.map(({ text }) => text)).toEqual(['n1 tells n2 one thing, and n1′ tells n3 another']);
  expect([await talkers.heardBy('n2'), await talkers.heardBy('n3')]).toEqual([[other.id], [original]]);

  await second.undo();
  await talkers.settle();
  expect([await talkers.heardBy('n2'), await talkers.heardBy('n3')]).toEqual([[original], [original]]);
  expect((await talkers.twins('n1', original)).map(({ id }) => id)).toEqual([original, original]);
}

describe('a twin', () => {
  it('starts from a copy of the disk, is heard only by its side, changes sides, and ends with its last fault', () =>
    withTalkers({}, changesSides));

  it.skipIf(isLacking)('of a Linux program does the same', () => withTalkers({ native: true }, changesSides));

  it('has a disk of its own, and its crash is no crash of the node', () =>
    withTalkers({}, async (talkers) => {
      const { id: original } = await talkers.ask('n1');
      const fault = await talkers.betray('twin', ['n1'], ['n2', 'n3']);
      expect((await talkers.ask('n1', '/store/secret')).id).not.toBe(original);
      await talkers.ask('n1', '/crash');
      expect(await fault.undo()).toMatchObject({
        detail: 'n1: n1 spoke to no honest node; n1′ has ended by itself',
        hits: [],
        endedTwins: ['n1'],
      });
      expect(await talkers.ask('n1')).toMatchObject({ id: original, stored: null });
      expect(talkers.crashes).toEqual([]);
    }));

  it('gives no evidence if it says the same as its original', () =>
    withTalkers({ word: 'same' }, async (talkers) => {
      const fault = await talkers.betray('twin', ['n1'], ['n3']);
      expect(await fault.undo()).toMatchObject({ detail: expect.stringContaining('did not differ'), hits: [] });
    }));

  it('gives no evidence if its words cannot arrive', () =>
    withTalkers({}, async (talkers) => {
      await talkers.betray('twin', ['n1'], ['n3']);
      await talkers.cluster.faults.inject({ kind: 'cut', links: [{ from: 'n1', to: 'n3' }] });
      const fault = await talkers.betray('twin', ['n1'], ['n3']);
      expect(await fault.undo()).toMatchObject({ detail: 'n1: n1′ spoke to no honest node', hits: [] });
    }));

  it('starts again with the next fault if it has ended by itself, also while its original is down', () =>
    withTalkers({}, async (talkers) => {
      const first = await talkers.betray('twin', ['n1'], ['n2', 'n3']);
      await talkers.ask('n1', '/crash');
      await talkers.cluster.faults.inject({ kind: 'power', nodes: ['n1'] });
      const { probe } = await talkers.betray('twin', ['n1'], ['n2', 'n3']);
      expect(probe).toMatchObject({ detail: expect.stringContaining('n1′ is ready'), endedTwins: ['n1'] });
      await first.undo();
      expect(await talkers.ask('n1')).toMatchObject({ setting: 'of n1', isUnsealed: true });
    }));

  it('gets its first files if its original is just returning empty', () =>
    withTalkers({}, async (talkers) => {
      const { faults, clock } = talkers.cluster;
      const returned = (await faults.inject({ kind: 'remove-member', nodes: ['n1'], wipe: true })).undo();
      // The original restarts 50 ms after it has got the files with which it joins.
      await sleep(clock, 40_000);
      await talkers.betray('twin', ['n1'], ['n2', 'n3']);
      await returned;
      expect(await talkers.ask('n1')).toMatchObject({ stored: 'to join', setting: 'of n1' });
    }));

  it('reaches the twin of another traitor, and not its original, and so does a client of both', () =>
    withTalkers({ nodes: 4 }, async (talkers) => {
      const [n1, n2] = [(await talkers.ask('n1')).id, (await talkers.ask('n2')).id];
      await talkers.betray('twin', ['n1', 'n2'], ['n4']);
      const [original, twin] = await talkers.twins('n1', n1);
      expect([original?.told.n2, twin?.told.n2]).toEqual([n2, ...(await talkers.heardBy('n4', 'n2'))]);
      expect(twin?.told.n2).not.toBe(n2);
      const areOriginals = async () => [(await talkers.ask('n1')).id === n1, (await talkers.ask('n2')).id === n2];
      expect([await areOriginals(), await areOriginals()]).toEqual([
        [false, false],
        [true, true],
      ]);
    }));
});

it('amnesia restarts a node from the disk that it had at the injection, and hits only if that has changed', () =>
  withTalkers({ nodes: 1 }, async (talkers) => {
    const { id } = await talkers.ask('n1', '/store/old');
    const fault = await talkers.betray('amnesia', ['n1']);
    expect(await talkers.ask('n1', '/store/new')).toMatchObject({ id, stored: 'new' });
    expect((await fault.undo()).hits?.map(({ text }) => text)).toEqual(['n1 forgets its changes to 1 file']);
    const after = await talkers.ask('n1');
    expect([after.stored, after.id === id]).toEqual(['old', false]);
    expect((await (await talkers.betray('amnesia', ['n1'])).undo()).hits).toEqual([]);
    await expect(talkers.betray('equivocate', ['n1'])).rejects.toThrow('support the behaviour equivocate');
  }));

describe('twins have said different things', () => {
  const record = (type: number, ...content: number[]) => Uint8Array.of(type, 3, 3, 0, content.length, ...content);

  it.each([
    ['if each has a message that the other lacks', ['a', 'b'], ['a', 'c'], 1],
    ['not if one only says less', ['a', 'b'], ['a'], 0],
    ['if their bytes differ', [Uint8Array.of(1)], [Uint8Array.of(2)], 1],
    ['not if only their ciphertexts differ', [record(23, 1, 2)], [record(23, 3, 4)], 0],
    ['not if only their handshakes differ', [record(22, 1)], [record(22, 3, 4)], 0],
    ['if their encrypted data have different lengths', [record(23, 1)], [record(23, 3, 4)], 1],
  ])('%s', (_, ofOriginal, ofTwin, hits) => {
    const speeches = new TwinMessageLog('n1', { nowUs: 0 });
    for (const message of ofOriginal) speeches.add('n1', 'n2', message);
    for (const message of ofTwin) speeches.add('n1′', 'n3', message);
    expect(speeches.conclude().hits).toHaveLength(hits);
  });

  it('also if one has said much before the other speaks', () => {
    const speeches = new TwinMessageLog('n1', { nowUs: 0 });
    for (let beat = 0; beat < 20_000; beat++) speeches.add('n1', 'n2', `beat ${beat}`);
    speeches.add('n1′', 'n3', 'vote');
    expect(speeches.conclude().hits).toHaveLength(1);
  });
});

it('twins whose records of TLS have equal lengths count once both have sent more than a handshake', () => {
  const speeches = new TwinMessageLog('n1', { nowUs: 0 });
  const hitsAfter = (from: string, to: string, records: number) => {
    for (let sent = 0; sent < records; sent++) speeches.add(from, to, Uint8Array.of(23, 3, 3, 0, 1, sent));
    return speeches.conclude().hits.map(({ text }) => text);
  };
  expect([...hitsAfter('n1', 'n2', 20), ...hitsAfter('n1′', 'n3', 6)]).toEqual([]);
  for (const _ of [1, 2]) speeches.add('n1′', 'n3', Uint8Array.of(22, 3, 3, 0, 0));
  expect(hitsAfter('n1′', 'n3', 6)).toEqual([]);
  expect(hitsAfter('n1′', 'n3', 6)).toEqual(['n1 speaks to n2, and n1′ to n3, and TLS hides whether they differ']);
});
