import { describe, expect, it } from 'vitest';
import { borrowsTools, ContainerLaunch } from '../../../../../src/backends/docker/containers/launch.js';

const IMAGE = { Entrypoint: ['/entry', '/bin/server'], Cmd: ['--default'], User: 'db' };
const foreign = { preloads: false, skipsEntrypoint: false, dataFolder: undefined };

describe('the container of a named image', () => {
  it.each([
    [[], false, '/entry /bin/server --default'],
    [['server', '-x'], false, '/entry /bin/server server -x'],
    [['server', '-x'], true, '/bin/server -x'],
    [['other', '-x'], true, 'other -x'],
  ])('starts %j without tools or further rights, if no fault needs them', (command, skipsEntrypoint, line) => {
    const spec = { command, env: {}, foreign: { ...foreign, skipsEntrypoint } };
    const { Entrypoint, Cmd, ...rest } = new ContainerLaunch(spec, IMAGE).settings;
    expect([Entrypoint, Cmd].flat().join(' ')).toBe(line);
    expect(rest).toEqual({ User: 'db', Env: [], HostConfig: { SecurityOpt: ['no-new-privileges'] } });
    expect(borrowsTools(spec)).toBe(false);
  });

  it('runs commands as the user of the image, also if it starts as root to mount a disk', () => {
    const launch = new ContainerLaunch({ command: [], env: {}, foreign, ownDisk: '/data' }, IMAGE);
    expect([launch.settings.User, launch.serverUser]).toEqual(['0:0', 'db']);
  });
});
