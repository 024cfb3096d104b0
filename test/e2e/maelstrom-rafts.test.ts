import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { Body } from '../../src/systems/maelstrom/message.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { PYTHON_RAFT } from '../support/python-raft.js';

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
