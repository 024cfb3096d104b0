import { expect, it } from 'vitest';
import { type HostCommand, toContainerInvocation } from '../../../../../src/backends/docker/relaunch/view.js';

function shown(
  folders: readonly string[],
  invocation: Omit<HostCommand, 'isFolder' | 'isFile' | 'realPath' | 'node' | 'temporary' | 'written'> &
    Partial<HostCommand>,
) {
  const isFolder = (path: string) => folders.includes(path);
  const realPath = (path: string) => (invocation.platform === 'darwin' ? path.replace(/^\/tmp/, '/private/tmp') : path);
  const view = toContainerInvocation({
    node: '/opt/node',
    temporary: '/tmp',
    written: [],
    isFolder,
    isFile: () => false,
    realPath,
    ...invocation,
  });
  const mounts = view.mounts.map(({ Source, Target, ReadOnly }) => `${Source} ${Target}${ReadOnly ? ' ro' : ''}`);
  return { ...view, command: view.command.join(' '), mounts };
}

it('on Linux, only the working folder, the named folders and /tmp are writable', () => {
  const { command, mounts, env } = shown(['/data', '/home/me/other', '/home/me/work/sub', '/usr/bin'], {
    platform: 'linux',
    args: ['/opt/main.js', '--results=/data/new/runs', '../other/x', '/home/me/work/sub', '/usr/bin/python3', '/no/x'],
    env: { PATH: '/home/me/other' },
    folder: '/home/me/work',
    readable: ['/data', '/home', '/usr'],
  });
  expect(command).toMatch(/^\/opt\/node \/opt\/main.js --results=\/data\/new\/runs/);
  expect(env).toEqual(['PATH=/home/me/other', 'ASSAY_IN_CONTAINER=1']);
  expect(mounts).toEqual([
    '/home /home ro',
    '/usr /usr ro',
    '/home/me/work /home/me/work',
    '/data /data',
    '/home/me/other /home/me/other',
    '/tmp /tmp',
  ]);
});

const LINUX = { platform: 'linux', env: {}, folder: '/work', readable: ['/usr'] } as const;

it.each(['/results', '/usr/local/results', '/run/results', '/dev/shm/results'])('results can go to %s', (results) => {
  const { mounts, writable } = shown([results], { ...LINUX, args: ['main.js'], written: [results] });
  expect(mounts).toContain(`${results} ${results}`);
  expect(writable).toContainEqual({ outside: results, inside: results });
});

it('results can go through a link that leaves the working folder', () => {
  const realPath = (path: string) => path.replace('/work/results', '/big/results');
  const { mounts } = shown([], { ...LINUX, args: ['main.js'], written: ['/work/results'], realPath });
  expect(mounts).toContain('/big/results /big/results');
});

it('a command that runs in / does not mount the root', () => {
  const { mounts } = shown(['/results'], { ...LINUX, folder: '/', args: ['main.js'], written: ['/results'] });
  expect(mounts).toEqual(['/usr /usr ro', '/results /results', '/tmp /tmp']);
});

it('paths are found in lists and behind a detour, and of /run only the named file is mounted', () => {
  const args = ['main.js', 'upgrade:bin=/new/server,kill', './../other/x', '/run/user/1/server', '/run/a.sock'];
  const isFile = (path: string) => path === '/run/user/1/server';
  const { mounts } = shown(['/new', '/other', '/run', '/run/user/1'], { ...LINUX, readable: [], args, isFile });
  expect(mounts).toEqual([
    '/run/user/1/server /run/user/1/server ro',
    ...['/work /work', '/new /new', '/other /other', '/tmp /tmp'],
  ]);
});

it('on Windows, paths become those of Linux, and the variables of the machine stay behind', () => {
  const view = shown(['D:\\out'], {
    platform: 'win32',
    args: ['C:\\npm\\node_modules\\assay\\main.js', '--bin=.\\raft.py', '--args', '{"a":"\\n"}', 'kill:target=all'],
    env: { Path: 'C:\\Windows', ASSAY_RESULTS: 'D:\\out\\runs' },
    folder: 'C:\\work',
    readable: ['C:\\npm\\node_modules'],
  });
  expect(view).toEqual({
    command: 'node /c/npm/node_modules/assay/main.js --bin=./raft.py --args {"a":"\\n"} kill:target=all',
    env: ['ASSAY_RESULTS=/d/out/runs', 'TMPDIR=/var/tmp', 'ASSAY_IN_CONTAINER=1'],
    folder: '/c/work',
    mounts: [
      'C:\\npm\\node_modules /c/npm/node_modules ro',
      'C:\\work /c/work',
      'D:\\out /d/out',
      'assay-cache /var/tmp',
    ],
    writable: [
      { outside: 'C:\\work', inside: '/c/work' },
      { outside: 'D:\\out', inside: '/d/out' },
    ],
  });
});

it('on macOS, a folder behind a link is mounted from its real place', () => {
  const { mounts } = shown(['/tmp/out'], {
    platform: 'darwin',
    args: ['/Users/me/work/node_modules/assay/main.js', '--results', '/tmp/out'],
    env: {},
    folder: '/Users/me/work',
    readable: ['/Users/me/work/node_modules'],
  });
  expect(mounts).toEqual(['/Users/me/work /Users/me/work', '/private/tmp/out /tmp/out', 'assay-cache /var/tmp']);
});
