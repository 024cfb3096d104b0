import { describe, expect, it } from 'vitest';
import type { SearchEnvironment } from '../../../src/campaign/loop/search.js';
import { TrueAssertionsObserver } from '../../../src/campaign/runs/observers/true-assertions.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { renderCampaignHtml } from '../../../src/results/report/campaign-html.js';
import { episodeOf, type RunOptions, type RunRecord } from '../../../src/results/store/run-record.js';
import { describeAssertions } from '../../../src/results/words/describe-assertions.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { withAsserting } from '../../support/asserting-system.js';
import { imaginaryPool, performHunted, withImaginaryServers } from '../../support/campaign-runs.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const RAFT = { system: 'raft', systemOptions: {}, seed: 1 };

describe("a campaign's list of assertions", () => {
  it('has what a run declares and reaches, sums it over a resumed hunt, and names the gaps', async () => {
    const catalogue = withAsserting({
      AT_START: `report('Always', false, 'deep', {}, false); report('Unreachable', false, 'fine', {}, false);`,
      AT_WRITE: `report('Sometimes', value > 1, 'second write'); report('Sometimes', false, 'huge');`,
    });
    const options = runOptions({ system: 'asserting', nodes: 1, nemeses: [], timeLimitMs: 1000, rate: 40, seed: 1 });
    const { assertions, cameTrue } = await performHunted(options, catalogue);
    expect(cameTrue).toEqual([{ assertion: 'Sometimes second write' }]);

    const pool = imaginaryPool(
      2,
      () => 'valid',
      () => ({ assertions }),
    );
    const environment = await smallEnvironment({ pool, runs: 2 });
    const { record: earlier } = await hunt(RAFT, environment);
    const { record } = await hunt(RAFT, { ...environment, earlier });
    expect(record.verdict).toBe('valid');
    expect(record.assertions?.at(-1)).toMatchObject({ message: 'second write', wasTrue: 4 });
    expect(describeAssertions(record.assertions)).toBe(
      'The program reported 4 assertions: 1 never reached, 1 never true, 2 held. ' +
        'Untested assertions, which the verdict does not cover: "deep" (server/store.js:12), "huge" (server/store.js:12). ' +
        'The program does not declare all of its assertions, so Assay cannot list every assertion that was never reached.',
    );
    expect(renderCampaignHtml(record)).toMatch(/huge<br>.*?never true/);
  });
});

describe('a hunt by episodes', () => {
  it('learns in which episode an assertion came true', () => {
    const observer = new TrueAssertionsObserver();
    const reach = (message: string, timeUs: number) =>
      observer.onEvent({ kind: 'assertion', timeUs, node: 'n1', type: 'Reachable', outcome: 'true', message });
    reach('calm', 1);
    observer.onEvent({ kind: 'fault', timeUs: 2 } as RunEvent);
    observer.onEpisodeEnd(10);
    reach('late', 11);
    const nemeses = ['1', '2'].map((episode) => ({ name: 'kill', options: { episode } }));
    expect(observer.conclude({ options: { nemeses } } as unknown as RunRecord)).toEqual([
      { assertion: 'Reachable calm' },
      { assertion: 'Reachable late', episode: 2 },
    ]);
  });

  it('plays that episode again and again in later runs', async () => {
    const runs: RunOptions[] = [];
    const more = (_: number, { number, options }: RunRequest) => {
      runs.push(options);
      const cameTrue = number === 2 ? [{ assertion: 'Reachable late', episode: 3 }] : [];
      return { calibration: { answerMs: 7, electionMs: 400 }, cameTrue };
    };
    const catalogue = withImaginaryServers(await loadCatalogue('.'));
    const given: Partial<SearchEnvironment> = { catalogue, pool: imaginaryPool(1, () => 'valid', more), runs: 14 };
    const givenOptions = {
      system: 'etcd',
      systemOptions: {},
      backend: 'sim',
      workload: { name: 'register', options: {} },
    };
    await hunt({ ...givenOptions, nodes: 3, seed: 1 }, await smallEnvironment(given));
    const episode = (run: RunOptions | undefined, number: number) =>
      JSON.stringify(
        run?.nemeses.filter((each) => episodeOf(each) === number),
        (name, value) => (name === 'episode' ? undefined : value),
      );
    const repeats = runs.filter((run) => [2, 4, 6].every((number) => episode(run, number) === episode(runs[1], 3)));
    expect(repeats.length).toBeGreaterThan(0);
  });
});
