import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { mergeShards } from '../../../../src/campaign/strategies/merge-shards.js';
import { lastScreen } from '../../../../src/cli/output/last-screen.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { propertiesOfCampaign } from '../../../../src/results/properties/table.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { propertyLines } from '../../../../src/results/report/properties-text.js';
import { renderSummary } from '../../../../src/results/report/summary-markdown.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import { huntChecks, linesOf } from '../../../support/hunt-checks.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { readAsFormat1 } from './sample-campaign.js';

const ORDER = { name: 'Ordered reads', statement: 'A <read> never goes | back.', link: 'https://example.org/order' };

/** The result of a user's checker that has examined this many reads. */
function mine(reads: number, more: Partial<CheckResult> = {}): CheckResult {
  const properties = [{ ...ORDER, evidence: { count: reads, unit: 'read' } }];
  return { checker: 'mine', verdict: 'valid', summary: 'Fine.', anomalies: [], facts: {}, properties, ...more };
}

const WENT_BACK = { kind: 'went-back', title: 'a read went back', story: ['It went back.'], operations: [] };
const broken = () => mine(1, { verdict: 'invalid', summary: 'A read went back.', anomalies: [WENT_BACK] });
const skipped = () =>
  mine(0, { caveat: 'not-judged', summary: 'Only 3 clients read at all.', lacks: 'no client read twice' });

const rowOf = (record: CampaignRecord, name = ORDER.name) =>
  propertiesOfCampaign(record).find((row) => row.name === name);

describe("a user's property in a campaign", () => {
  it.each<[what: string, runs: CheckResult[], status: string, summary: string]>([
    ['adds up its evidence', [mine(5), mine(7)], 'holds', '12 reads'],
    [
      'counts no evidence of a run that warned',
      [mine(5), mine(7), mine(9, { caveat: 'warning' })],
      'holds',
      '12 reads',
    ],
    ['gets no tick from half of the runs', [mine(5), skipped()], 'partly', 'judged in 1 of 2 runs'],
    ['gets no tick without evidence', [mine(0)], 'unchecked', 'not checked: its check had nothing to examine'],
    ['says why it was skipped', [skipped()], 'unchecked', 'not checked: no client read twice'],
    ['is broken by one run', [mine(5), mine(5), broken()], 'broken', 'broken in 1 run: went-back'],
    [
      'is undecided by one run',
      [mine(5), mine(5), mine(5, { verdict: 'unknown', isSafety: true, summary: 'The search ran out of time.' })],
      'undecided',
      'undecided in 1 run: the search ran out of time',
    ],
  ])('%s', async (_, runs, status, summary) => {
    const { record } = await huntChecks(runs.map((check) => [check]));
    expect(rowOf(record)).toMatchObject({ ...ORDER, status, summary });
  });

  it('stays broken if its failure is known', async () => {
    const known = { file: 'known.json', failures: [{ rule: 'went-back', checker: 'mine', reason: 'later' }] };
    const { record } = await huntChecks([[broken()], [mine(5)]], { known });
    expect(rowOf(record)).toMatchObject({ status: 'broken', summary: 'broken in 1 run, as known: went-back' });
  });

  it('is added up over shards', async () => {
    const shard = (index: number) => huntChecks([[mine(index)], [mine(index)]], { shard: { index, of: 2 } });
    const folders = [(await shard(1)).folder, (await shard(2)).folder];
    const { record } = await mergeShards(folders, (await smallEnvironment()).store);
    expect(rowOf(record)).toMatchObject({ status: 'holds', summary: '6 reads', runs: { held: 4 } });
  });

  it("has its checker's name if the checker names no property, even a built-in name", async () => {
    const { properties: _, ...plain } = mine(0, { checker: 'monotonic' });
    const { record } = await huntChecks([[plain]]);
    expect(rowOf(record, 'monotonic')).toMatchObject({ status: 'holds', summary: '1 run' });
  });

  it('opens the terminal, the page and summary.md', async () => {
    const { record, folder, lines } = await huntChecks([[mine(5)]]);
    expect(lines.slice(0, 4).join('\n')).toMatch(
      /^valid: .*\n\n {2}✓ Linearizability .*\n {2}✓ Ordered reads +5 reads$/,
    );
    const page = renderCampaignHtml(record);
    expect(/<section id="(\w+)"/.exec(page)?.[1]).toBe('properties');
    const [, target] = /<a href="#([^"]+)">Ordered reads<\/a>/.exec(page) ?? [];
    expect(page).toContain(
      `<dt id="${target}">Ordered reads</dt><dd>A &lt;read&gt; never goes | back. <a href="${ORDER.link}"`,
    );
    expect(readFileSync(join(folder, 'summary.md'), 'utf8')).toContain(
      '| ✓ | Ordered reads | 5 reads | A \\<read\\> never goes \\| back.',
    );
  });
});

describe('a campaign of an older version', () => {
  it('claims nothing if it is valid', async () => {
    const { record, folder } = await huntChecks([[mine(5)]]);
    const older = readAsFormat1({ ...record, properties: undefined });
    expect([renderSummary(older), ...linesOf({ record: older, folder })].join()).not.toContain('✓');
  });

  it('shows what its failures broke', async () => {
    const stale = { ...broken(), checker: 'raft-safety', anomalies: [{ ...WENT_BACK, kind: 'LogMatching' }] };
    const { record } = await huntChecks([[stale]]);
    const rows = propertiesOfCampaign(readAsFormat1({ ...record, properties: undefined }));
    expect(rows.map(({ name, status }) => [name, status])).toEqual([['Log Matching', 'broken']]);
  });
});

describe('the last screen of a valid campaign', () => {
  const named = (index: number, more: Partial<CheckResult> = {}) =>
    mine(5, {
      checker: `check-${index}`,
      properties: [{ ...ORDER, name: `Property ${index}`, evidence: { count: 5, unit: 'read' } }],
      ...more,
    });
  const warning = { caveat: 'warning', summary: `A node was slow. ${'It was very slow. '.repeat(30)}` } as const;

  it.each([0, 2, 30])('fits 24 lines of 80 columns with 30 properties and %i warnings', async (warnings) => {
    const checks = Array.from({ length: 30 }, (_, index) => named(index, index < warnings ? warning : {}));
    const { lines, verboseLines } = await huntChecks([checks]);
    // Paths and commands stay on one line, which the terminal breaks.
    const screen = lines.join('\n').split('\n');
    expect(screen.reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / 80)), 0)).toBeLessThanOrEqual(24);
    expect(screen.filter((line) => line.length > 80 && !/^Report: |^ {2}npx /.test(line))).toEqual([]);
    const shown = screen.filter((line) => line.startsWith('warning: check-')).length;
    const counted = Number(/^… and (\d+) more, which/m.exec(screen.join('\n'))?.[1] ?? 0);
    expect(shown + counted).toBe(warnings);
    expect(shown).toBeGreaterThanOrEqual(Math.min(2, warnings));
    expect(verboseLines.filter((line) => /^ {2}[✓◐] Property \d+/.test(line))).toHaveLength(30);
    expect(verboseLines.filter((line) => line.startsWith('warning: check-'))).toHaveLength(warnings);
  });

  it('shows a warning behind urgent notes, and a broken row behind much news', async () => {
    const { record } = await huntChecks([
      [broken(), named(0, warning), ...[1, 2, 3, 4, 5].map((index) => named(index))],
    ]);
    const parts = {
      opening: ['valid'],
      urgent: ['One.', 'Two.', 'Three.'],
      notes: ['A.', 'B.'],
      untested: [],
      closing: [],
    };
    for (let lines = 0; lines < 20; lines++) {
      const screen = lastScreen(record, { ...parts, news: Array(lines).fill('news') });
      expect(screen).toContainEqual(expect.stringContaining('warning: check-0'));
      expect(screen).toContainEqual(expect.stringMatching(/✗ Ordered reads +broken/));
      if (lines < 8) expect(screen.length).toBeLessThanOrEqual(24);
    }
  });

  it('cuts no sentence: a warning or a row is whole, or points to the report', async () => {
    const reason = `The queue returned 17 of 18 ${'acknowledged '.repeat(12)}values, because one was still in flight.`;
    const screenWith = async (warnings: number) => {
      const checks = Array.from({ length: warnings }, (_, index) => named(index, { ...warning, summary: reason }));
      return (await huntChecks([checks])).lines.join(' ').replace(/\s+/g, ' ');
    };
    expect(await screenWith(1)).toContain(reason);
    const crowded = await screenWith(5);
    expect(crowded.split('The queue').length).toBe(crowded.split(reason).length);
    expect(crowded).toContain('warning: check-4, in 1 run. The report has the reason.');
    expect(crowded).not.toMatch(/ …(?! and \d+ more)/);
  });

  it('never folds a broken property, however little room there is', async () => {
    const { record } = await huntChecks([[...Array.from({ length: 9 }, (_, index) => named(index)), broken()]]);
    const lines = propertyLines(propertiesOfCampaign(record), { columns: 80, mostLines: 1 });
    expect(lines[0]).toMatch(/✗ Ordered reads +broken in 1 run: went-back/);
    expect(lines.find((line) => line.includes('✓'))).toMatch(/Hold: Linearizability, .*, and \d+ more$/);
  });
});
