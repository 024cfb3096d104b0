import { expect, it } from 'vitest';
import type { SearchEnvironment } from '../../../../src/campaign/loop/search.js';
import type { RunRequest } from '../../../../src/campaign/runs/run-request.js';
import { hunt } from '../../../../src/campaign/strategies/hunt/hunt.js';
import { mergeShards } from '../../../../src/campaign/strategies/merge-shards.js';
import { testedSection } from '../../../../src/results/report/campaign/tested-section.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { renderListPage } from '../../../../src/results/report/list-html.js';
import { renderSummary } from '../../../../src/results/report/summary-markdown.js';
import type { CampaignRecord, CampaignRun } from '../../../../src/results/store/campaign-record.js';
import type { GridEntry } from '../../../../src/results/store/fault-grid.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { type Ending, imaginaryPool } from '../../../support/campaign-runs.js';
import { linesOf } from '../../../support/hunt-checks.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { sampleCampaign } from './sample-campaign.js';

/** The rows of the grids as text, with the run that a cell links to: "Crashes | ✕3→a | ". */
function rowsOf(campaign: CampaignRecord): string[] {
  const { text = '' } = testedSection(campaign) ?? {};
  return [...text.matchAll(/<tr>(.*?)<\/tr>/g)].map(([, row = '']) =>
    [...row.matchAll(/<t[hd]\b[^>]*>(.*?)<\/t[hd]>/g)]
      .map(([, cell = '']) =>
        cell.replace(/<a href="\.\.\/(.*?)\/report\.html".*?>(.*)<\/a>/, '$2→$1').replace(/<.*?>/g, ''),
      )
      .join(' | '),
  );
}

/** @param confirmed by kind. One more of each was injected. */
function countsOf(confirmed: Record<string, number>): CampaignRun['counts'] {
  const faults = Object.entries(confirmed).map(([kind, times]) => [kind, { injected: times + 1, confirmed: times }]);
  return {
    ok: 9,
    fail: 0,
    info: 0,
    shed: 0,
    okDuringFaults: 1,
    leaderChanges: 1,
    traceEvents: 0,
    faults: Object.fromEntries(faults),
  };
}

function listed(runId: string, faults: Record<string, number>, more: Partial<CampaignRun> = {}): CampaignRun {
  const place = { title: runId, workload: 'register', nemesis: 'kill', backend: 'sim', seed: 1 };
  const rest = { headline: '', checks: [], replay: '', durationUs: 1, wallMs: 1 };
  return { runId, ...place, verdict: 'valid', counts: countsOf(faults), ...rest, ...more };
}

async function hunted(more: Partial<SearchEnvironment>, decide: (request: RunRequest) => Ending = () => 'valid') {
  const pool = imaginaryPool(
    1,
    (_, request) => decide(request),
    (_, request) => (decide(request) === 'valid' ? {} : { runId: 'failed' }),
  );
  return hunt({ system: 'raft', systemOptions: {}, seed: 1 }, await smallEnvironment({ pool, ...more }));
}

it('a certification has a grid for each backend, with the faults that took effect and a link to the worst run', () => {
  const options = runOptions({ system: 'raft', workload: 'append' });
  const campaign = sampleCampaign([], {
    backends: ['sim', 'docker'],
    runs: [
      listed('a', { kill: 2, cut: 4 }),
      listed('b', { kill: 1 }, { verdict: 'invalid', workload: 'register:keys=2' }),
      listed('c', { pause: 0 }),
      listed('d', { cut: 1200 }, { backend: 'docker', verdict: 'unknown' }),
    ],
    varied: [
      { title: 'e', verdict: 'valid', options, counts: countsOf({ cut: 5 }) },
      { title: 'f', verdict: 'unknown', options, counts: countsOf({ cut: 7, kill: 8 }) },
    ],
  });
  expect(rowsOf(campaign)).toEqual([
    'On sim | register | append',
    'Partitions | ✓4→a | ✓5',
    'Crashes | ✕3→b | ~8',
    'No fault (runs) | ✓1→c | ',
    'On docker | register',
    'Partitions | ?1k→d',
  ]);
});

it('a cell opens the run with the fewest other faults', () => {
  const runs = [listed('membership', { 'remove-member': 1, cut: 1 }), listed('partition', { cut: 1 })];
  expect(rowsOf(sampleCampaign([], { runs }))).toContain('Partitions | ✓2→partition');
});

it('the faults and workloads that a certification has not got to are empty', () => {
  const planned = { title: 'b', workload: 'set', nemesis: 'power', backend: 'sim', seed: 1 };
  const plan = { runs: [planned], faults: [{ backend: 'sim', kinds: ['kill', 'power'] }] } as CampaignRecord['plan'];
  expect(rowsOf(sampleCampaign([], { plan, runs: [listed('a', { kill: 2 })] }))).toEqual([
    'On sim | set | register',
    'Crashes |  | ✓2→a',
    'Power failures |  | ',
  ]);
});

it('a search links only to the runs that it still stores, and else to the smallest run with the same failure', () => {
  const failure = { rule: 'stale-read', checker: 'linearizability' };
  const entry = (fault: string, outcome: GridEntry['outcome'], runId: string): GridEntry => ({
    ...{ workload: 'register', fault, outcome, runs: 1, faults: 2, runIds: [runId] },
    ...(outcome === 'invalid' && { failure }),
  });
  const grid = [
    entry('cut', 'valid', 'deleted'),
    entry('kill', 'valid', 'kept'),
    entry('kill', 'invalid', 'shrunk-away'),
    entry('power', 'unknown', 'kept'),
    entry('pause', 'known', 'deleted'),
  ];
  const story = { runId: 'story', replay: '', events: [] };
  const campaign = sampleCampaign([], {
    profile: 'explore',
    tally: [{ verdict: 'unknown', role: 'drawn', runs: 1, runIds: ['kept'] }],
    failures: [{ ...failure, headline: '', runs: 1, firstRun: 1, afterMs: 1, story }],
    search: { systemOptions: {}, operations: 1, faults: 1, grid },
  });
  expect(rowsOf(campaign).slice(1)).toEqual([
    'Partitions | ✓2',
    'Crashes | ✕4→story',
    'Power failures | ?2→kept',
    'Pauses | !2',
  ]);
});

it('a hunt counts each run in its grid, and its page has the picture right after the failures', async () => {
  const { record } = await hunted({ runs: 4 }, ({ number }) =>
    number === 3 ? { rule: 'lost', checker: 'set' } : 'valid',
  );
  expect(rowsOf(record)).toEqual(['On sim | register', 'Crashes | ✕4→failed', 'Pauses | ✕4→failed']);
  const sections = [...renderCampaignHtml(record).matchAll(/<section id="(.*?)"/g)].map(([, id]) => id);
  expect(sections[sections.indexOf('failures') + 1]).toBe('matrix');
});

it('merged shards have the grid of the whole hunt', async () => {
  const folders = [];
  for (const index of [1, 2]) folders.push((await hunted({ runs: 6, shard: { index, of: 2 } })).folder);
  const { record } = await mergeShards(folders, (await smallEnvironment()).store);
  expect(rowsOf(record)).toEqual(['On sim | register', 'Crashes | ✓6', 'Pauses | ✓6']);
});

it('the hunt of an older version has one column, which stays beside the new ones if it is resumed', async () => {
  const { record } = await hunted({ runs: 3 });
  const earlier = { ...record, search: record.search && { ...record.search, grid: undefined, possible: undefined } };
  expect(rowsOf(earlier)).toEqual(['On sim | all workloads', 'Crashes | ✓3', 'Pauses | ✓3']);
  expect(rowsOf({ ...earlier, verdict: 'invalid' })[1]).toBe('Crashes | 3');
  const resumed = await hunted({ runs: 2, earlier });
  expect(rowsOf(resumed.record).slice(0, 2)).toEqual(['On sim | register | earlier runs', 'Crashes | ✓2 | ✓3']);
});

it('a hunt shows which standard scenarios ran, and why the others did not', async () => {
  const { record } = await hunted({ runs: 1 });
  const lists = [...(testedSection(record)?.text ?? '').matchAll(/"checkfacts">(.*?)<\/p>\n<ul.*?<span>(.*?)</g)];
  expect(lists.map(([, heading, first]) => `${heading}: ${first}`)).toEqual([
    expect.stringMatching(/^\d never ran: the hunt ended first: a paused leader$/),
    '1 ran: a kill of all nodes',
    expect.stringMatching(/^\d+ never ran: not possible here: a cut-off leader$/),
  ]);
});

it('a valid hunt that left standard scenarios out says that little was tested, and is nowhere green', async () => {
  const { record, folder } = await hunted({ runs: 1 });
  expect(linesOf({ record, folder })[0]).toMatch(/^valid: little was tested, /);
  expect(renderSummary(record)).toContain('**Valid, but little was tested.**');
  expect(renderCampaignHtml(record)).toMatch(/<header class="verdict unknown.*?<span>Valid, but little was tested</s);
  const entry = {
    id: record.id,
    bytes: 1,
    changedAt: new Date(0),
    kind: 'campaign',
    campaign: record,
    files: ['campaign.json', 'campaign.html', 'junit.xml'],
  } as const;
  expect(renderListPage(folder, [entry], '')).toMatch(/class="badge warning".*?but little was tested/);
});
