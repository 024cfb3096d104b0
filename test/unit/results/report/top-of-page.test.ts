import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, describe, expect, it } from 'vitest';
import { crashChecker } from '../../../../src/checkers/nodes/crashes/crashes.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { encodeEvent } from '../../../../src/core/history/codec.js';
import type { CrashEvent } from '../../../../src/core/history/events.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { runArgument } from '../../../../src/results/report/debug-command.js';
import { storySection } from '../../../../src/results/report/page/story-section.js';
import { renderView } from '../../../../src/results/report/run-html.js';
import { buildRunView } from '../../../../src/results/report/run-view/build-run-view.js';
import { crashLogOf } from '../../../../src/results/report/run-view/crash-log.js';
import { renderHeadline } from '../../../../src/results/report/terminal.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { splitHeadline } from '../../../../src/results/words/headline.js';
import { sampleCampaign } from './sample-campaign.js';
import { addLog } from './sample-logs.js';
import { writeSampleRun } from './sample-run.js';

const root = mkdtempSync(join(tmpdir(), 'assay-top-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const STACK = ['goroutine 7 [running]:', 'main.(*Log).apply(0x1)', '\t/src/log.go:12 +0x88'];
const crash: CrashEvent = {
  kind: 'crash',
  timeUs: 1000,
  node: 'n2',
  cause: 'exit',
  exitCode: 2,
  reason: 'panic: no <entry>',
  log: ['panic: no <entry>', ...STACK],
};
const { folder, record: sample } = writeSampleRun(root, { verdict: 'valid', seconds: 1, rate: 10 });
const checker = crashChecker();
checker.observe(crash);
const record: RunRecord = {
  ...sample,
  verdict: 'invalid',
  options: { ...sample.options, backend: 'sim' },
  checks: [checker.conclude(0) as CheckResult],
  replay: "npx --no assay replay 'my results/run/schedule.json'",
  story: ['0.000 s: n2 restarts.', '0.001 s: n2 exited by itself with code 2: panic: no <entry>.'],
};
writeFileSync(join(folder, 'run.json'), JSON.stringify(record));
appendFileSync(join(folder, 'history.ndjson'), `${encodeEvent(crash)}\n`);
addLog(folder, 'n2', ['{"level":"warn","msg":"entry 3 is missing"}', ...crash.log], 1000);
const view = await buildRunView(folder);

describe('the page of a crash', () => {
  it('begins with the log, in which the panic is marked and the own frame is bold', async () => {
    const [, first] = /<section(.*?)<\/section>/s.exec(await renderView(view)) ?? [];
    expect(first).toContain('<span>warn: entry 3 is missing</span><mark>panic: no &lt;entry&gt;</mark>');
    expect(first).toContain('<b>main.(*Log).apply(0x1)</b>');
    expect(view.crashLog?.number).toBe(2);
  });

  it('tells the failure in the headline and in the last step of the story', async () => {
    const [, top = ''] = /<body>(.*)<section id="timeline"/s.exec(await renderView(view)) ?? [];
    const words = top.replace(/<details.*?<\/details>|<[^>]*>/gs, '');
    expect(words.match(/exited by itself/g)).toHaveLength(2);
    expect(words).toContain('0.001 s: n2 exited by itself with code 2: panic: no &lt;entry&gt;.');
  });

  it.each<[string, Partial<CrashEvent>, string]>([
    ['Python', { reason: 'KeyError: 3', log: ['Traceback (most recent call last):', 'KeyError: 3'] }, 'KeyError: 3'],
    ['a logger', { reason: 'no log: EOF', log: ['{"level":"panic","msg":"no log"}', 'EOF'] }, 'panic: no log'],
    ['an abort', { reason: 'it was killed by SIGABRT', log: ['a', 'no vote', 'was killed by SIGABRT'] }, 'no vote'],
    ['an exit', { log: ['started', 'segment 5 is corrupt'] }, 'segment 5 is corrupt'],
  ])('marks the line with the reason, for %s', (_, fields, marked) => {
    const { reason: _reason, ...bare } = crash;
    expect(crashLogOf({ ...bare, ...fields }, [])?.reason).toBe(marked);
  });
});

describe('each step of a story in the page', () => {
  const commandsOf = (run: RunRecord) =>
    [...(storySection({ ...view, run })?.text ?? '').matchAll(/data-copy="(.*?)"/g)].map(([, command]) =>
      command?.replaceAll('&#39;', "'"),
    );

  it('has the command that stops a replay there', () => {
    expect(commandsOf(record)).toEqual([1, 2].map((step) => `npx --no assay debug 'my results/run' --at step:${step}`));
  });

  it('has none if a replay has other events', () => {
    expect(commandsOf({ ...record, options: { ...record.options, backend: 'docker' } })).toEqual([]);
    expect(commandsOf({ ...record, reproduced: false })).toEqual([]);
  });
});

it.each([
  ['file:///work/results/run-1/report.html', 'run-1'],
  ['file:///work/my%20runs/latest/report.html', "'/work/my runs/run-1'"],
  ['file:///C:/night/run-1/report.html', 'C:/night/run-1'],
  ['file:///home/me/Downloads/report.html', 'run-1'],
  ['http://localhost/run-1/report.html', 'run-1'],
])('the page at %s names its run as %s in commands', (url, argument) => {
  expect(runArgument('run-1', new URL(url))).toBe(argument);
});

describe('a headline', () => {
  const first = 'n1 exited at 1.250 s, after it had logged "No log. Giving up".';
  const rest = 'n1 served nobody. Fault in force: kill n1 (from 1.000 s).';

  it('of a hunt is the first sentence of its failure, on the page and in the terminal', () => {
    const failure = { rule: 'panic', checker: 'crashes', runs: 1, firstRun: 1, afterMs: 0 };
    const failures = [{ ...failure, headline: `${first} ${rest}` }];
    const page = renderCampaignHtml({ ...sampleCampaign([sample]), verdict: 'invalid', failures });
    expect(/<p class="headline">(.*?)<\/p>/.exec(page)?.[1]).toBe(first.replaceAll('"', '&quot;'));
    expect(stripVTControlCharacters(renderHeadline(`${first} ${rest}`))).toBe(`  ${first}\n  ${rest}`);
  });

  it('is cut after a clause if it is longer than two lines, and the rest loses no word', () => {
    const [start, end] = ['n1 did this'.repeat(12), 'which breaks a rule'.repeat(5)];
    expect(splitHeadline(`${start}, ${end}.`)).toEqual({ headline: `${start} …`, rest: `… ${end}.` });
    expect(splitHeadline('x'.repeat(400)).headline).toHaveLength(170);
  });
});
