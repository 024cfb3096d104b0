import { expect, it } from 'vitest';
import type { SearchEnvironment, SearchOptions } from '../../../../../src/campaign/loop/search.js';
import type { RunRequest } from '../../../../../src/campaign/runs/run-request.js';
import type { RunSummary } from '../../../../../src/campaign/runs/run-summary.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { HUNT_RULES } from '../../../../../src/campaign/strategies/hunt/hunt-rules.js';
import { renderCampaignHtml } from '../../../../../src/results/report/campaign-html.js';
import { renderSummary } from '../../../../../src/results/report/summary-markdown.js';
import type { ChangedFunction } from '../../../../../src/results/store/change.js';
import type { RunOptions } from '../../../../../src/results/store/run-record.js';
import { changeLines } from '../../../../../src/results/words/describe-change.js';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

/** For each changed function: how it runs in each run. */
type Program = Readonly<Record<string, readonly ChangedFunction['reach'][]>>;

const catalogue = withImaginaryServers(await loadCatalogue('.'));
const ETCD: SearchOptions = {
  system: 'etcd',
  systemOptions: {},
  backend: 'sim',
  workload: { name: 'register', options: {} },
  seed: 1,
  change: { since: 'pull.diff', files: [{ path: 'server.go', blocks: [] }] },
};

/** @param program undefined if Assay sees no functions */
async function hunted(program: Program | undefined, environment: Partial<SearchEnvironment>, options = ETCD) {
  const runs: RunOptions[] = [];
  const perform = (
    _: number,
    { number = 1, options: run, measures, changedFiles }: RunRequest,
  ): Partial<RunSummary> => {
    runs.push(run);
    const functions = Object.entries(program ?? {}).map(([name, reaches]) => {
      const reach = reaches[number - 1] ?? 'never';
      return { name, file: 'server.go', line: 1, reach, episodes: Number(reach === 'faults') };
    });
    return {
      ...(measures && { calibration: { answerMs: 7, electionMs: 400 } }),
      ...(program && changedFiles && { changed: { functions } }),
    };
  };
  const pool = imaginaryPool(1, () => 'valid', perform);
  const { record } = await hunt(options, await smallEnvironment({ catalogue, pool, ...environment }));
  return { record, runs };
}

it('a hunt makes the usual runs, and lists each changed function by the most that any run has done to it', async () => {
  const program: Program = {
    'raft.applyConfChange': ['never', 'faults', 'calm'],
    'raft.appendEntry': ['faults', 'faults', 'faults'],
    'main.main': ['calm'],
    'main.usage': [],
  };
  const { record, runs } = await hunted(program, { runs: 3 });
  expect(runs).toEqual((await hunted(program, { runs: 3 }, { ...ETCD, change: undefined })).runs);
  expect(record.command).toContain('--changed-since pull.diff');
  const lines = [
    'The change in pull.diff touches 4 functions, of which 2 ran under faults.',
    'Never ran: main.usage.',
    'Ran only without faults: main.main.',
    'Ran under faults: raft.applyConfChange, raft.appendEntry.',
  ];
  expect(changeLines(record, 5)).toEqual(lines);
  expect(renderSummary(record)).toContain(lines.join('\n\n'));
  expect(renderCampaignHtml(record)).toMatch(/The change.*main\.usage.*Never ran/s);
  const merged = HUNT_RULES.merge?.([record, record], true).hunt?.changed;
  expect(merged?.functions.map(({ episodes }) => episodes)).toEqual([2, 6, 0, 0]);
});

it.each([
  [{}, 'The change in pull.diff touches no function that the nodes run.'],
  [undefined, 'Assay saw no functions of these nodes, so it cannot tell whether the changed code ran.'],
])('a hunt without changed functions says so', async (program, sentence) => {
  expect(changeLines((await hunted(program, { runs: 1 })).record, 5)[0]).toBe(sentence);
});
