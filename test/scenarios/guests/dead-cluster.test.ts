import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { run } from '../../../src/library.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { optionsToRepeat } from '../../../src/run/record/relocated.js';
import { temporaryFolder } from '../../support/program.js';

const PANIC = "thread 'raft' panicked at src/raft.rs:7:9:\nthe log has a gap";

/** A run of one node that writes `lastWords` at its fifth request, and is then silent for `silentMs`. */
function runFallingSilent(lastWords: string, silentMs: number) {
  const bin = join(temporaryFolder(), 'node.cjs');
  const source = `#!/usr/bin/env node
const data = new Map();
let requests = 0, untilMs = 0;
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const answer = (fields) => console.log(JSON.stringify({ src: dest, dest: src, body: { ...fields, in_reply_to: body.msg_id } }));
  if (body.type === 'init') return answer({ type: 'init_ok' });
  if (++requests === 5) {
    console.error(${JSON.stringify(lastWords)});
    untilMs = Date.now() + ${silentMs};
  }
  if (Date.now() < untilMs) return;
  if (body.type !== 'write' && !data.has(body.key)) return answer({ type: 'error', code: 20 });
  if (body.type === 'cas' && data.get(body.key) !== body.from) return answer({ type: 'error', code: 22 });
  if (body.type !== 'read') data.set(body.key, body.type === 'cas' ? body.to : body.value);
  answer({ type: body.type + '_ok', ...(body.type === 'read' && { value: data.get(body.key) }) });
});`;
  writeFileSync(bin, source, { mode: 0o755 });
  const load = { nemeses: [], timeLimitMs: 2000, recoveryMs: 60_000, operationTimeoutMs: 1000, rate: 5, seed: 1 };
  return run({ system: 'maelstrom', systemOptions: { bin }, backend: 'sim', nodes: 1, ...load });
}

it('a run ends soon if nobody is served after a panic, names the panic, and replays', async () => {
  const record = await runFallingSilent(PANIC, 1e9);
  expect([record.verdict, firstFailureOf(record)?.checker]).toEqual(['invalid', 'crashes']);
  expect(record.cutOff?.reason).toBe('standstill');
  expect(record.durationUs).toBeLessThan(30e6);
  expect((await run(optionsToRepeat(record))).streamHash).toBe(record.streamHash);
});

it('a cluster that has not crashed gets its whole time to recover', async () => {
  const record = await runFallingSilent('busy', 40_000);
  expect(record.cutOff).toBeUndefined();
  expect(record.checks.find(({ checker }) => checker === 'availability')?.verdict).toBe('valid');
});
