import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, describe, expect, it } from 'vitest';
import { certificateFactsOf, summarySentenceOf } from '../../../../src/campaign/certificate/describe-campaign.js';
import { countKnownFailures } from '../../../../src/campaign/loop/ledgers/known-ledger.js';
import { summaryOfRun } from '../../../../src/campaign/runs/run-summary.js';
import { printCampaign } from '../../../../src/cli/output/print-campaign.js';
import type { Session } from '../../../../src/cli/session.js';
import { grouped } from '../../../../src/core/kernel/count.js';
import { propertiesOfCampaign } from '../../../../src/results/properties/table.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import type { CampaignRecord, CampaignRun } from '../../../../src/results/store/campaign-record.js';
import { KNOWN_FAILURES_FILE } from '../../../../src/results/store/known-failures.js';
import { CUT_OFF_CHECK } from '../../../../src/results/verdict/cut-off-checks.js';
import { suggestedKnownEntries } from '../../../../src/results/verdict/known.js';
import { tallyOfLists } from '../../../../src/results/verdict/tally.js';
import { describeLimits } from '../../../../src/results/words/describe-limits.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { recounted, sampleCampaign, sampleHunt } from './sample-campaign.js';
import { writeSampleRun } from './sample-run.js';

const root = mkdtempSync(join(tmpdir(), 'assay-screen-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const { record: stored } = writeSampleRun(root, { verdict: 'valid', seconds: 1, rate: 10 });
const sample = sampleCampaign([stored]);
const run = sample.runs[0] as CampaignRun;
const idle = { checker: 'idle', verdict: 'valid', summary: 'Nothing to see.' } as const;
const VALID = recounted({
  ...sample,
  runs: [
    { ...run, checks: [idle] },
    { ...run, checks: [{ ...idle, caveat: 'not-judged' }] },
  ],
  evidence: { verdict: 'valid', summary: 'The runs reached everything.' },
  leftOut: ['byzantine on sim (no traitors)', 'duplicate on docker (Try --backend sim)'],
});

function screenOf(record: CampaignRecord, verbose = false, folder = resolve('results/campaign')): string[] {
  const lines: string[] = [];
  const session = { print: (line = '') => void lines.push(stripVTControlCharacters(line)) } as Session;
  printCampaign({ record, folder }, session, { verbose });
  return lines;
}

describe('the end of a campaign on the terminal', () => {
  it('has only the verdict, what was tested and not judged, and the report if there is nothing to do', () => {
    writeFileSync(join(root, 'campaign.html'), '');
    expect(screenOf(VALID, false, root)).toEqual([
      'valid: no violation in 2 runs of raft (sim; profile quick, seed 7), in 5.30 s.',
      expect.stringMatching(/^Tested: \d+ operations/),
      'not checked, or only in part: idle in 1 of 2 runs',
      expect.stringMatching(/^Report: \S+\/campaign\.html$/),
      '  The report lists 2 things that this campaign could not test.',
    ]);
  });

  it('counts the unknown runs, and adds up what the others tested, also the varied ones', () => {
    const faults = { kill: { injected: 4, confirmed: 3 }, cut: { injected: 1, confirmed: 0 } };
    const counts = { ...run.counts, ok: 900, fail: 90, info: 10, leaderChanges: 2, faults };
    const tested = { counts, judgedSteps: 5000 };
    const short = { ...tested, title: 'varied run', options: runOptions({ system: 'raft' }) };
    const varied = [
      { ...short, verdict: 'valid' as const },
      { ...short, verdict: 'unknown' as const, doubt: { reason: 'thin-evidence' as const, summary: '' } },
    ];
    expect(screenOf(recounted({ ...VALID, runs: [{ ...run, ...tested }], varied })).slice(0, 3)).toEqual([
      'valid: no violation in 3 runs of raft (sim; profile quick, seed 7), in 5.30 s.',
      '1 of them was unknown (1 with too little evidence). The verdict is based on the 2 valid runs.',
      'Tested: 2,000 operations, 6 faults of 1 kind and 4 leader changes. Assay checked 10,000 steps of the nodes against the specification.',
    ]);
  });

  it("gives each backend's runs, operations and faults in the words of the certificate", () => {
    const counts = { ...run.counts, ok: 90, fail: 9, info: 1, faults: { kill: { injected: 4, confirmed: 3 } } };
    const short = { counts, title: 'varied run', options: runOptions({ system: 'raft' }) };
    const varied = (['valid', 'valid', 'unknown'] as const).map((verdict) => ({ ...short, verdict }));
    const listed = { ...VALID, backends: ['sim', 'docker'], runs: [{ ...run, counts, backend: 'docker' }], varied };
    const record = { ...listed, tally: tallyOfLists(listed) };
    const shares = [
      '3 runs on sim (1 inconclusive), with 200 operations and 6 confirmed faults',
      '1 run on docker, with 100 operations and 3 confirmed faults',
    ];
    expect(screenOf(record)[2]).toMatch(/^Tested: 300 operations/);
    expect(screenOf(record).slice(3, 5)).toEqual(shares.map((text) => `  ${text}`));
    expect(summarySentenceOf(record)).toBe(`No violation in 4 runs of raft: ${shares.join('; ')}.`);
    expect(certificateFactsOf(record).totals.operations).toBe(300);
  });

  it('counts the steps that the specification judged, and not what another check consumed', () => {
    const checks = [
      { ...idle, anomalies: [], facts: { consumed: 70, foreign: 0, unjudged: 30 } },
      { ...idle, anomalies: [], facts: { consumed: 100 } },
    ];
    const runs = [summaryOfRun({ ...stored, checks }, 'one', false)];
    expect(screenOf({ ...VALID, runs })[1]).toContain('Assay checked 70 steps');
  });

  it('has the rest with --verbose', () => {
    expect(screenOf(VALID, true)).toEqual(
      expect.arrayContaining([
        'The runs reached everything.',
        'not checked, or only in part: idle in 1 of 2 runs',
        'Not tested: byzantine on sim (no traitors)',
        `Repeat: ${VALID.command}`,
      ]),
    );
  });

  it('names a check that judged no run, a flag that would test more, and evidence that is lacking', () => {
    const evidence = { verdict: 'unknown', summary: 'No leader changed.' } as const;
    expect(
      screenOf(recounted({ ...VALID, runs: VALID.runs.slice(1), leftOut: ['kill (give --durable)'], evidence })),
    ).toEqual(
      expect.arrayContaining([
        'No leader changed.',
        'not checked, or only in part: idle in 1 of 1 run',
        'Not tested: kill (give --durable)',
      ]),
    );
  });

  it('leaves out the middle of a long story, except with --verbose', () => {
    const stepsOf = (length: number, verbose = false) => {
      const story = { runId: 'run', replay: '', events: Array.from({ length }, () => 'n1 restarts.') };
      const failures = [
        { rule: 'stuck', checker: 'availability', headline: '', runs: 1, firstRun: 1, afterMs: 0, story },
      ];
      const screen = screenOf({ ...VALID, verdict: 'invalid', failures }, verbose).flatMap((text) => text.split('\n'));
      return screen.filter((line) => /n1 restarts|more steps/.test(line));
    };
    const abridged = stepsOf(160);
    expect(abridged.slice(4, 7)).toEqual([
      '  5. n1 restarts.',
      '     … 140 more steps, in the report',
      '146. n1 restarts.',
    ]);
    expect([abridged.length, stepsOf(160, true).length, stepsOf(20).length]).toEqual([21, 160, 20]);
  });

  it('replays a failure from its stored run', () => {
    const failed: CampaignRecord = { ...VALID, verdict: 'invalid', runs: [{ ...run, verdict: 'invalid' }] };
    expect(screenOf(failed)).toContain(`  Replay: npx --no assay replay ${run.runId}`);
    expect(screenOf(failed, true)).toContain(`  Replay: ${run.replay}`);
  });

  it("tells the story of a certification's violation once, and says that an unfinished one has no certificate", () => {
    const { record: failed, folder } = writeSampleRun(join(root, 'failed'), { verdict: 'invalid', seconds: 5 });
    const results = mkdtempSync(join(root, 'results-'));
    renameSync(folder, join(results, failed.id));
    const campaign = sampleCampaign([failed]);
    const headline = `${failed.checks[0]?.anomalies[0]?.title}. No fault was active.`;
    const record = { ...campaign, runs: campaign.runs.map((each) => ({ ...each, headline })), finished: false };
    const lines = screenOf(record, false, join(results, 'campaign'));
    const screen = lines.join(' ').replace(/\s+/g, ' ');
    expect(screen).toMatch(
      / 1\. Process 1 wrote 41 to k9.*No fault was active.*No certificate was written\. .*Next: Shrink /,
    );
    expect(screen.match(/n5 answered a read of k9 with 41/g)).toHaveLength(1);
    expect(screenOf({ ...record, finished: true }).join(' ')).not.toContain('No certificate');
  });

  it('advises shrinking a whole run only if its story is long', () => {
    const hunt = sampleHunt(stored);
    const nextAfter = (steps: number) => {
      const story = {
        runId: 'told',
        replay: '',
        events: Array(steps).fill('A step.'),
        isWhole: true,
        isUnfinished: true,
      };
      const failures = hunt.failures?.slice(0, 1).map((each) => ({ ...each, story }));
      return /Next: (\w+)/.exec(screenOf({ ...hunt, failures }).join('\n'))?.[1];
    };
    expect([4, 40].map(nextAfter)).toEqual(['Inspect', 'Shrink']);
  });

  it('shows where a name ends that has the first words of a message', () => {
    const hunt = sampleHunt(stored);
    const screenWith = (place: string) =>
      screenOf({ ...hunt, failures: hunt.failures?.slice(0, 1).map((each) => ({ ...each, place })) }).join('\n');
    expect(screenWith('main.main: uuid string is')).toContain(' at “main.main: uuid string is” (');
    expect(screenWith('main.main')).toContain(' at main.main (');
  });

  it('names a schedule from the current folder, also if the campaign began in another', () => {
    const file = join(root, 'shrunk', 'schedule.json');
    mkdirSync(dirname(file));
    writeFileSync(file, '');
    const stored = { ...run, verdict: 'invalid', replay: 'npx --no assay replay r/shrunk/schedule.json' } as const;
    const screen = screenOf({ ...VALID, verdict: 'invalid', runs: [stored] }, true, join(root, 'campaign'));
    expect(screen).toContain(`  Replay: npx --no assay replay ${file}`);
  });
});

describe('the end of a hunt on the terminal', () => {
  const failure = {
    rule: 'stuck',
    checker: 'availability',
    headline: '',
    runs: 1,
    firstRun: 1,
    afterMs: 0,
    smallest: { runId: 'whole', replay: '', options: stored.options },
  };
  const invalid: CampaignRecord = {
    ...sampleHunt(stored),
    search: { systemOptions: {}, operations: 9, faults: 0, spentMs: { shrinking: 5000 } },
    hunt: { lastRun: 1, reached: [], leads: [], classics: { unplayed: [], impossible: [] } },
    failures: [{ ...failure, story: { runId: 'small', replay: '', events: ['n1 restarts.'] } }],
  };
  const valid: Partial<CampaignRecord> = { verdict: 'valid', failures: [], tally: [] };
  const unknown = (reason: 'harness' | 'undecided'): Partial<CampaignRecord> => ({
    ...valid,
    verdict: 'unknown',
    tally: [{ verdict: 'unknown', role: 'drawn', reason, runs: 3, runIds: ['open'] }],
  });

  it('has the verdict, the bugs and one next step, and the rest with --verbose', () => {
    const screen = screenOf(invalid).join('\n');
    expect(screen).toMatch(/^invalid: .*\nstuck .*\nNext: [^\n]+\n[^\n]+$/s);
    for (const label of ['Tested:', 'Time:', 'Continue:', 'Explain:', 'Shrunk from:']) {
      expect(screen).not.toContain(label);
      expect(screenOf(invalid, true).join('\n')).toContain(label);
    }
  });

  it.each<[string, Partial<CampaignRecord>]>([
    ['assay debug small', {}],
    ['assay shrink whole', { failures: [failure] }],
    ['assay replay small', { backends: ['docker'] }],
    ['assay hunt raft --resume results/campaign', valid],
    ['assay merge results', { ...valid, shard: { index: 1, of: 2 } }],
    ['assay doctor raft --backend sim', unknown('harness')],
    ['assay replay open', unknown('undecided')],
    ['--resume', { ...unknown('undecided'), finished: false }],
    ['Next: Wait.', { ...unknown('undecided'), evidence: { verdict: 'unknown', summary: '', wayOut: 'Wait.' } }],
  ])('advises "%s" where that fits', (advice, fields) => {
    expect(screenOf({ ...invalid, ...fields }).at(-1)).toContain(advice);
  });

  const sentence = (words: number) => `It ${'goes on '.repeat(words)}for a reason.`;
  const told = (index: number, steps: number, words: number) => ({
    ...failure,
    rule: `rule-${index}${words > 100 ? ` ${sentence(words)}` : ''}`,
    runs: 1000 - index,
    gaveUp: sentence(words),
    story: {
      runId: `20270104T205945-raft-sim-register-213345732${index}`,
      replay: '',
      events: Array.from({ length: steps }, (_, at) => `${at}.000 s: step ${at + 1} of ${steps}. ${sentence(words)}`),
    },
  });

  it.each([
    [1, 3, 1],
    [2, 30, 1],
    [7, 12, 20],
    [300, 500, 5],
    [40, 40, 400],
  ])('fits 30 lines of 80 columns with %i failures, each of %i steps of length %i', (many, steps, words) => {
    const failures = Array.from({ length: many }, (_, index) => told(index, steps, words));
    const lines = screenOf({ ...invalid, failures, finished: false }).flatMap((text) => text.split('\n'));
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    const screen = lines.join('\n');
    expect(screen).toMatch(new RegExp(`^rule-0 .*step ${steps} of ${steps}\\..*^Next: .*assay debug \\S+0$`, 'ms'));
    const counted = Number(/(\d+) more violations?/.exec(screen)?.[1] ?? 0);
    expect(lines.filter((line) => line.startsWith('Also: ')).length + counted).toBe(many - 1);
    const prose = screen.slice(screen.indexOf('. ', screen.indexOf('first in run'))).replace(/\s+/g, ' ');
    if (words <= 100) expect(prose).not.toMatch(/(goes|on) …/);
  });

  it('keeps the fault that matters of a story that does not fit', () => {
    const events = [
      '0.100 s: n1 is cut off from n2 and n3.',
      ...Array.from({ length: 27 }, () => '0.500 s: process 1 invokes a write.'),
      '1.000 s: n1 answers with a stale value.',
    ];
    const screen = screenOf({ ...invalid, failures: [{ ...failure, story: { runId: 'small', replay: '', events } }] });
    expect(screen.join('\n')).toMatch(/ 1\. .*cut off.*\n +… \d+ more steps, in the report\n.* 29\. .*stale value/s);
  });

  it('names the uncounted libraries of several programs in one sentence', () => {
    const limits = ['1 library (a)', '9 libraries (such as a, b)'].map((text) => `The count leaves out ${text}.`);
    expect(screenOf({ ...invalid, functions: { durationUs: 0, functions: [], lacks: [], limits } }, true)).toContain(
      'The count leaves out libraries of 2 programs (such as a, b).',
    );
  });
});

it('the table counts no runs if replays of stored bugs have broken it too', () => {
  const hunt = sampleHunt(stored);
  const summaryOf = (replays: object[]) =>
    propertiesOfCampaign({ ...hunt, bugs: { news: [], replays } } as unknown as CampaignRecord)[0]?.summary;
  expect([summaryOf([]), summaryOf([{ tries: 1 }])]).toEqual([
    expect.stringMatching(/^broken in \d+ runs?: /),
    expect.stringMatching(/^broken: /),
  ]);
});

it('no snapshot is said to be missing once the messages have shown one', () => {
  const fileOperations = { 'sync:wal': { seen: 1, crashes: 0 } };
  const limitsWith = (times: number) => {
    const classes = [{ name: "follower behind the leader's snapshot", times }];
    return describeLimits({ fileOperations, reach: { runs: 1, classes } as CampaignRecord['reach'] });
  };
  expect(limitsWith(0)).toContain('no snapshot');
  expect(limitsWith(1)).not.toContain('no snapshot');
});

it('no snapshot is said to be missing beside the coverage of code that takes one', () => {
  const limitsIf = (reach: string) =>
    describeLimits({
      fileOperations: { 'sync:wal': { seen: 1, crashes: 0 } },
      functions: { functions: [{ name: 'raft.(*Node).takeSnapshot', reach }] } as CampaignRecord['functions'],
    });
  expect(limitsIf('never')).toContain('no snapshot');
  expect(limitsIf('calm')).not.toContain('no snapshot');
});

it('no snapshot is said to be missing if a file of any name could be one, or a part of the log was dropped', () => {
  const limitsAfter = (...names: string[]) =>
    describeLimits({
      fileOperations: Object.fromEntries(['create:/wal-#', ...names].map((name) => [name, { seen: 1, crashes: 0 }])),
    });
  for (const file of ['voted-for', 'state.json', 'raft_state.bin'])
    expect(limitsAfter('create:/tmp#', `create:/${file}.new`, `rename:/${file}`), file).toContain('no snapshot');
  for (const name of ['rename:/image', 'rename:/state/image', 'rename:/state-machine', 'remove:/wal-#'])
    expect(limitsAfter('rename:/state.json', name), name).toBeUndefined();
});

it('a restart from a snapshot is not taken for its installation', () => {
  const limitsAfter = (name: string) =>
    describeLimits({
      fileOperations: { 'sync:wal': { seen: 1, crashes: 0 } },
      functions: { functions: [{ name: 'installSnapshot', reach: 'never' }] } as CampaignRecord['functions'],
      reach: { runs: 1, classes: [{ name, times: 1 }] } as CampaignRecord['reach'],
    });
  expect(limitsAfter('restart from a snapshot')).toContain('no snapshot installation');
  expect(limitsAfter('snapshot installed, log dropped')).not.toContain('no snapshot');
});

describe('the page of a valid campaign', () => {
  const under = (kind: string, confirmed: number, fields: Partial<CampaignRun> = {}): CampaignRun => ({
    ...run,
    counts: { ...run.counts, faults: { [kind]: { injected: 1, confirmed, ok: 0 } } },
    ...fields,
  });

  it('opens with the faults that took effect, by backend and workload', () => {
    const runs = [under('kill', 1), under('kill', 1), under('pause', 0), under('clock', 1, { backend: 'docker' })];
    const [, first = ''] = /<section(.*?)<\/section>/s.exec(renderCampaignHtml({ ...VALID, runs })) ?? [];
    const rows = [...first.matchAll(/<tr>(.*?)<\/tr>/g)].map(([, row = '']) => row.replace(/(<[^>]*>)+/g, '|'));
    expect(rows).toEqual([
      '|On sim|register|',
      '|Crashes|✓|2|',
      '|No fault (runs)|✓|1|',
      '|On docker|register|',
      '|clock|✓|1|',
    ]);
  });

  it('folds every command away', () => {
    const page = renderCampaignHtml(VALID);
    expect(page).toContain('<code class="pick" tabindex="0" role="group" aria-label="repeat this campaign">');
    expect(page.replace(/<details>.*?<\/details>/gs, '')).not.toMatch(/<code/);
  });
});

describe('the page and the terminal', () => {
  const textOf = (record: CampaignRecord) =>
    renderCampaignHtml(record)
      .replace(/<[^>]+>/g, ' ')
      .replace(/\s+/g, ' ');

  it('count the runs of a certification alike, with the varied and the unknown ones', () => {
    const short = { counts: run.counts, title: 'varied run', options: runOptions({ system: 'raft' }) };
    const varied = (['valid', 'valid', 'unknown'] as const).map((verdict) => ({ ...short, verdict }));
    const record = recounted({ ...VALID, varied });
    const [headline, unknown, tested = ''] = screenOf(record);
    const page = textOf(record);
    expect([headline, unknown]).toEqual([expect.stringContaining('in 5 runs'), expect.stringMatching(/^1 of them/)]);
    expect(page).toContain('No violation in 5 runs, of which 1 was inconclusive');
    const [, operations] = /^Tested: ([\d,]+) operations/.exec(tested) ?? [];
    expect(operations).toBe(grouped(4 * (run.counts.ok + run.counts.fail + run.counts.info)));
    expect(page).toMatch(new RegExp(`operations ${operations} |${operations} operations`));
  });

  it('say what a hunt without a new failure left out, and how many known runs ended early', () => {
    const hunt = {
      ...sampleHunt(stored),
      failures: [],
      properties: undefined,
      hunt: { avoided: { restart: 12 } },
    } as unknown as CampaignRecord;
    const record = { ...hunt, known: { file: 'known.json', failures: [], runs: 0, verdict: 'valid' as const } };
    const ended = { ...run, isKnown: true, options: stored.options, failures: [] };
    countKnownFailures(record, { ...ended, checks: [] });
    countKnownFailures(record, { ...ended, checks: [{ checker: CUT_OFF_CHECK, verdict: 'unknown', summary: '' }] });
    for (const text of [textOf(record), screenOf(record).join(' ')]) {
      expect(text).toContain('the hunt left restart out of 12 runs');
      expect(text).toContain(
        'had only known failures. 1 of those runs ended early, so their final reads may have missed lost data.',
      );
    }
  });
});

it('the terminal names each failure that the offered file would accept', () => {
  const folder = mkdtempSync(join(root, 'hunt-'));
  writeFileSync(join(folder, KNOWN_FAILURES_FILE), '');
  const seen = { headline: '', runs: 1, times: 1, triggers: [], beside: [], behind: ['VoteOnce'], atOnce: [] };
  const record = { ...sampleHunt(stored), sightings: [{ ...seen, rule: 'lost-write', checker: 'linearizability' }] };
  expect(suggestedKnownEntries(record).map(({ rule }) => rule)).toEqual(['VoteOnce', 'lost-write']);
  expect(screenOf(record, false, folder)).toContain('The runs also had lost-write (linearizability).');
});

it('the terminal also names a failure that came only with the second violation', () => {
  const folder = mkdtempSync(join(root, 'hunt-'));
  writeFileSync(join(folder, KNOWN_FAILURES_FILE), '');
  const lost = { rule: 'lost-write', checker: 'linearizability' };
  const stuck = { rule: 'stuck', checker: 'availability', headline: '', runs: 1, firstRun: 9, afterMs: 0 };
  const seen = { ...lost, headline: '', runs: 1, times: 1, triggers: [], beside: [], behind: ['stuck'], atOnce: [] };
  const failures = [
    { ...stuck, rule: 'outage', runs: 2 },
    { ...stuck, alsoFound: [lost] },
  ];
  const record = { ...sampleHunt(stored), failures, sightings: [seen] };
  expect(screenOf(record, false, folder)).toContain('The runs also had lost-write (linearizability).');
});
