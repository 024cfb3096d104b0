import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/results/store/run-record.js';
import type { Body } from '../../src/systems/maelstrom/message.js';
import { nightly } from '../support/nightly.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { PYTHON_RAFT } from '../support/python-raft.js';
import { quickAssay } from '../support/quick-assay.js';

const { bin } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'));
const RAFT_NODE = join(PACKAGE_ROOT, bin['assay-raft-node']);
const FAST = ['--election-timeout-ms', '50', '--heartbeat-ms', '20'];

let lastId = 0;

/** Starts a cluster of one node, makes one request once it leads, and kills it. Every line must be an answer. */
async function askOnce(program: string, args: readonly string[], folder: string, request: Body): Promise<Body> {
  const node = execa(program, args, { cwd: folder, env: { ASSAY_DATA_DIR: folder }, reject: false });
  const lines = node[Symbol.asyncIterator]();
  const ask = async (body: Body): Promise<Body> => {
    node.stdin.write(`${JSON.stringify({ src: 'c0', dest: 'n0', body: { ...body, msg_id: ++lastId } })}\r\n\n`);
    const answer = JSON.parse(String((await lines.next()).value));
    expect(answer).toMatchObject({ src: 'n0', dest: 'c0', body: { in_reply_to: lastId } });
    return answer.body;
  };
  try {
    await ask({ type: 'init', node_id: 'n0', node_ids: ['n0'] });
    await expect.poll(() => ask({ type: 'status' }), { timeout: 200_000 }).toMatchObject({ role: 'leader' });
    return await ask(request);
  } finally {
    node.kill('SIGKILL');
    await lines.return?.();
  }
}

describe('a Raft as a process that speaks in lines', () => {
  it.each([
    ['assay-raft-node', RAFT_NODE, FAST],
    ['raft.py --durable', PYTHON_RAFT, ['--durable', '--election-ms', '50']],
  ])('%s keeps a write across a kill', async (_name, program, args) => {
    const folder = temporaryFolder();
    expect(await askOnce(program, args, folder, { type: 'write', key: 1, value: 2 })).toMatchObject({
      type: 'write_ok',
    });
    expect(await askOnce(program, args, folder, { type: 'read', key: 1 })).toMatchObject({ value: 2 });
  });
});

describe('assay run maelstrom --bin assay-raft-node', () => {
  /**
   * Runs the Raft node with tracing, and returns the result of `raft-partial`. A run waits until the cluster serves, so
   * every trace has a follower's acknowledgement of an entry.
   */
  async function checkOfTrace(args: string, flags: string) {
    const node = ['--bin', RAFT_NODE, `--args=--trace ${args}`];
    const words = `--workload lin-kv --json ${flags}`.split(' ');
    const { stdout } = await quickAssay(temporaryFolder(), ['run', 'maelstrom', ...node, ...words]);
    const { verdict, checks }: RunRecord = JSON.parse(stdout);
    return { ofRun: verdict, ...checks.find(({ checker }) => checker === 'raft-partial') };
  }

  it('finds a mutant in the steps that the node writes', async () => {
    const check = await checkOfTrace(
      '--mutant persist-ack-before-fsync',
      '--nodes 2 --nemesis none --time-limit 1s --recovery 200s',
    );
    expect(check).toMatchObject({ ofRun: 'invalid', summary: expect.stringContaining('PersistentBeforeAnswer') });
  });

  nightly(it)('finds nothing without a mutant, under all faults', async () => {
    const check = await checkOfTrace('', '--nodes 3 --durable --nemesis partition,kill,pause,packet --time-limit 20s');
    expect(check.verdict).toBe('valid');
    expect(check.ofRun).not.toBe('invalid');
  });
});
