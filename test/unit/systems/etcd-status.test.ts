import { expect, it } from 'vitest';
import type { Requests } from '../../../src/core/ports/requests.js';
import { readStatus } from '../../../src/systems/etcd/status.js';

/** Asks n1, which leads and knows these members. */
async function statusAmong(names: readonly string[]) {
  const paths: string[] = [];
  const members = names.map((name) => ({ ID: name.slice(1), name }));
  const requests: Requests = {
    async request(_, { path }) {
      paths.push(path);
      return { kind: 'answered', status: 200, body: { members, header: { member_id: '1' }, leader: '1' } };
    },
  };
  return { status: await readStatus(requests, 'n1', ['n1', 'n2']), paths };
}

it('a member reports its role and its leader', async () => {
  expect((await statusAmong(['n1', 'n2'])).status).toEqual({ up: true, role: 'leader', leader: 'n1' });
});

it('a removed member is not asked for its status, which would make it panic', async () => {
  expect(await statusAmong(['n2'])).toEqual({ status: { up: true }, paths: ['/v3/cluster/member/list'] });
});

it('a member that has another name than its node reports its role too', async () => {
  expect((await statusAmong(['e1', 'e2'])).status).toEqual({ up: true, role: 'leader', leader: 'n1' });
});

it('the members are listed once while none has left, and before each status after that', async () => {
  const paths: string[] = [];
  const members = ['1', '2'].map((ID) => ({ ID, name: `n${ID}` }));
  const requests = {
    hasFirstMembers: true,
    async request(_: string, { path }: { path: string }) {
      paths.push(path.split('/').at(-1) ?? '');
      return { kind: 'answered', status: 200, body: { members, header: { member_id: '1' }, leader: '2' } } as const;
    },
  };
  for (const hasFirstMembers of [true, true, false]) {
    requests.hasFirstMembers = hasFirstMembers;
    expect(await readStatus(requests, 'n1', ['n1', 'n2'])).toEqual({ up: true, role: 'follower', leader: 'n2' });
  }
  expect(paths).toEqual(['list', 'status', 'status', 'list', 'status']);
});
