import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, it } from 'vitest';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { eventually, lineCluster, ownTemporaryFolder } from '../support/line-cluster.js';

const temporary = ownTemporaryFolder();
const PAUSE = { kind: 'pause', nodes: ['n1'] } as const;
const KILOBYTE = 'x'.repeat(1000);

describe.concurrent("a node's streams", () => {
  it('carry a line of megabytes and a burst of lines, whole and in order', async (context) => {
    const { wires, heard, finish } = await lineCluster(context, 'exec cat');
    const lines = ['é→'.repeat(600_000), ...Array.from({ length: 5000 }, (_, index) => String(index))];
    for (const line of lines) wires.write('n1', line);
    context.expect((await heard(lines.length)).join() === lines.join()).toBe(true);
    context.expect(await finish()).toBeUndefined();
  });

  it('lose nothing of a burst with which the node exits', async (context) => {
    const { wires, crashes, linesOf } = await lineCluster(context, 'read go; seq 20000');
    wires.write('n1', 'go');
    await eventually(() => crashes.length > 0);
    context.expect(linesOf('n1').join()).toBe(Array.from({ length: 20_000 }, (_, index) => index + 1).join());
  });

  it('lose nothing of that burst if the harness takes seconds to read it', { concurrent: false }, async (context) => {
    let read = 0;
    const { wires, crashes } = await lineCluster(context, 'read go; seq 10000', {
      exchange: () => ({
        read() {
          if (++read % 250 === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 70);
        },
      }),
    });
    wires.write('n1', 'go');
    await eventually(() => crashes.length > 0);
    context.expect(read).toBe(10_000);
  });

  it('drop a line that is too long, and the verdict names the node', async (context) => {
    const script = `head -c 300000 /dev/zero | tr '\\0' x; echo; echo next; exec cat`;
    const { heard, finish } = await lineCluster(context, script, { limits: { line: 100_000 } });
    context.expect(await heard(1)).toEqual(['next']);
    context.expect(await finish()).toMatchObject({
      verdict: 'unknown',
      summary: context.expect.stringMatching(/^n1 wrote a line of more than 100 kB.*"xxx/),
    });
  });

  it('make a node wait while too much is under way', async (context) => {
    let read = 0;
    const { finish } = await lineCluster(context, `exec yes ${KILOBYTE}`, {
      nodes: nodeIds(2),
      limits: { underWay: 500_000 },
      exchange: ({ carry }) => ({
        read(from, line) {
          read++;
          const link = { from, to: from === 'n1' ? 'n2' : 'n1' };
          carry(link, { content: {}, size: line.length, latencyUs: 600_000_000, arrive() {} });
        },
      }),
    });
    await eventually(() => read > 400);
    await wait(200);
    context.expect(read).toBeLessThan(600);
    context.expect(await finish()).toMatchObject({ verdict: 'unknown', facts: { 'under-way': 1 } });
  });

  it('show a node that does not read, however little it was sent', async (context) => {
    const { wires, finish } = await lineCluster(context, 'exec sleep 600', { limits: { unreadUs: 100_000 } });
    wires.write('n1', 'one line');
    await wait(200);
    context.expect(await finish()).toMatchObject({
      verdict: 'unknown',
      summary: context.expect.stringMatching(/^n1 does not read its stdin/),
    });
  });

  it('only warn of a node that did not read before a fault killed it', async (context) => {
    const { cluster, wires, finish } = await lineCluster(context, 'exec sleep 600', { limits: { unreadUs: 100_000 } });
    wires.write('n1', 'one line');
    await wait(200);
    await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
    context.expect(await finish()).toMatchObject({ verdict: 'valid', caveat: 'warning', facts: { unread: 1 } });
  });

  it('do not blame a node that is idle, or paused when it is killed', async (context) => {
    const setup = { nodes: nodeIds(2), limits: { unreadUs: 100_000 } };
    const { cluster, wires, heard, finish } = await lineCluster(context, 'exec cat', setup);
    await cluster.faults.inject(PAUSE);
    for (const node of cluster.nodes) wires.write(node, 'one line');
    await heard(1, 'n2');
    await wait(200);
    context.expect(await finish()).toBeUndefined();
  });

  it('drop what does not fit: an unknown verdict if the node is slow, a warning if it was paused', async (context) => {
    const limits = { input: 120_000, unreadUs: Number.POSITIVE_INFINITY };
    const slow = await lineCluster(context, 'exec sleep 600', { limits });
    const paused = await lineCluster(context, 'exec cat', { limits });
    const pause = await paused.cluster.faults.inject(PAUSE);
    for (let line = 0; line < 300; line++) for (const { wires } of [slow, paused]) wires.write('n1', KILOBYTE);
    await pause.undo();
    await paused.heard(101);
    const dropped = context.expect.stringMatching(/^n1 .* dropped 199 lines/);
    context.expect(await slow.finish()).toMatchObject({ verdict: 'unknown', summary: dropped });
    context.expect(await paused.finish()).toMatchObject({ verdict: 'valid', caveat: 'warning', summary: dropped });
  });

  it('keep the end of a long log and the beginning of a long file, and warn', async (context) => {
    const folder = join(temporary, 'long');
    const limits = { logs: 100_000, saved: 10_010 };
    const { wires, heard, finish } = await lineCluster(context, 'seq 100000 >&2; echo done; exec cat', {
      folder,
      limits,
    });
    for (let line = 0; line < 15; line++) wires.save('lines.txt', KILOBYTE);
    await heard(1);
    context.expect(await finish()).toMatchObject({
      verdict: 'valid',
      caveat: 'warning',
      summary: context.expect.stringMatching(/^n1 wrote 589 kB to its stderr.* lines.txt lacks its last 5 lines/),
    });
    const log = readFileSync(join(folder, 'nodes/n1.log'), 'utf8');
    context.expect([log.length <= 100_000, log.endsWith('\n99999\n100000\n')]).toEqual([true, true]);
    context.expect(statSync(join(folder, 'lines.txt')).size).toBe(10_010);
  });

  it.for([20_000, 300_000])('are searched for panics before %i further lines push them out', async (lines, context) => {
    const reason = 'log.c:7:9: runtime error: division by zero';
    const script = `read go; echo '${reason}' >&2; seq ${lines} >&2; echo done; exec cat`;
    const { wires, heard, crashes, finish } = await lineCluster(context, script, { limits: { logs: 10_000 } });
    wires.write('n1', 'go');
    await heard(1);
    await finish();
    context.expect(crashes).toMatchObject([{ node: 'n1', reason }]);
  });

  it('end the run if the protocol throws', async (context) => {
    const exchange = () => ({ read: () => JSON.parse('{') });
    const { cluster, wires } = await lineCluster(context, 'exec cat', { exchange });
    wires.write('n1', 'line');
    await context.expect(cluster.run(() => new Promise(() => {}))).rejects.toThrow(SyntaxError);
  });
});
