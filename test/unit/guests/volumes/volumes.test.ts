import { describe, expect, it, vi } from 'vitest';
import type { Cluster } from '../../../../src/backends/cluster.js';
import type { DebugObserver } from '../../../../src/backends/sim/cluster-internals.js';
import type { SimNode } from '../../../../src/backends/sim/node.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import { SECOND, start, withCluster } from '../../../support/machines.js';
import { REGISTERS } from '../../../support/short-adapters.js';
import { among, at, isLacking, lock, machine, outputOf, owned, perl, strike } from './volumes.setup.js';

/** The numbers of system calls; `copy` is copy_file_range. */
const CALL = process.arch === 'x64' ? { read: 0, mmap: 9, copy: 326 } : { read: 63, mmap: 222, copy: 285 };

describe.skipIf(isLacking)('machines in the simulator', () => {
  it('do not start after a job that fails, whose log the error shows', async () => {
    const machines = { job: machine({}, 'echo no key; exit 3'), n1: { dependsOn: { job: 'completed' } } } as const;
    await expect(among(machines, async () => {})).rejects.toMatchObject({
      code: 'not-ready',
      message: expect.stringMatching(/the job job ended with exit code 3\nThe last lines of job's log:\n.*no key/),
    });
  });
});

describe.skipIf(isLacking)('a shared volume in the simulator', () => {
  it("keeps what a job has left, and loses the owner's unsynced writes with its power", () => {
    const job = machine(
      at('/out'),
      'echo old > /out/junk; rm -rf /out/*; echo job > /out/conf; chown -R 999:root /out',
    );
    return among({ ...owned, job, n1: { ...owned.n1, dependsOn: { job: 'completed' } } }, async (cluster) => {
      const seen = () => outputOf(cluster, 'reader', 'cd /theirs; echo * $(<conf)');
      await outputOf(cluster, 'n1', 'echo node >> /var/data/conf');
      await strike(cluster, 'power', 'reader');
      await strike(cluster, 'kill', 'n1');
      expect(await seen()).toBe('conf job node\n');
      await strike(cluster, 'power', 'n1');
      expect(await seen()).toBe('conf job\n');
    });
  });

  it("gives an owner that returns empty the job's files again, with what that stored through a mapping", () => {
    const store = `open F, '+>/out/map'; truncate F, 3; $at = syscall(${CALL.mmap}, 0, 3, 3, 1, fileno F, 0); open Z, '</out/conf'; syscall(${CALL.read}, fileno Z, $at, 3)`;
    const job = {
      ...machine(at('/out')),
      program: 'perl',
      command: { command: perl(store), files: { '/out/conf': 'job' } },
    };
    let owner: SimNode | undefined;
    const onlooker: DebugObserver = {
      onStart: ({ nodes }) => {
        owner = nodes.get('n1');
      },
      onEnd() {},
      beforeEvent() {},
      onProcess() {},
      onPowerFailure: (_, losePower) => losePower(),
    };
    const main = async (cluster: Cluster) => {
      const seen = () => outputOf(cluster, 'reader', 'cd /theirs; echo *');
      await outputOf(cluster, 'n1', ': > /var/data/own');
      expect(await seen()).toBe('conf map own\n');
      owner?.kill();
      owner?.emptyDisk();
      expect(await seen()).toBe('*\n');
      owner?.boot();
      expect(await seen()).toBe('conf map\n');
      expect(await outputOf(cluster, 'n1', 'echo $(</var/data/map)')).toBe('job\n');
    };
    return among({ ...owned, job, n1: { ...owned.n1, dependsOn: { job: 'completed' } } }, main, { onlooker });
  });

  it('wakes a reader that follows a file, also under its new name', () =>
    among(owned, async (cluster) => {
      await outputOf(cluster, 'n1', 'echo one > /var/data/log');
      const tail = start(cluster, 'reader', ['tail', '-s', '100', '-f', '/theirs/log']);
      await sleep(cluster.clock, SECOND);
      await outputOf(
        cluster,
        'n1',
        perl(`chdir '/var/data'; open F, '>>log'; rename 'log', 'old'; sleep 1; syswrite F, 'two'`),
      );
      expect(await tail.result()).toMatchObject({ stdout: 'one\ntwo' });
    }));

  it('shows exactly the changes that a kill would leave, although the owner runs ahead', () => {
    const made = { files: 0, bytes: 0 };
    const onDiskStep = (_: number, __: string, step: string) => void made[step === 'write' ? 'bytes' : 'files']++;
    const main = async (cluster: Cluster) => {
      const seen = () => outputOf(cluster, 'reader', perl(`@all = </theirs/*>; print @all - 0, ' ', -s '/theirs/log'`));
      start(cluster, 'n1', perl(`chdir '/var/data'; open F, '>log'; for (1 .. 500) { syswrite F, 'x'; mkdir $_ }`));
      while (made.bytes < 30) await sleep(cluster.clock, 10);
      await cluster.faults.inject({ kind: 'pause', nodes: ['n1'] });
      expect(await seen()).toBe(`${made.files} ${made.bytes}`);
      await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
      expect(await seen()).toBe(`${made.files} ${made.bytes}`);
      expect(made.bytes).toBeLessThan(500);
    };
    return among(owned, main, { onDiskStep });
  });

  it('is a mount, and its preallocated files are copied without their zeros', () => {
    const steps: string[] = [];
    const main = async (cluster: Cluster) => {
      await outputOf(cluster, 'n1', perl(`open F, '>/var/data/wal'; syswrite F, 'entry'; truncate F, 64 << 20`));
      const copy = `open A, '</var/data/wal'; open B, '>copy'; 1 while syscall(${CALL.copy}, fileno A, 0, fileno B, 0, 1 << 30, 0) > 0`;
      steps.length = 0;
      expect(await outputOf(cluster, 'n1', perl(`${copy}; open B, '<copy'; read B, $a, 6; print $a, -s B`))).toBe(
        `entry\0${2 ** 26}`,
      );
      expect(steps).toEqual(['create', 'write', 'truncate']);
      const leave = `rename '/var/data/wal', 'wal'; print "$!\\n"; rmdir '/var/data'; print $!`;
      expect(await outputOf(cluster, 'n1', perl(leave))).toBe('Invalid cross-device link\nDevice or resource busy');
    };
    return among({ n1: owned.n1 }, main, { onDiskStep: (_, __, step) => steps.push(step) });
  });

  it('says that stores into a mapping show late', async () => {
    const onNote = vi.fn();
    const map = `open F, '+>/var/data/index'; truncate F, 4096; syscall(${CALL.mmap}, 0, 4096, 3, 1, fileno F, 0)`;
    await among(owned, (cluster) => outputOf(cluster, 'n1', perl(map)), { onNote });
    expect(onNote).toHaveBeenCalledWith(expect.stringContaining('n1 may write to /var/data/index through a mapping'));
  });

  it('may be locked by a reader while the machine that held the lock is down', () =>
    among(owned, async (cluster) => {
      await outputOf(cluster, 'n1', lock('/var/data/db'));
      await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
      expect(await start(cluster, 'reader', lock('/theirs/db')).result()).toMatchObject({ code: 0 });
    }));

  it('is named if a program fails because it is read-only', async () => {
    const failing = (script: string) =>
      among({ n1: at('/v', true) }, (cluster) => outputOf(cluster, 'n1', script)).catch((error: unknown) => error);
    expect(await failing(': > /v/new')).toMatchObject({
      message: expect.stringContaining('bash on n1 wants to change a file in the volume v at /v, which it has mounted'),
    });
    expect(await failing('cd /v; : > new')).toMatchObject({
      wayOut: expect.stringContaining('If the file is in a read-only volume (v at /v)'),
    });
  });

  it('is refused in a node that runs in a sandbox, unless that is its owner', async () => {
    const node = { ...REGISTERS.node, perNode: { n1: at('/v'), n2: at('/v', true) } };
    await expect(withCluster({ node }, async () => {})).rejects.toThrow('n2 cannot see the volume v');
  });
});
