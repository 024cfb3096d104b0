import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { html } from '../../../../src/results/report/page/markup.js';
import { renderHtml } from '../../../../src/results/report/run-html.js';
import type { RunView } from '../../../../src/results/report/run-view/run-view.js';
import { RunFolder } from '../../../../src/results/store/results.js';
import { writePbftRun } from './sample-pbft-run.js';
import { writeSampleRun } from './sample-run.js';

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'assay-html-'));
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

async function page(options: Parameters<typeof writeSampleRun>[1]): Promise<string> {
  const name = mkdtempSync(join(root, 'run-'));
  return renderHtml(writeSampleRun(name, options).folder);
}

/** The visible document: without style, scripts and data. */
function documentOf(text: string): string {
  return text.replace(/<style>[\s\S]*?<\/style>/g, '').replace(/<script[\s\S]*?<\/script>/g, '');
}

function dataOf(text: string): RunView {
  const match = /<script type="application\/gzip" id="data">([\s\S]*?)<\/script>/.exec(text);
  return JSON.parse(gunzipSync(Buffer.from(match?.[1] ?? '', 'base64')).toString()) as RunView;
}

describe('a report', () => {
  it('begins with the verdict and its reasons', async () => {
    const text = documentOf(await page({ verdict: 'valid', seconds: 5 }));
    const order = [
      '>Valid<',
      'No violation was found',
      'npx --no assay run raft',
      'id="timeline"',
      'id="checks"',
      'id="faults"',
      'id="facts"',
    ];
    const places = order.map((part) => text.indexOf(part));
    expect(Math.min(...places)).toBeGreaterThan(0);
    expect(places).toEqual([...places].sort((a, b) => a - b));
    expect(text).not.toContain('id="anomaly"');
  });

  it('of an invalid run continues with the anomaly: its story and the operations that prove it', async () => {
    const text = documentOf(await page({ verdict: 'invalid', seconds: 5 }));
    expect(text.indexOf('id="anomaly"')).toBeLessThan(text.indexOf('id="timeline"'));
    expect(text).toContain('<li>Process 1 wrote 41 to k9');
    for (const operation of ['write k9 41 (n3)', 'write k9 42 (n3)', 'read k9 → 41 (n5)'])
      expect(text).toContain(operation);
    expect(text).toContain('data-select="anomaly-1"');
  });

  it('shows the states of the object up to the answer that no order explains', async () => {
    const { folder, record } = writeSampleRun(mkdtempSync(join(root, 'run-')), { verdict: 'invalid', seconds: 3 });
    const [check, ...others] = record.checks;
    const [anomaly] = check?.anomalies ?? [];
    if (check === undefined || anomaly === undefined) throw new Error('no anomaly');
    const step = (atUs: number, operation: string) => ({ atUs, process: 1, operation });
    const states = {
      object: 'k9',
      before: 'nothing',
      steps: [
        { ...step(1_000_000, 'write(41)'), state: '41' },
        { ...step(1_100_000, 'read() = 41'), state: '41' },
        { ...step(1_200_000, 'write(42)'), state: '42' },
      ],
      refused: step(1_300_000, 'read() = 41'),
    };
    new RunFolder(folder).writeRecord({
      ...record,
      checks: [{ ...check, anomalies: [{ ...anomaly, states }] }, ...others],
    });
    const strip = /<div class="states">[\s\S]*?<\/div>/.exec(documentOf(await renderHtml(folder)))?.[0] ?? '';
    expect([...strip.matchAll(/class="held">([^<]*)</g)].map(([, state]) => state)).toEqual([
      'nothing',
      '41',
      '42',
      '✗ no order allows this',
    ]);
    expect(strip).toMatch(/class="refused">.*read\(\) = 41.*process 1, 1\.300 s/);
  });

  it('of an unknown run gives the reason, and marks each fault that had no effect', async () => {
    const text = documentOf(await page({ verdict: 'unknown', seconds: 20 }));
    expect(text).toContain('>Unknown<');
    expect(text).toContain('not confirmed');
    expect(text).toContain('the fault had no effect');
  });

  it('lists what the run reached and what it did not, if the system writes a trace', async () => {
    const { folder, record } = writeSampleRun(mkdtempSync(join(root, 'run-')), { verdict: 'valid', seconds: 3 });
    expect(documentOf(await renderHtml(folder))).not.toContain('id="reach"');
    const told = { kind: 'state', statement: 'It was there.', source: '§5.2' } as const;
    const coverage = [
      { ...told, name: 'leader <change>', times: 1200 },
      { ...told, name: 'split vote', times: 0 },
    ];
    const [first, ...others] = record.checks;
    if (first === undefined) throw new Error('no check');
    new RunFolder(folder).writeRecord({ ...record, checks: [{ ...first, coverage }, ...others] });
    const text = documentOf(await renderHtml(folder));
    expect(text).toContain('<details class="more reach"><summary>1 of 2 were never reached</summary>');
    expect(text).toContain('<summary>1 of 2 states of the cluster were reached</summary>');
    expect(text).toMatch(/leader &lt;change&gt;[\s\S]*1,200/);
  });

  it('lists the traitors if there were any', async () => {
    expect(documentOf(await page({ verdict: 'valid', seconds: 2 }))).not.toContain('id="traitors"');
    const { folder } = writePbftRun(mkdtempSync(join(root, 'run-')));
    const text = documentOf(await renderHtml(folder));
    const table = /id="traitors"[\s\S]*?<\/section>/.exec(text)?.[0] ?? '';
    expect(table.match(/<tr>/g)).toHaveLength(2);
    expect(table).toMatch(/>n1<[\s\S]*equivocate[\s\S]*>n2<[\s\S]*data-label="misdeeds">[1-9]/);
  });

  it('does not call a Byzantine fault confirmed if its traitors reported no misdeed', async () => {
    const { folder } = writePbftRun(join(root, 'idle'));
    const faults = async () => /id="faults"[\s\S]*?<\/section>/.exec(documentOf(await renderHtml(folder)))?.[0] ?? '';
    expect(await faults()).not.toContain('no effect');
    const file = join(folder, 'history.ndjson');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/"misdeeds":\d+/g, '"misdeeds":0'));
    expect(await faults()).toContain('but reported no misdeed');
  });

  it('says what it lacks if the trace was deleted, and how to get the trace back', async () => {
    const { folder } = writePbftRun(join(root, 'dropped'));
    expect(await renderHtml(folder)).not.toContain('Without the trace');
    rmSync(join(folder, 'trace.ndjson'));
    const page = await renderHtml(folder);
    const { id } = await new RunFolder(folder).readRecord();
    expect(page).not.toContain('id="phases"');
    expect(page).toMatch(/no phases of batches and no view changes/);
    expect(page).toContain(`<code>npx --no assay replay ${id}</code>`);
    expect(page).toMatch(/everything that only trace\.ndjson records/);
    expect(page).toContain('each node’s role and view');
  });

  it('of an unfinished run says so, and shows what was recorded', async () => {
    const text = documentOf(await page({ verdict: 'valid', seconds: 5, finished: false }));
    expect(text).toContain('>Unfinished<');
    expect(text).toContain('there is no verdict');
    expect(text).not.toContain('>Valid<');
  });

  it('loads nothing: it names no other host, and its policy forbids loading', async () => {
    const text = await page({ verdict: 'invalid', seconds: 5 });
    const script = /<script>([\s\S]*?)<\/script>/.exec(text)?.[1] ?? '';
    const hash = createHash('sha256').update(script).digest('base64');
    expect(script.length).toBeGreaterThan(5000);
    expect(text).toContain(`script-src &#39;sha256-${hash}&#39;`);
    expect(text).toContain('default-src &#39;none&#39;');
    expect(documentOf(text)).not.toMatch(/(?:src|href)="(?!#|data:,")/);
    expect(text).not.toMatch(/@import|url\(/);
  });

  it('escapes markup that a system under test puts into values, errors and probes', async () => {
    const hostile = '</script><script>alert(1)</script><img src=x onerror=alert(2)>"\'&\u2028';
    const text = await page({ verdict: 'invalid', seconds: 5, text: hostile });
    expect(text).not.toContain('<script>alert');
    expect(text).not.toContain('<img');
    expect(text.match(/<script/g)).toHaveLength(2);
    // The text is escaped, not dropped.
    expect(documentOf(text)).toContain('&lt;/script&gt;&lt;script&gt;alert(1)');
    expect(dataOf(text).operations.result.some((result) => result.includes('<script>alert(1)'))).toBe(true);
  });
});

describe('markup', () => {
  it('escapes every value except markup', () => {
    const inner = html`<b>${'<i>'}</b>`;
    expect(html`<p title="${'"&\''}">${inner}${[1, undefined, '>']}</p>`.text).toBe(
      '<p title="&quot;&amp;&#39;"><b>&lt;i&gt;</b>1&gt;</p>',
    );
  });
});
