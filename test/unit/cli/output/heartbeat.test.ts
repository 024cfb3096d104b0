import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Heartbeat } from '../../../../src/cli/output/heartbeat.js';

it('the latest line is repeated while the main thread is busy', () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-heartbeat-'));
  const path = join(folder, 'stderr');
  const file = openSync(path, 'w');
  const heartbeat = new Heartbeat({ file, end: '\n' }, 'starting', 3_600_000);
  onTestFinished(() => {
    heartbeat.stop();
    closeSync(file);
    rmSync(folder, { recursive: true });
  });
  heartbeat.beat('checking · linearizability', 10);
  const lines = () => readFileSync(path, 'utf8').split('\n').slice(0, -1);
  const idle = new Int32Array(new SharedArrayBuffer(4));
  for (let waits = 0; lines().length < 2 && waits < 6000; waits++) Atomics.wait(idle, 0, 0, 10);
  expect(lines().slice(0, 2).join('\n')).toMatch(/^(checking · linearizability \(for \d+ s\)\n?){2}$/);
});
