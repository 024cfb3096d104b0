import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { StoredView } from '../../src/results/report/run-view/packed-operations.js';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { writeSampleRun } from '../unit/results/report/sample-run.js';

type Line = [process: number, type: string, f: string, value?: unknown];

const STALE: Line[] = [
  [0, 'invoke', 'write', 1],
  [0, 'ok', 'write', 1],
  [0, 'invoke', 'write', 2],
  [0, 'ok', 'write', 2],
  [7, 'invoke', 'read'],
  [7, 'ok', 'read', 1],
];

function textOf(records: readonly Line[], timeOf?: (index: number) => number): string {
  return records
    .map(
      ([process, type, f, value], index) => `${JSON.stringify({ process, type, f, value, time: timeOf?.(index) })}\n`,
    )
    .join('');
}

async function draw(history: string, ...flags: string[]) {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'history.json'), history);
  const result = await quickAssay(folder, ['check', 'history.json', '--report', 'page.html', ...flags]);
  return { ...result, folder, ...pageIn(folder) };
}

function pageIn(folder: string): { page: string; view: StoredView; wrong: string | undefined } {
  const page = readFileSync(join(folder, 'page.html'), 'utf8');
  const data = Buffer.from(/id="data">([^<]*)/.exec(page)?.[1] ?? '', 'base64');
  const wrong = /<g class="wrong">.*?>(✗ [^<]*)/s.exec(page)?.[1]?.replaceAll('&quot;', '');
  return { page, view: JSON.parse(gunzipSync(data).toString()), wrong };
}

describe('assay check --report', () => {
  it('draws an invalid history with its explanation, and marks the wrong operation', async () => {
    const { exitCode, stdout, page, view, wrong } = await draw(textOf(STALE));
    expect([exitCode, wrong]).toEqual([1, '✗ read → 1']);
    expect(stdout).toContain('Report: page.html');
    expect(page).toMatch(/<li class="failure">[^<]*process 7 read 1/);
    expect(page).toContain('the records have no timestamps');
    expect(page).not.toMatch(/id="latency"|id="facts"|seed/);
    expect(view.laneOfOperation).toEqual([0, 0, 1]);
  });

  it('draws a valid and an unknown history, and names the page in its JSON', async () => {
    const valid = await draw(
      textOf(STALE.slice(0, 4), (index) => index * 1e6),
      '--json',
    );
    expect(JSON.parse(String(valid.stdout))).toMatchObject({ verdict: 'valid', report: 'page.html' });
    expect(valid.page).toMatch(/<title>Valid: history.json.*linearizable.*id="latency"/s);
    const unknown = await draw(textOf(STALE.slice(0, 1)));
    expect([unknown.exitCode, unknown.view.operations.total]).toEqual([2, 1]);
    expect(unknown.page).toContain('<span>Unknown</span>');
  });

  it('stretches times that are a counter, and still finds the wrong operation', async () => {
    const { page, view, wrong } = await draw(textOf(STALE, (index) => index));
    expect(page).toContain('the drawings multiply them by 1,000,000');
    expect([view.endUs, wrong]).toEqual([5000, '✗ read → 1']);
  });

  it('lets processes that replace each other share a row', async () => {
    const records = [...Array(30).keys()].flatMap((process): Line[] => [
      [process, 'invoke', 'write', process],
      [process, 'ok', 'write', process],
    ]);
    expect((await draw(textOf(records))).view.lanes).toBe(1);
  });

  it('marks the transaction that read an aborted write, and none in a cycle', async () => {
    const txn = (process: number, type: string, ...steps: unknown[]): Line[] => [
      [process, 'invoke', 'txn', steps],
      [process, type, 'txn', steps],
    ];
    const aborted = await draw(textOf([...txn(0, 'fail', ['append', 'x', 1]), ...txn(1, 'ok', ['r', 'x', [1]])]));
    expect(aborted.wrong).toBe('✗ txn [[r,x,[1]]]');
    const cycle = await draw(
      textOf([
        ...txn(0, 'ok', ['append', 'x', 1], ['r', 'y', [1]]),
        ...txn(1, 'ok', ['append', 'y', 1], ['r', 'x', [1]]),
      ]),
    );
    expect([cycle.exitCode, cycle.wrong]).toEqual([1, undefined]);
  });

  it('draws the nodes too for the folder of a run', async () => {
    const folder = temporaryFolder();
    writeSampleRun(join(folder, 'run'), { verdict: 'valid', seconds: 1, rate: 10 });
    await quickAssay(folder, ['check', 'run', '--report', 'page.html']);
    expect(pageIn(folder).view).toMatchObject({ checked: { isImported: false }, nodes: { length: 5 } });
  });

  it('replaces its own page, also through a link', async () => {
    const { folder } = await draw(textOf(STALE));
    writeFileSync(join(folder, 'history.json'), textOf(STALE.slice(0, 2)));
    symlinkSync('page.html', join(folder, 'link.html'));
    await quickAssay(folder, ['check', 'history.json', '--report', 'link.html']);
    expect(pageIn(folder).view.run.verdict).toBe('valid');
    expect(readdirSync(folder).sort()).toEqual(['history.json', 'link.html', 'page.html']);
  });

  it.each([
    ['--report history.json', 'would overwrite history.json, which is not a report'],
    ['history.json --report ./history.json', 'would overwrite ./history.json'],
    ['history.json --report pages', 'pages is a folder'],
    ['history.json --report missing/page.html', 'cannot write missing/page.html'],
    ['history.json --report history.json/page.html', 'cannot write history.json/page.html'],
    ['history.json --report --json', 'needs the name of a file'],
  ])('refuses %s before it checks', async (words, message) => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'history.json'), textOf(STALE));
    mkdirSync(join(folder, 'pages'));
    const { exitCode, stdout, stderr } = await quickAssay(folder, ['check', ...words.split(' ')]);
    expect(exitCode).toBe(254);
    expect(`${stdout}${stderr}`.replaceAll('\\', '')).toContain(message);
    expect(stdout).not.toContain('stale-read');
    expect(readFileSync(join(folder, 'history.json'), 'utf8')).toBe(textOf(STALE));
    expect(readdirSync(folder).sort()).toEqual(['history.json', 'pages']);
  });
});
