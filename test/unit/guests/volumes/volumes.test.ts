import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { Cluster, ClusterOptions } from '../../../../src/backends/cluster.js';
import type { DebugObserver } from '../../../../src/backends/sim/cluster-internals.js';
import type { SimNode } from '../../../../src/backends/sim/node.js';
import type { OwnOfNode } from '../../../../src/core/contracts/system.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import { NATIVE_GUESTS } from '../../../support/linux-guests.js';
import { SECOND, start, withCluster } from '../../../support/machines.js';
import { lacksSupervisor } from '../../../support/native.js';
import { sized } from '../../../support/nightly.js';
import { REGISTERS } from '../../../support/short-adapters.js';
import { inTurn, restInTurn } from '../../../support/turns.js';

const bash = (script: string) => ['bash', '-c', script];
const perl = (script: string) => ['perl', '-e', script];
const at = (path: string, isReadOnly = false) => ({ volumes: [{ name: 'v', path, isReadOnly }] });
const machine = (startAndVolumes: object, script?: string) => ({
  program: 'bash',
  callUs: 1,
  command: script && bash(script),
  ...startAndVolumes,
});

/** Listens 100 ms after its start. */
const SERVER = perl(
  `select(undef, undef, undef, 0.1); socket(S, 2, 1, 0); bind(S, pack('Snx12', 2, 8080)); listen(S, 9); sleep`,
);

/** The numbers of system calls; `copy` is copy_file_range. */
const CALL = process.arch === 'x64' ? { read: 0, mmap: 9, copy: 326 } : { read: 63, mmap: 222, copy: 285 };

const STEPS = readFileSync(join(NATIVE_GUESTS, 'volume-steps.pl'), 'utf8');

interface Machines {
  readonly n1: OwnOfNode;
  readonly n2?: OwnOfNode;
  readonly [companion: string]: object | undefined;
}

function among<T>(
  { n1, n2, ...companions }: Machines,
  main: (cluster: Cluster) => Promise<T>,
  more?: Partial<ClusterOptions>,
): Promise<T> {
  const node = { program: 'perl', command: SERVER, clientPort: 8080, perNode: { n1, n2: n2 ?? {} } };
  return withCluster({ node, companions }, main, { nodes: n2 ? ['n1', 'n2'] : ['n1'], ...more });
}

async function outputOf(cluster: Cluster, id: string, script: string | string[]): Promise<string> {
  const { stdout, stderr } = await start(cluster, id, typeof script === 'string' ? bash(script) : script).result();
  return stdout + stderr;
}

async function strike(cluster: Cluster, kind: 'kill' | 'power', id: string): Promise<void> {
  await (await cluster.faults.inject({ kind, nodes: [id], damage: ['names', 'unsynced'] })).undo();
}

const isLacking = await lacksSupervisor();

describe.skipIf(isLacking)('machines in the simulator', () => {
  inTurn(it)('first start after jobs and health checks, and restart without waiting', async () => {
    const machines = {
      job: machine(at('/out'), 'sleep 40; echo x >> /out/runs'),
      n1: { ...at('/in', true), dependsOn: { job: 'completed' }, healthCheck: bash(': < /dev/tcp/127.0.0.1/8080') },
      client: machine({ dependsOn: { n1: 'healthy' } }, ': < /dev/tcp/n1/8080 && echo reached > answer'),
    } as const;
    const main = async (cluster: Cluster) => {
      expect(cluster.clock.nowUs()).toBeGreaterThan(40 * SECOND);
      await strike(cluster, 'power', 'job');
      await strike(cluster, 'power', 'n1');
      expect(cluster.clock.nowUs()).toBeLessThan(42 * SECOND);
      expect(await outputOf(cluster, 'client', 'echo $(<answer)')).toBe('reached\n');
      expect(await outputOf(cluster, 'n1', 'echo $(</in/runs); : > /in/runs; true')).toMatch(
        /^x\n.*Read-only file system\n$/,
      );
    };
    await among(machines, main, { startTimeoutMs: 40_050 });
  });

  it('do not start after a job that fails, whose log the error shows', async () => {
    const machines = { job: machine({}, 'echo no key; exit 3'), n1: { dependsOn: { job: 'completed' } } } as const;
    await expect(among(machines, async () => {})).rejects.toMatchObject({
      code: 'not-ready',
      message: expect.stringMatching(/the job job ended with exit code 3\nThe last lines of job's log:\n.*no key/),
    });
  });
});

describe.skipIf(isLacking)('a shared volume in the simulator', () => {
  const owned = { n1: at('/var/data'), reader: machine(at('/theirs')) };

  inTurn(it).each([
    ['a node', owned, ['n1'], '/var/data'],
    [
      'two companions',
      { n1: {}, one: machine(at('/theirs')), reader: machine(at('/theirs')) },
      ['one', 'reader'],
      '/theirs',
    ],
  ])('shows the random changes of %s, also after power failures', (_, machines, writers, path) =>
    among(machines, async (cluster) => {
      const steps = (id: string, folder: string, seed: number, count: number) =>
        outputOf(cluster, id, [...perl(STEPS), folder, `${seed}`, `${count}`]);
      const seen = new Set<string>();
      for (let seed = 1; seed <= sized(8, 200); seed++) {
        const [writer, first] = [writers[seed % writers.length] as string, writers[0] as string];
        let expected = await steps(writer, path, seed, 25);
        if (seed % 4 === 0) {
          await strike(cluster, 'power', first);
          expected = await steps(first, path, 0, 0);
        }
        expect(await steps(writer === 'reader' ? first : 'reader', '/theirs', 0, 0), `seed ${seed}`).toBe(expected);
        seen.add(expected);
      }
      expect(seen.size).toBeGreaterThan(5);
    }),
  );

  inTurn(it)('gives a twin a private copy, and amnesia takes the owner back', () => {
    const node = (path: string) => ({ ...at(path, path === '/theirs'), dependsOn: { job: 'completed' } }) as const;
    const machines = { job: machine(at('/out'), 'echo key > /out/conf'), n1: node('/var/data'), n2: node('/theirs') };
    return among(machines, async (cluster) => {
      const betray = (behaviour: 'twin' | 'amnesia') =>
        cluster.faults.inject({ kind: 'byzantine', nodes: ['n1', 'n2'], behaviour, against: [] });
      const [twins, amnesia] = [await betray('twin'), await betray('amnesia')];
      await outputOf(cluster, 'n1′', 'echo twin >> /var/data/conf');
      await outputOf(cluster, 'n1', 'echo original >> /var/data/conf');
      const seen = async () => [
        await outputOf(cluster, 'n1′', 'echo $(</var/data/conf)'),
        await outputOf(cluster, 'n2′', 'echo $(</theirs/conf)'),
        await outputOf(cluster, 'n2', 'echo $(</theirs/conf)'),
      ];
      expect(await seen()).toEqual(['key twin\n', 'key\n', 'key original\n']);
      const down = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
      await amnesia.undo();
      expect(await outputOf(cluster, 'n2', 'echo $(</theirs/conf)')).toBe('key\n');
      await down.undo();
      expect(await seen()).toEqual(['key twin\n', 'key\n', 'key\n']);
      await twins.undo();
    });
  });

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

  const giving = (conf: string) => ({
    ...machine(at('/v')),
    command: { command: bash(':'), files: { '/v/conf': conf } },
  });
  const lock = (path: string) => perl(`open F, -e '${path}' ? '<${path}' : '>${path}'; flock F, 2; sleep 1`);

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

  restInTurn(it).each<[string, Machines, Record<string, string | string[]>]>([
    [
      'reader changes /theirs/new in the volume v, but after n1 has started, only n1 may change',
      owned,
      { reader: 'echo > /theirs/new' },
    ],
    [
      'n2 changes /v/new in the volume v, which is on the disk of n1',
      { n1: at('/v'), n2: at('/v') },
      { n1: ': > /v/own', n2: ': > /v/new' },
    ],
    ['where /theirs/pipe is a socket or a named pipe', owned, { n1: 'mkfifo /var/data/pipe', reader: ':' }],
    [
      'reader locks /theirs/db in the volume v, as n1 has done',
      owned,
      { n1: lock('/var/data/db'), reader: lock('/theirs/db') },
    ],
    [
      'the `files` of two put conf into the volume v, but one has a different file at that path',
      { n1: {}, one: giving('1'), two: { ...giving('2'), dependsOn: { one: 'started' } } },
      {},
    ],
    ['n1 the volume v at /dev/shm', { n1: at('/dev/shm') }, {}],
    [
      'that path is in the shared volume v',
      { ...owned, n1: { volumes: [...at('/v').volumes, { name: 'w', path: '/v/w' }] } },
      {},
    ],
  ])('is refused: %s', async (message, machines, scripts) => {
    const main = async (cluster: Cluster) => {
      for (const [id, script] of Object.entries(scripts)) await outputOf(cluster, id, script);
    };
    await expect(among(machines, main)).rejects.toMatchObject({
      code: 'unsupported',
      message: expect.stringContaining(message),
    });
  });

  it('is refused in a node that runs in a sandbox, unless that is its owner', async () => {
    const node = { ...REGISTERS.node, perNode: { n1: at('/v'), n2: at('/v', true) } };
    await expect(withCluster({ node }, async () => {})).rejects.toThrow('n2 cannot see the volume v');
  });
});
