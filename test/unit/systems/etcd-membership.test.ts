import { describe, expect, it } from 'vitest';
import type { Requests } from '../../../src/core/ports/requests.js';
import { runMaintenance } from '../../../src/systems/etcd/maintenance.js';
import { CLUSTER_FILE, changeMembers } from '../../../src/systems/etcd/membership.js';

const url = (node: string) => `http://${node}:2380`;

/** A fake leader n1 that executes membership requests, and answers as etcd 3.4 does. */
function clusterOf(...nodes: readonly string[]) {
  const asked: unknown[] = [];
  let members = nodes.map((name, index) => ({ ID: `1${index}`, name, peerURLs: [url(name)], isLearner: false }));
  const requests: Requests = {
    async request(_, { path, body }) {
      const action = path.replace('/v3/cluster/member/', '');
      const { ID, peerURLs = [] } = body as { ID?: string; peerURLs?: string[] };
      if (action !== 'list') asked.push([action, ID ?? peerURLs]);
      if (action === 'remove') members = members.filter((member) => member.ID !== ID);
      if (action === 'add') members = [...members, { ID: '99', name: '', peerURLs, isLearner: true }];
      if (action === 'promote')
        members = members.map((each) => (each.ID === ID ? { ...each, isLearner: false } : each));
      return { kind: 'answered', status: 200, body: { members } };
    },
  };
  return { requests, asked };
}

describe("changes of etcd's members", () => {
  it('remove a server, and add it again as a learner that gets its vote later', async () => {
    const { requests, asked } = clusterOf('n1', 'n2', 'n3');
    const ask = (change: 'remove' | 'add' | 'promote') => changeMembers(requests, 'n1', { change, node: 'n2' });
    expect(await ask('remove')).toMatchObject({ confirmed: true });
    const { files } = await ask('add');
    expect(files?.[CLUSTER_FILE]).toBe(
      'export ETCD_INITIAL_CLUSTER_STATE=existing ETCD_INITIAL_CLUSTER=n1=http://n1:2380,n3=http://n3:2380,n2=http://n2:2380\n',
    );
    expect(await ask('promote')).toMatchObject({ confirmed: true });
    expect(asked).toEqual([
      ['remove', '11'],
      ['add', [url('n2')]],
      ['promote', '99'],
    ]);
  });

  it('are confirmed without a request if there is nothing to change', async () => {
    const { requests, asked } = clusterOf('n1', 'n2');
    for (const change of ['add', 'promote'] as const) {
      expect(await changeMembers(requests, 'n1', { change, node: 'n2' })).toMatchObject({ confirmed: true });
    }
    expect(await changeMembers(requests, 'n1', { change: 'remove', node: 'n3' })).toMatchObject({ confirmed: true });
    expect(asked).toEqual([]);
  });

  it('keep an empty server waiting while a voter still lists it under its old id, or is silent', async () => {
    const [current, old] = [clusterOf('n1', 'n2', 'n3'), clusterOf('n1', 'n2', 'n3')];
    const silent: Requests = { request: async () => ({ kind: 'lost', error: 'timed out' }) };
    const add = (n1: Requests) => {
      const requests: Requests = { request: (node, ask) => (node === 'n1' ? n1 : current.requests).request(node, ask) };
      return changeMembers(requests, 'n2', { change: 'add', node: 'n3', wiped: true });
    };
    await changeMembers(current.requests, 'n2', { change: 'remove', node: 'n3' });
    expect(await add(old.requests)).toEqual({ confirmed: false, detail: 'n2 did add n3, but n1 does not list it yet' });
    expect(await add(silent)).toMatchObject({ confirmed: false });
    expect(await add(current.requests)).toMatchObject({
      confirmed: true,
      files: { [CLUSTER_FILE]: expect.any(String) },
    });
  });

  it('keep an empty server waiting if the leader falls silent after adding it', async () => {
    const { requests, asked } = clusterOf('n1', 'n2');
    const request: Requests['request'] = async (node, ask) =>
      asked.length > 0 ? { kind: 'lost', error: 'timed out' } : requests.request(node, ask);
    expect(await changeMembers({ request }, 'n1', { change: 'add', node: 'n3', wiped: true })).toEqual({
      confirmed: false,
      detail: 'n1 did add n3, but n1 does not list it yet',
    });
  });

  it('are not confirmed if etcd refuses them', async () => {
    const requests: Requests = {
      async request(node, request) {
        if (request.path.endsWith('list')) return await clusterOf('n1', 'n2').requests.request(node, request);
        const body = { error: 'etcdserver: unhealthy cluster', code: 14 };
        return { kind: 'answered', status: 503, body };
      },
    };
    expect(await changeMembers(requests, 'n1', { change: 'remove', node: 'n2' })).toEqual({
      confirmed: false,
      needsOnlyQuorum: true,
      needsHealthyMembers: true,
      detail: 'n1 refused to remove n2: etcdserver: unhealthy cluster',
    });
    // Before 3.6, an addition needs all members.
    expect(await changeMembers(requests, 'n1', { change: 'add', node: 'n3' })).toMatchObject({
      needsOnlyQuorum: false,
      needsHealthyMembers: true,
    });
  });
});

it("etcd's maintenance does not wait for the end of a backup", async () => {
  const requests: Requests = {
    request: async (_, { path, collectMs }) =>
      path.endsWith('/snapshot') && collectMs === undefined
        ? { kind: 'lost', error: 'the answer has no end' }
        : { kind: 'answered', status: 200, body: { members: [{ ID: '1', name: 'n1', peerURLs: [] }] } },
  };
  expect(await runMaintenance(requests, 'n1', 'snapshot')).toMatchObject({ confirmed: true });
});
