import { expect, it } from 'vitest';
import { Random } from '../../../src/core/kernel/random.js';
import { simBackend } from '../../../src/guests/sim-backend.js';
import { readStateDigest } from '../../../src/systems/etcd/state-digest.js';
import { defineSystem } from '../../../src/systems/plugin/define-system.js';
import { lacksSupervisor, lacksTool } from '../../support/native.js';
import { REGISTERS } from '../../support/short-adapters.js';

const URL = 'http://0.0.0.0:2379';

it.skipIf((await lacksSupervisor()) || lacksTool('etcd'))(
  'after a compaction, the digests of two lone etcds differ as soon as their 600th keys do',
  async () => {
    const command = () => ['etcd', '--listen-client-urls', URL, '--advertise-client-urls', URL, '--max-txn-ops', '600'];
    const cluster = await simBackend.start({
      system: defineSystem({ ...REGISTERS, node: { program: 'etcd', command, clientPort: 2379 } }),
      systemOptions: {},
      nodes: ['n1', 'n2'],
      random: new Random(1),
      onNote: () => {},
      onProgress: () => {},
      signal: new AbortController().signal,
    });
    const { requests, nodes } = cluster;
    const digestsOf = async (node: string) => {
      const post = async (path: string, body: object) =>
        expect(
          await requests.request(node, { method: 'POST', path: `/v3/kv/${path}`, body, timeoutMs: 9000 }),
        ).toMatchObject({ status: 200 });
      await post('txn', {
        success: Array.from({ length: 600 }, (_, at) => ({ request_put: { key: btoa(`${1000 + at}`) } })),
      });
      await post('compaction', { revision: 2, physical: true });
      await post('put', { key: btoa('1599'), value: btoa(node) });
      return {
        before: await readStateDigest(requests, node, 2),
        now: await readStateDigest(requests, node, undefined),
      };
    };
    const [one, other] = await cluster
      .run(() => Promise.all(nodes.map(digestsOf)))
      .finally(() => cluster[Symbol.asyncDispose]());
    expect(other).toMatchObject({ before: { index: 2, digest: one?.before?.digest }, now: { index: 3 } });
    expect(other?.now).not.toEqual(one?.now);
  },
);
