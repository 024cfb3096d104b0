import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeIds } from '../../../../src/core/kernel/ids.js';
import { readNodeLogs } from '../../../../src/results/report/run-view/node-logs.js';
import { addLog } from './sample-logs.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'assay-logs-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('merges the logs by time, without colours, and with the message of JSON first', async () => {
  addLog(folder, 'n1', ['\u001b[31mred\u001b[0m', '', '{"torn'], 10);
  addLog(folder, 'n2', ['{"a":1}', '{"ts":1,"term":3,"level":"warn","msg":"no leader"}'], 15);
  const { lines, omissions } = await readNodeLogs(folder, nodeIds(3), [0]);
  expect(lines.map(({ timeUs, node, number, text }) => `${timeUs} ${node}:${number} ${text}`)).toEqual([
    '0 n1:1 red',
    '0 n2:1 {"a":1}',
    '10 n1:2 ',
    '15 n2:2 warn: no leader term=3',
    '20 n1:3 {"torn',
  ]);
  expect(omissions).toEqual([]);
});

it('keeps of a long log the lines near the anomaly, and says so', async () => {
  addLog(folder, 'n1', Array(5000).fill('tick'), 1);
  const { lines, omissions } = await readNodeLogs(folder, nodeIds(20), [3000]);
  expect([lines[0]?.timeUs, lines.at(-1)?.timeUs]).toEqual([2500, 3499]);
  expect(lines.filter(({ isBeforeGap }) => isBeforeGap)).toEqual([lines.at(-1)]);
  expect(omissions[0]).toContain('4,000 of 5,000 lines of nodes/n1.log');
});

it('names a log that was stored without times', async () => {
  addLog(folder, 'n1', ['ready'], 1);
  rmSync(join(folder, 'nodes', 'n1.times'));
  expect(await readNodeLogs(folder, ['n1'], [0])).toEqual({
    lines: [],
    omissions: ['nodes/n1.log: the run did not store when these lines were written'],
  });
});
