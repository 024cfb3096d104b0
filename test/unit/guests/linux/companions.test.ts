import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { Cluster } from '../../../../src/backends/cluster.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import { simBackend } from '../../../../src/guests/sim-backend.js';
import { defineSystem } from '../../../../src/systems/plugin/define-system.js';
import { SECOND, start, withCluster } from '../../../support/machines.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../../support/native.js';
import { REGISTERS } from '../../../support/short-adapters.js';

const tools = { program: 'bash', callUs: 1 };
const bash = (script: string) => ['bash', '-c', script];
/** Prints the status line with which the node answers. */
const ask = (node: string) =>
  `exec 3<>/dev/tcp/${node}/8080; printf 'GET /k HTTP/1.0\\r\\n\\r\\n' >&3; read -u 3 a; echo $a`;

describe.skipIf(await lacksSupervisor())('a companion in the simulator', () => {
  const folder = buildFolder();

  it('runs programs at once, each with its own stdin, outputs, variables and end', () =>
    withCluster({ companions: { tools } }, async (cluster) => {
      const script = bash('read a; echo $a; echo $NAME >&2; exit $a');
      const [one, other] = [start(cluster, 'tools', script, { NAME: 'one' }), start(cluster, 'tools', script)];
      other.write(Buffer.from('4\n'));
      expect(await other.result()).toEqual({ kind: 'exited', code: 4, stdout: '4\n', stderr: '\n' });
      one.write(Buffer.from('0\n'));
      expect(await one.result()).toEqual({ kind: 'exited', code: 0, stdout: '0\n', stderr: 'one\n' });
      expect(await start(cluster, 'tools', ['no-such-program']).result()).toMatchObject({ code: 127 });
      expect(() => start(cluster, 'tool', ['true'])).toThrow('there is no node or auxiliary machine tool');
      expect(() => start(cluster, 'n1', ['true'])).toThrow('runs in a sandbox');
    }));

  it('kills a program with its children, and no other', () =>
    withCluster({ companions: { tools } }, async (cluster) => {
      const later = (name: string) => start(cluster, 'tools', bash(`(setsid sleep 1; : > ${name}) & wait`));
      const [victim, bystander] = [later('victim'), later('bystander')];
      await sleep(cluster.clock, SECOND / 2);
      victim.kill();
      expect(await victim.result()).toMatchObject({ kind: 'killed' });
      expect(await bystander.result()).toMatchObject({ code: 0 });
      expect(await start(cluster, 'tools', bash('sleep 1; echo *')).result()).toMatchObject({ stdout: 'bystander\n' });
    }));

  it('stays up when its command has failed, which is logged, and no crash', async () => {
    const [onCrash, onNote, onLogLine] = [vi.fn(), vi.fn(), vi.fn()];
    const job = { ...tools, command: bash('echo panic: no luck; echo kept > file; exit 2') };
    const main = async (cluster: Cluster) => {
      await sleep(cluster.clock, 3 * SECOND);
      return start(cluster, 'job', bash('read a < file; echo $a')).result();
    };
    const result = await withCluster({ companions: { job } }, main, { folder, onCrash, onNote, onLogLine });
    expect(result).toMatchObject({ stdout: 'kept\n' });
    expect(readFileSync(join(folder, 'nodes/job.log'), 'utf8')).toBe('panic: no luck\n');
    expect(onNote.mock.calls).toEqual([
      ['the command of job ended with exit code 2', 'companion-exit', expect.objectContaining({ node: 'job' })],
    ]);
    expect(onCrash).not.toHaveBeenCalled();
    expect(onLogLine.mock.calls.filter(([, machine]) => machine === 'job')).toEqual([]);
  });

  it('starts an idle command only on demand', () =>
    withCluster(
      { companions: { tools: { ...tools, isIdle: true, command: bash('echo x >> f; echo $(<f)') } } },
      async (cluster) => {
        await sleep(cluster.clock, SECOND);
        expect(await start(cluster, 'tools', []).result()).toMatchObject({ stdout: 'x\n' });
      },
    ));

  it('reaches all nodes during a partition, unless that names it', () =>
    withCluster({ companions: { tools } }, async (cluster) => {
      const asked = () => start(cluster, 'tools', bash(ask('n1'))).result();
      const cut = (from: string) => cluster.faults.inject({ kind: 'cut', links: [{ from, to: 'n1' }] });
      await cut('n2');
      expect(await asked()).toMatchObject({ stdout: expect.stringContaining('200 OK') });
      expect((await cut('tools')).probe.confirmed).toBe(true);
      expect(await asked()).toMatchObject({ kind: 'late' });
    }));

  it('can be paused and killed, and then starts its command again', () =>
    withCluster(
      { companions: { tools: { ...tools, command: bash('echo x >> f; read < <(sleep 100)') } } },
      async (cluster) => {
        const pause = await cluster.faults.inject({ kind: 'pause', nodes: ['tools'] });
        const waiting = start(cluster, 'tools', bash(':'));
        expect(await waiting.result()).toMatchObject({ kind: 'late' });
        await pause.undo();
        expect(await waiting.result()).toMatchObject({ code: 0 });
        const victim = start(cluster, 'tools', bash('read'));
        const kill = await cluster.faults.inject({ kind: 'kill', nodes: ['tools'] });
        expect(await victim.result()).toMatchObject({ kind: 'killed' });
        expect(await start(cluster, 'tools', bash(':')).result()).toMatchObject({ kind: 'killed' });
        expect([pause.probe, kill.probe, await kill.undo()].map(({ confirmed }) => confirmed)).toEqual([
          true,
          true,
          true,
        ]);
        await sleep(cluster.clock, SECOND);
        expect(await start(cluster, 'tools', bash('echo $(<f)')).result()).toMatchObject({ stdout: 'x x\n' });
      },
    ));

  it('takes 100 µs for a call by default, and repeats its calls with the seed', async () => {
    const timed = (companion: object) =>
      withCluster({ companions: { tools: companion } }, async (cluster) => {
        const startUs = cluster.clock.nowUs();
        await start(cluster, 'tools', bash('for i in {1..200}; do test -e /; done')).result();
        return { us: cluster.clock.nowUs() - startUs, calls: cluster.systemCalls?.() ?? '' };
      });
    const [quick, slow] = [await timed(tools), await timed({ program: 'bash' })];
    expect(quick.us).toBeLessThan(2000);
    expect(slow.us / Number.parseInt(slow.calls, 10)).toBeCloseTo(100, -1);
    expect(await timed({ program: 'bash' })).toEqual(slow);
  });

  it('lists the executables of its disk and of this machine, and can run them', () => {
    const tests = join(folder, 'tests');
    mkdirSync(join(tests, 'one'), { recursive: true });
    writeFileSync(join(tests, 'one/first'), '#!/bin/sh\necho first', { mode: 0o755 });
    writeFileSync(join(tests, 'one/notes'), '');
    symlinkSync('first', join(tests, 'one/link'));
    const command = { command: 'bash -c :', files: { [join(tests, 'two/own')]: '#!/bin/sh' } };
    return withCluster(
      { testCommands: { folder: tests }, companions: { tools: { ...tools, command } } },
      async (cluster) => {
        const listed = (await cluster.programs?.filesIn('tools', tests)) ?? [];
        const found = listed.flatMap(({ path, isExecutable }) => (isExecutable ? path : []));
        expect(found).toEqual(['one/first', 'one/link', 'two/own'].map((path) => join(tests, path)));
        expect(await start(cluster, 'tools', found.slice(0, 1)).result()).toMatchObject({ stdout: 'first\n' });
        expect(await cluster.programs?.filesIn('tools', '/no/such/folder')).toEqual([]);
      },
    );
  });

  it.skipIf(lacksTool('python3'))('is reached by its host name from a program that runs on a node', () => {
    const server = { program: 'python3', command: 'python3 -m http.server 8080' };
    const companions = { web: { ...server, callUs: 1, hostNames: ['store'] } };
    return withCluster({ node: { ...server, clientPort: 8080 }, companions }, async (cluster) => {
      await sleep(cluster.clock, SECOND);
      const { stdout } = await start(cluster, 'n2', bash(`echo $HOSTNAME; ${ask('store')}`)).result();
      expect(stdout).toMatch(/^n2\nHTTP\S+ 404/);
    });
  });

  it('ends the run if a program fails because the simulator has refused it something', async () => {
    const failing = (script: string) =>
      withCluster({ companions: { tools } }, (cluster) => start(cluster, 'tools', bash(script)).result());
    await expect(failing(': > /usr/file')).rejects.toThrow('bash on tools wants to change a file of the host machine');
    expect(await failing(': > /usr/file; echo wrong >&2; exit 1')).toMatchObject({ code: 1 });
  });

  it('also ends it if an earlier program has done without the same thing', async () => {
    const main = async (cluster: Cluster) => {
      await start(cluster, 'tools', bash(': > /usr/cache; true')).result();
      return start(cluster, 'tools', bash(': > /usr/file')).result();
    };
    await expect(withCluster({ companions: { tools } }, main)).rejects.toThrow(
      'wants to change a file of the host machine',
    );
  });

  it('is refused if its program is WebAssembly', async () => {
    const system = defineSystem({ ...REGISTERS, companions: { tools: { program: 'tool.wasm' } } });
    await expect(simBackend.requireStartable?.(system, {})).rejects.toThrow('auxiliary machine tools is WebAssembly');
  });
});
