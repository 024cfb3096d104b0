import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'vitest';
import { tableOfPs } from '../../src/backends/process/tree/process-table.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { compiled, eventually, lineCluster, ownTemporaryFolder, stateOf } from '../support/line-cluster.js';
import { lacksCompiler } from '../support/requirements.js';
import { FAMILY, FAMILY_SIZE, KILL, PAUSE } from './processes.setup.js';

const hasCompiler = !(await lacksCompiler());
const temporary = ownTemporaryFolder();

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
});
