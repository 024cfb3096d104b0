import { expect, it } from 'vitest';
import { initialNodeFiles } from '../../../src/backends/docker/containers/first-files.js';
import { serverUidOf } from '../../../src/backends/docker/containers/server-user.js';

const BASE = 'root:x:0:0\nbin:x:2:2\n_apt:x:100:65534\nnobody:x:65534:65534\n';

it.each([
  ['1001:0', '', 1001],
  ['mysql', 'mysql:x:999:999', 999],
  ['', 'mysql:x:999:999', 999],
  ['root', 'postgres:x:70:70\nnode:x:1000:1000', 70],
  ['', 'one:x:998:998\nother:x:999:999', undefined],
])('the server of an image with the user %j and the users %j has the id %s', (user, users, id) => {
  expect(serverUidOf(user, BASE + users, ['library/postgres:17', '/bin/entry'])).toBe(id);
});

it('settings in a named image are not world-writable, and a secret keeps its mode', () => {
  const command = { files: { '/etc/my.cnf': '', '/run/key': '', '/db/state': '' }, modes: { '/run/key': 0o400 } };
  const modes = (uid: number | undefined) =>
    initialNodeFiles(command, { uid, dataFolder: '/db' }).map(({ owner, mode }) => `${owner} ${mode?.toString(8)}`);
  expect(modes(999)).toEqual(['999 644', '999 400', '999 644']);
  expect(modes(undefined)).toEqual(['0 644', '0 400', '0 666']);
});
