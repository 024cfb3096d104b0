import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { privilegesToTry } from '../../src/backends/docker/relaunch/privileges.js';
import { ContainerRelauncher } from '../../src/backends/docker/relaunch/relaunch.js';
import { ownContainers } from '../support/docker.js';
import { removeTheirImages, theirImage } from '../support/named-images.js';
import { lacksSupervisor } from '../support/native.js';
import { nightly } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { assay, PACKAGE_ROOT, temporaryFolder, untilOutput } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';
import { REGISTERS } from '../support/short-adapters.js';

const [MAIN = '', TRIAL = ''] = ['main.js', 'container/main.js'].map((file) =>
  join(PACKAGE_ROOT, 'dist/src/cli', file),
);
const ECHO = ['run', 'maelstrom', '--backend', 'sim', '--workload', 'echo', '--nemesis', 'none', '--seed', '1'];
const NODE = ['--bin', join(PACKAGE_ROOT, 'test/nodes/python/echo.py'), '--nodes', '1'];

/** Runs Assay in a user namespace in which no further user namespace can be created, after the shell command `before`. */
function assayWithoutNamespaces(cwd: string, args: readonly string[], { env = {}, before = ':' } = {}) {
  const forbid = ['sh', '-c', `${before} && echo 0 >/proc/sys/user/max_user_namespaces && exec "$@"`, 'sh'];
  const words = ['--map-current-user', '--keep-caps', '--mount', ...forbid, process.execPath, MAIN, ...args];
  const running = execa('unshare', words, {
    cwd,
    reject: false,
    all: true,
    env: { NO_COLOR: '1', CI: 'true', ASSAY_DEBUG: '0', ...env },
  });
  onTestFinished(() => void running.kill('SIGKILL'));
  return running;
}

describe.skipIf((await lacksDocker()) || (await lacksSupervisor()))('where user namespaces are forbidden', () => {
  it('a run of a Linux program starts again in a container, and has the same events', async () => {
    const folder = temporaryFolder();
    const hash = () => JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8')).streamHash;
    const args = [...ECHO, ...NODE, '--time-limit', '1s'];
    const { exitCode, stdout, stderr } = await assayWithoutNamespaces(folder, [...args, '--json']);
    expect(stderr).toMatch(/Starting again in a container, as this user.*: .*user namespaces: unshare/);
    expect([exitCode, JSON.parse(stdout).verdict]).toEqual([0, 'valid']);
    const inside = hash();
    await assay(folder, args);
    expect(inside).toMatch(/^[0-9a-f]{64}$/);
    expect(hash()).toBe(inside);
  });

  it("results arrive in a new folder among the container's own", async () => {
    const results = `/dev/shm/assay-test-${randomUUID()}`;
    onTestFinished(() => rmSync(results, { recursive: true, force: true }));
    const args = [...ECHO, ...NODE, '--time-limit', '1s', '--results', results];
    expect((await assayWithoutNamespaces(temporaryFolder(), args)).exitCode).toBe(0);
    expect(readdirSync(join(results, 'latest'))).toContain('run.json');
  });

  it('a named image is unpacked first, and its user can change its own files', async () => {
    const image = await theirImage(
      `FROM $BASE
      COPY server.cjs /
      RUN install -d -o 999 /conf /data && echo old > /conf/settings && chown 999 /conf/settings
      USER 999
      WORKDIR /data
      CMD echo new >> /conf/settings && touch /conf/more && exec node /server.cjs n1`,
      { 'server.cjs': readFileSync(REGISTERS.node.program, 'utf8') },
    );
    onTestFinished(removeTheirImages);
    const folder = folderWith({
      'systems/mine.mjs': `export default {
        name: 'mine', node: { image: '${image}', clientPort: 8080 }, offers: ['read', 'write'],
        client: ({ requests }) => ({
          async invoke({ key, value }) {
            const { body } = await requests.request('n1', { path: value ? \`/\${key}/\${value}\` : \`/\${key}\` });
            return { type: 'ok', value: body.value };
          },
        }),
      };`,
    });
    const args = 'run mine --backend sim --nodes 1 --nemesis none --time-limit 1s --rate 20'.split(' ');
    const { exitCode, all } = await assayWithoutNamespaces(folder, args);
    expect(all).toMatch(/Starting again in a container.*Unpacking the image.*^VALID/ms);
    expect(exitCode).toBe(0);
  });

  it('a working folder that the engine does not share is refused by name, so that no result is lost', async () => {
    const folder = temporaryFolder();
    // The engine has another folder at this path, as a virtual machine may.
    const before = `mount -t tmpfs none ${folder} && cd ${folder}`;
    const { exitCode, all } = await assayWithoutNamespaces(folder, [...ECHO, ...NODE], { before });
    expect(all).toMatch(new RegExp(`does not share\\s+${folder}\\s.*colima`, 's'));
    expect([exitCode, readdirSync(folder)]).toEqual([254, []]);
  });

  it('the container ends when Assay is killed', async () => {
    const running = assayWithoutNamespaces(temporaryFolder(), [...ECHO, ...NODE, '--time-limit', '1h']);
    const containers = () => ownContainers(new Engine().docker);
    await untilOutput(running, /Running maelstrom/);
    expect(await containers()).toHaveLength(1);
    running.kill('SIGKILL');
    await expect.poll(containers, { timeout: 120_000 }).toEqual([]);
  });

  it('without an engine, the doctor names both lacks and the way out', async () => {
    const { stdout } = await assayWithoutNamespaces(temporaryFolder(), ['doctor'], {
      env: { DOCKER_HOST: 'unix:///no/engine' },
    });
    expect(stdout).toMatch(
      /missing Linux programs.*user namespaces.*Assay cannot use a container instead: no Docker engine.*\n.*sysctl/,
    );
  });

  it('more rights are tried only if fewer fail, and the user stays the same', async () => {
    const rightsFor: typeof privilegesToTry = (user, engine) => {
      const [least, ...more] = privilegesToTry(user, engine);
      return [
        ...(least ? [{ ...least, hostConfig: { ...least.hostConfig, SecurityOpt: [] } }] : []),
        ...more.slice(-1),
      ];
    };
    const relaunch = await ContainerRelauncher.find([TRIAL], () => {}, { rightsFor });
    expect(relaunch.rights.description).toMatch(/SYS_ADMIN/);
    const script = 'process.exit(process.getuid() % 100)';
    expect(await relaunch.run(['-e', script], process)).toBe((process.getuid?.() ?? 0) % 100);
  });

  nightly(it)('the container for macOS runs a Python node with the programs of its image', async () => {
    const relaunch = await ContainerRelauncher.find([TRIAL], () => {}, { platform: 'darwin' });
    const results = temporaryFolder();
    const [stdout, stderr] = [new PassThrough().resume(), process.stderr];
    const args = [MAIN, ...ECHO, ...NODE, '--time-limit', '1s', '--results', results];
    expect(await relaunch.run(args, { stdout, stderr })).toBe(0);
    expect(JSON.parse(readFileSync(join(results, 'latest/run.json'), 'utf8')).verdict).toBe('valid');
  });
});
