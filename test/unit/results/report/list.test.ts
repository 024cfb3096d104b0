import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { matchRows, plainName } from '../../../../src/results/report/list-filter.js';
import { listedFindingsOf } from '../../../../src/results/report/list-findings.js';
import { groupResults } from '../../../../src/results/report/list-groups.js';
import { renderListPage } from '../../../../src/results/report/list-html.js';
import type { ListEntry } from '../../../../src/results/report/list-results.js';
import { verdictBanner } from '../../../../src/results/report/page/verdict-banner.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { optionsInTitle } from '../../../../src/results/words/describe-system.js';
import { optionsAtDefault } from '../../../../src/run/catalogue/parse-options.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { sampleCampaign, sampleHunt } from './sample-campaign.js';

function record(id: string, ...kinds: string[]): RunRecord {
  const verdict = kinds.length > 0 ? 'invalid' : 'valid';
  const anomalies = kinds.map((kind, fromUs) => ({ kind, title: kind, story: [], operations: [], fromUs }));
  return {
    format: 2,
    id,
    options: runOptions({ system: 'raft', seed: 1 }),
    startedAt: '2026-11-23T14:00:00.000Z',
    finished: true,
    durationUs: 1,
    wallMs: 1,
    verdict,
    narrative: [],
    checks: [{ checker: 'raft-safety', verdict, summary: '', anomalies, facts: {} }],
    counts: { ok: 1, fail: 0, info: 0, shed: 0, okDuringFaults: 0, leaderChanges: 0, faults: {}, traceEvents: 0 },
    facts: {},
    replay: '',
  };
}

const folder = { bytes: 1, changedAt: new Date(0) };
const entry = (run: RunRecord): ListEntry => ({ ...folder, id: run.id, kind: 'run', run });
const [passed, failed] = [record('passed'), record('failed', 'VoteOnce', 'LogMatching', 'stale-read')];
const campaign: ListEntry = {
  ...folder,
  id: 'campaign',
  kind: 'campaign',
  campaign: { ...sampleCampaign([passed, failed]), verdict: 'invalid' },
  files: ['campaign.json', 'campaign.html', 'junit.xml'],
};

const BUG = { name: 'stale-read-bb6e', state: 'new', runId: 'failed', schedules: [] };

describe('the list of results', () => {
  it('has failures first, and the runs of a campaign under it', () => {
    const groups = groupResults([
      entry(record('newest')),
      { ...folder, id: 'damaged', kind: 'broken', reason: '' },
      ...[passed, failed].map(entry),
      campaign,
      entry(record('oldest', 'panic')),
    ]);
    expect(groups.map(({ head, runs }) => [head, ...runs].map(({ id }) => id))).toEqual([
      ['campaign', 'failed', 'passed'],
      ['oldest'],
      ['damaged'],
      ['newest'],
    ]);
  });

  it('marks the shrunk copies of a hunt, and counts them apart from its runs', () => {
    const hunt = { ...campaign, campaign: sampleHunt(failed) };
    const stored = [record('inconclusive'), { ...failed, id: 'smallest', isShrunk: true as const }];
    const page = renderListPage('results', [hunt, ...stored.map(entry)], '');
    expect(page.match(/\d+ with a report, and \d+ shrunk cop\w+|class="note">[^<]*/g)).toEqual([
      '1 with a report, and 1 shrunk copy',
      'class="note">shrunk copy',
    ]);
  });

  it("marks the replay of a bug, and counts it as its campaign's page does", () => {
    const bugs = Object({ replays: [{ runId: 'replay' }], occurrences: [], nights: [], unexplained: [], news: [] });
    const owner = { ...campaign, campaign: { ...sampleCampaign([passed]), bugs } };
    const page = renderListPage('results', [owner, entry(passed), entry(record('replay', 'panic'))], '');
    expect(page.match(/\d+ with a report(, and)?|class="note">[^<]*/g)).toEqual([
      '2 with a report',
      'class="note">replay of a bug',
    ]);
  });

  it('finds a run by its whole seed, its case or its bug', () => {
    const bugs = { replays: [], occurrences: [], nights: [], unexplained: [], news: [BUG] };
    const cases = [{ name: 'shorter-log', result: 'passed', elections: 1 } as const];
    const entries = [
      { ...campaign, campaign: sampleCampaign([passed, failed], { bugs } as never) },
      entry({ ...passed, cases, options: { ...passed.options, seed: 2 } }),
      entry({ ...failed, options: { ...failed.options, seed: 25 } }),
    ];
    const rows = [...renderListPage('', entries, '').matchAll(/data-row="(.*?)".*?data-names="(.*?)"/g)];
    const searchables = rows.map(([, , names]) => ({ verdict: '', text: plainName(`|${names}|`), harmless: '' }));
    const found = (query: string) =>
      matchRows(searchables, query).flatMap((match, at) => (match === 'direct' ? [rows[at]?.[1]] : []));
    expect(['seed 2', '--seed 25', 'shorter-log', BUG.name].map(found)).toEqual([
      ['passed'],
      ['failed'],
      ['passed'],
      ['campaign', 'failed'],
    ]);
  });

  it('names every anomaly of a run, also in the row of its campaign', () => {
    for (const { anomalies } of [listedFindingsOf(entry(failed)), listedFindingsOf(campaign, [entry(failed)])]) {
      expect(anomalies).toEqual(['VoteOnce', 'LogMatching', 'stale-read'].map((name) => ({ name, runId: 'failed' })));
    }
  });

  it('names the broken properties of a run, also in the row of its campaign', () => {
    expect(listedFindingsOf(entry(failed)).broken).toContain('Log Matching');
    expect(listedFindingsOf(campaign, [entry(failed)]).broken).toContain('Log Matching');
    expect(listedFindingsOf(entry(passed)).broken).toEqual([]);
  });
});

describe('the filter', () => {
  const rows = [
    ['invalid', 'raft on sim|stale-read|Linearizability|', 'Election Safety'],
    ['invalid', 'raft on docker|ElectionTimer|raft-safety|', 'Linearizability'],
    ['invalid', 'raft on sim|Election Safety|', ''],
    ['valid', 'pbft on sim|', 'Linearizability'],
  ].map(([verdict = '', text = '', harmless = '']) => ({
    verdict,
    text: plainName(text),
    harmless: plainName(harmless),
  }));

  it.each([
    ['StaleRead', 'direct none none none'],
    ['stale read', 'direct none none none'],
    ['election safety', 'harmless none direct none'],
    ['linearizability', 'direct harmless none harmless'],
    ['valid', 'none none none direct'],
    ['invalid sim raft', 'direct none direct none'],
    ['', 'direct direct direct direct'],
  ])('matches "%s"', (query, matches) => {
    expect(matchRows(rows, query).join(' ')).toBe(matches);
  });
});

describe('a title', () => {
  const titled = (systemOptions: Record<string, unknown>, optionsAtDefault: string[] = []): RunRecord => ({
    ...passed,
    options: { ...passed.options, systemOptions },
    optionsAtDefault,
  });

  it('omits the options that have their default values', () => {
    const schema = z.object({ reads: z.string().default('log'), retries: z.boolean().default(true) });
    const given = { reads: 'lease', retries: 'true' };
    const run = titled(given, optionsAtDefault(schema, given, { reads: 'lease', retries: true }));
    expect(verdictBanner({ run }).text).toContain('<b>raft</b> (reads=lease) on sim');
  });

  it('names the program and the last of many options, and counts the others', () => {
    const drawn = Object.fromEntries([...'abcdefghi'].map((letter) => [`${letter}TimeoutMs`, '150ms']));
    expect(optionsInTitle(titled({ mutant: 'elect-double-vote', ...drawn, reads: 'follower' }))).toBe(
      ' (mutant=elect-double-vote, reads=follower, and 9 more options)',
    );
  });
});
