import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { packTraffic, unpackTraffic } from '../../../../../src/results/report/messages/packed-traffic.js';
import { anomalySection } from '../../../../../src/results/report/page/anomaly-section.js';
import { WIDE_FIGURE } from '../../../../../src/results/report/page/figure-layout.js';
import { messagesFigure } from '../../../../../src/results/report/page/messages-figure.js';
import { buildRunView } from '../../../../../src/results/report/run-view/build-run-view.js';
import type { FaultWindow, RunView } from '../../../../../src/results/report/run-view/run-view.js';
import { addMessages } from '../sample-messages.js';
import { writeSampleRun } from '../sample-run.js';

let folder: string;
let view: RunView;

// A stale read at 3.3 s, and a broken rule at 5 s.
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'assay-diagrams-'));
  const { record } = writeSampleRun(folder, { verdict: 'invalid', seconds: 6, rate: 20 });
  const anomalies = [{ kind: 'VoteOnce', title: 'n2 voted twice', story: [], operations: [], fromUs: 5_000_000 }];
  const check = { checker: 'raft-safety', verdict: 'invalid', summary: '', anomalies, facts: { VoteOnce: 2850 } };
  writeFileSync(join(folder, 'run.json'), JSON.stringify({ ...record, checks: [...record.checks, check] }));
  addMessages(folder, 6);
  view = await buildRunView(folder);
});
afterAll(() => rmSync(folder, { recursive: true }));

it('the page stores 3,000 messages around the cause and 100 around another anomaly', () => {
  expect(view.traffic.messages).toHaveLength(3100);
  expect(unpackTraffic(JSON.parse(JSON.stringify(packTraffic(view.traffic))))).toEqual(view.traffic);
});

it('each kind of anomaly has a diagram with the clients and cuts of its own time', () => {
  const cut: FaultWindow = {
    id: 1,
    nemesis: 'partition',
    kind: 'cut',
    description: 'n1 | n5',
    nodes: ['n1', 'n5'],
    fromUs: 4_900_000,
    toUs: 6_000_000,
    healed: true,
    inject: { confirmed: true, detail: '' },
    acknowledged: 0,
  };
  const page = anomalySection({ ...view, faults: [cut] })?.text ?? '';
  const [first, second] = page.match(/aria-label="40 messages.*?<\/svg>/gs) ?? [];
  expect(first).toContain('process 10004 read k9 → 41');
  expect(first).not.toContain('cut n1 | n5');
  expect(second).toContain('cut n1 | n5');
  expect(second).toContain('4.999000 s: n1 to n5, did not arrive');
});

it('operations of the same client have their labels on separate rows', () => {
  const call = { client: 'process 3', node: 'n1', invokeUs: 0, endUs: 1, isAnswered: true, proves: true };
  const calls = ['write k2 14', 'read k2 → 10'].map((text) => ({ ...call, text }));
  const exchange = { momentUs: 1, messages: [], steps: [] };
  const drawing = messagesFigure([{ size: WIDE_FIGURE, exchange, calls }], view, new Map()).text;
  const rows = [...drawing.matchAll(/ y="(\d+)"[^>]*>(?:read|write) /g)].map(([, y]) => y);
  expect(new Set(rows).size).toBe(2);
});

it('an anomaly is counted as often as it happened, not as it was described', () => {
  expect(anomalySection(view)?.text).toContain('VoteOnce, 2,850 times');
});
