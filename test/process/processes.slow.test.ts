import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { describe, it } from 'vitest';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { eventually, lineCluster, ownTemporaryFolder, stateOf } from '../support/line-cluster.js';
import { FAMILY, FAMILY_SIZE, KILL, PAUSE } from './processes.setup.js';

ownTemporaryFolder();

describe.concurrent('a node that is a process', () => {
  it.for([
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

  it('restarts only when neither a kill nor a pause holds it', async (context) => {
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
});

describe.runIf(process.platform === 'linux').concurrent('all descendants of a node', () => {
  it.for(['process', 'thread'])('end, paused or not, if the %s of the harness is killed', async (place, context) => {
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
  });
});
