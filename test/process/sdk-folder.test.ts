import { appendFileSync, existsSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { SdkFolder } from '../../src/backends/process/sdk-folder.js';
import { SdkReports } from '../../src/run/checks/sdk-reports.js';
import { temporaryFolder } from '../support/program.js';

const line = (message: string) =>
  `${JSON.stringify({ antithesis_assert: { display_type: 'Unreachable', message } })}\n`;

it("a node's processes do not overwrite each other's assertions, although each truncates the file", async () => {
  const seen: unknown[] = [];
  const folder = new SdkFolder(join(temporaryFolder(), 'sdk'), 'n1', { nowUs: () => 0 }, (_timeUs, _node, message) =>
    seen.push(message.kind === 'assertion' ? message.evaluation.message : message),
  );
  const { ANTITHESIS_SDK_LOCAL_OUTPUT: path = '', ANTITHESIS_OUTPUT_DIR: appended = '' } = folder.env;
  const first = openSync(path, 'w');
  await vi.waitUntil(() => !existsSync(path), { timeout: 30_000, interval: 2 });
  const second = openSync(path, 'w');
  writeSync(first, line('first'));
  writeSync(second, line('second'));
  appendFileSync(join(appended, 'sdk.jsonl'), line('shell'));
  writeFileSync(join(appended, 'own.json'), `no assertion\n${line('own')}`);
  folder.close();
  expect(seen.sort()).toEqual(['first', 'own', 'second', 'shell']);
});

it('an SDK whose lines have stayed in its buffer gives a warning', () => {
  const reports = new SdkReports(() => {});
  const folder = new SdkFolder(join(temporaryFolder(), 'sdk'), 'n1', { nowUs: () => 0 }, reports.receive);
  writeFileSync(folder.env.ANTITHESIS_SDK_LOCAL_OUTPUT ?? '', '');
  folder.close();
  expect(reports.checks()).toMatchObject([{ caveat: 'warning', summary: expect.stringContaining('n1 wrote nothing') }]);
});
