import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, it } from 'vitest';
import { tableOfPs } from '../../src/backends/process/tree/process-table.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { compiled, eventually, lineCluster, ownTemporaryFolder, stateOf } from '../support/line-cluster.js';
import { lacksCompiler } from '../support/requirements.js';
import { inTurn } from '../support/turns.js';

const hasCompiler = !(await lacksCompiler());
const temporary = ownTemporaryFolder();
const KILL = { kind: 'kill', nodes: ['n1'] } as const;
const PAUSE = { kind: 'pause', nodes: ['n1'] } as const;

/**
 * A node with every kind of descendant. Each process prints its id once it is in its final session and process group.
 */
const FAMILY = `
  child='echo $$; exec sleep 600'
  sh -c "$child" &
  setsid env -i /bin/sh -c "$child" 2>/dev/null &
  (setsid sh -c "$child" 2>/dev/null &)
  (setsid env -i /bin/sh -c "$child" &)
  echo $$; exec cat`;
const FAMILY_SIZE = 5;

describe.concurrent('a node that is a process', () => {
  it('has a folder for temporary files that goes with the cluster', async (context) => {
    const { heard, finish } = await lineCluster(context, 'cd "$TMPDIR" && pwd -P; exec cat');
    const [folder = ''] = await heard(1);
    context.expect(existsSync(folder)).toBe(true);
    await finish();
    context.expect(existsSync(folder)).toBe(false);
  });

  it('has a folder of its own, which survives a kill and goes with the cluster', async (context) => {
    const script = 'echo x >>starts; echo "$(pwd -P) $ASSAY_DATA_DIR $(cat starts | tr -d "\\n")"; exec cat';
    const { cluster, heard, finish, crashes } = await lineCluster(context, script, { nodes: nodeIds(2) });
    const [folder = ''] = (await heard(1))[0]?.split(' ') ?? [];
    const killed = await cluster.faults.inject(KILL);
    context.expect(await cluster.status('n1')).toEqual({ up: false });
    await killed.undo();
    context.expect(await heard(2)).toEqual([`${folder} ${folder} x`, `${folder} ${folder} xx`]);
    context.expect((await heard(1, 'n2'))[0]).not.toContain(folder);
    context.expect([await finish(), crashes, existsSync(dirname(dirname(folder)))]).toEqual([undefined, [], false]);
  });

  inTurn(it).for([
    [false, ['message', 'request']],
    [true, ['request', 'message']],
  ] as const)('gets its input after a pause; requests first: %s', async ([requestsFirst, order], context) => {
    const { cluster, wires, heard, linesOf } = await lineCluster(context, 'exec cat', { nodes: nodeIds(2) });
    const paused = await cluster.faults.inject({ ...PAUSE, requestsFirst });
    await new Promise((resolve) => {
      const arrive = () => resolve(wires.write('n1', 'message'));
      wires.carry({ from: 'n2', to: 'n1' }, { content: {}, size: 1, latencyUs: 0, arrive });
    });
    wires.write('n1', 'request');
    context.expect([await cluster.status('n1'), linesOf('n1')]).toEqual([{ up: false }, []]);
    await paused.undo();
    context.expect(await heard(2)).toEqual(order);
  });

  inTurn(it)('restarts only when neither a kill nor a pause holds it', async (context) => {
    const { cluster, wires } = await lineCluster(context, 'exec cat');
    const faults = [];
    for (const fault of [KILL, KILL, PAUSE]) faults.push(await cluster.faults.inject(fault));
    const hasProcess = [];
    for (const fault of faults) hasProcess.push([(await fault.undo()).confirmed, wires.write('n1', 'line')]);
    context.expect(hasProcess).toEqual([
      [true, false],
      [true, false],
      [true, true],
    ]);
  });

  it('crashes if it exits by itself: its last line counts, and its log is saved', async (context) => {
    const folder = join(temporary, 'run');
    const script = `read go </dev/stdin; echo first >/dev/stderr; printf 'last words' >&2; printf 'no break'; exit 3`;
    const { wires, crashes, linesOf, finish } = await lineCluster(context, script, { folder });
    wires.write('n1', 'go');
    await eventually(() => crashes.length > 0);
    await finish();
    context.expect(crashes).toMatchObject([{ node: 'n1', cause: 'exit', exitCode: 3, log: ['first', 'last words'] }]);
    context.expect(linesOf('n1')).toEqual(['no break']);
    context.expect(readFileSync(join(folder, 'nodes/n1.log'), 'utf8')).toBe('first\nlast words\n');
  });

  it('loses a line that a kill cuts off', async (context) => {
    const { heard, finish, linesOf } = await lineCluster(context, `printf 'whole\\nhal'; exec cat`);
    await heard(1);
    await finish();
    context.expect(linesOf('n1')).toEqual(['whole']);
  });

  it('ends the start at once if it dies, with its log', async (context) => {
    const exchange = () => ({ started: () => new Promise<never>(() => {}) });
    await context.expect(lineCluster(context, 'echo no config >&2; exit 2', { exchange })).rejects.toMatchObject({
      code: 'not-ready',
      message: "The cluster did not come up: n1 ended with exit code 2\nThe last lines of n1's log:\nno config",
    });
  });

  it.for([
    ['silent.py', '', 'print(…, flush=True)'],
    ['silent', '', 'flush it after each line'],
    ...(process.platform === 'linux' ? [['reopening', 'echo {} >/dev/stdout', 'without opening /dev/stdout']] : []),
    ['unbroken', 'printf {}', 'wrote "{}" and no line break'],
  ] as const)('%s is told why it may not have become ready', async ([name, script, cause], context) => {
    const [file, mark] = [join(temporary, name), join(temporary, `${name}.ran`)];
    writeFileSync(file, `${script}\ntouch ${mark}; exec cat\n`);
    const started = async () => {
      await eventually(() => existsSync(mark));
      return { confirmed: false, detail: 'did not answer' };
    };
    const start = lineCluster(context, { file: 'sh', args: [file] }, { exchange: () => ({ started }) });
    await context.expect(start).rejects.toMatchObject({
      message: context.expect.stringContaining('n1 did not answer'),
      wayOut: context.expect.stringContaining(cause),
    });
  });

  it('is found by `ps`, on which other systems than Linux rely', async (context) => {
    const { cluster, heard } = await lineCluster(context, 'echo $$; exec cat');
    const pid = Number(await heard(1));
    await cluster.faults.inject(PAUSE);
    context.expect(tableOfPs()).toContainEqual({ pid, parent: process.pid, group: pid, state: 'stopped' });
  });
});

describe.runIf(process.platform === 'linux').concurrent('all descendants of a node', () => {
  it('pause, resume and die with it, and those of another cluster do not', async (context) => {
    const [own, other] = await Promise.all([lineCluster(context, FAMILY), lineCluster(context, FAMILY)]);
    const [pids, otherPids] = await Promise.all([own.heard(FAMILY_SIZE), other.heard(FAMILY_SIZE)]);
    const states = (of: readonly string[]) => [...new Set(of.map(stateOf))];
    const paused = await own.cluster.faults.inject(PAUSE);
    context.expect([states(pids), states(otherPids)]).toEqual([['stopped'], ['running']]);
    await paused.undo();
    context.expect(states(pids)).toEqual(['running']);
    await own.cluster.faults.inject(KILL);
    context.expect([states(pids), states(otherPids)]).toEqual([['gone'], ['running']]);
    await other.cluster.faults.inject(PAUSE);
    await other.finish();
    context.expect(states(otherPids)).toEqual(['gone']);
  });

  it.runIf(hasCompiler)('count as paused while one waits in `vfork` for another', async (context) => {
    const source = '#include <unistd.h>\nint main(void) { if (vfork() == 0) { write(1, "up\\n", 3); pause(); } }';
    const { cluster, heard } = await lineCluster(context, {
      file: await compiled(join(temporary, 'vfork'), source),
      args: [],
    });
    await heard(1);
    const paused = await cluster.faults.inject(PAUSE);
    context.expect(paused.probe).toEqual({ confirmed: true, detail: 'n1: 2 of 2 processes stopped' });
    context.expect(await paused.undo()).toEqual({ confirmed: true, detail: 'n1: 2 of 2 processes resumed' });
  });

  inTurn(it).for(['process', 'thread'])(
    'end, paused or not, if the %s of the harness is killed',
    async (place, context) => {
      const script = `${FAMILY.replace('exec cat', 'pwd; exec sleep 600')}`;
      const args = ['--import', 'tsx', 'test/process/harness.mjs', place, script, String(FAMILY_SIZE + 1)];
      const harness = execa(process.execPath, args, { reject: false });
      context.onTestFinished(() => void harness.kill('SIGKILL'));
      const report = await new Promise<Buffer>((resolve, reject) => {
        harness.stdout.once('data', resolve);
        void harness.then(({ stderr }) => reject(new Error(`The harness has ended: ${stderr}`)));
      });
      const lines = JSON.parse(report.toString()) as string[];
      const [pids, folders] = [lines.filter(Number), lines.filter((line) => line.startsWith('/'))];
      context.expect(new Set(pids.map(stateOf))).toEqual(new Set(['stopped', 'running']));
      context.expect(folders.filter(existsSync)).toHaveLength(2);
      if (place === 'process') harness.kill('SIGKILL');
      else harness.stdin.write('end the thread\n');
      await eventually(() => pids.every((pid) => stateOf(pid) === 'gone') && !folders.some(existsSync));
    },
  );
});
