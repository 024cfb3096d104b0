import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { raftStepsChecker } from '../../../../src/conformance/raft/raft-steps.js';
import { checkTraceSteps } from '../../../../src/run/recordings/check-trace-steps.js';
import { TraceFiles } from '../../../../src/run/recordings/trace-files.js';
import { installed, LEGAL, snapshot } from '../../conformance/raft/judge-steps.js';
import { NODES, receive, send } from '../../conformance/raft/trace.js';

it.each([
  ['14 characters', 604, 'valid'],
  ['604 characters', 604, 'valid'],
  ['14 characters', 60, 'invalid'],
  ['604 characters', 605, 'invalid'],
])('a stored snapshot of "%s" whose answer ends at %i is %s', async (data, end, verdict) => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-sizes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'trace.ndjson');
  const steps = [...LEGAL, receive('n2', 'n1', snapshot(1, 1, 1, { data })), send('n2', 'n1', installed(1, 1, end))];
  const events = steps.map(([node, step], timeUs) => ({ kind: 'trace', timeUs, node, ...step }));
  writeFileSync(file, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  const checker = raftStepsChecker({ nodes: NODES, preVote: false, stickToLeader: true });
  const checked = await checkTraceSteps(new TraceFiles([file]), NODES, [checker], { budgetMs: 10_000 });
  expect(checked.verdict).toBe(verdict);
});
