import { describe, expect, it } from 'vitest';
import { withKnownWaits } from '../../../src/campaign/runs/known-waits.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { renderCampaignHtml } from '../../../src/results/report/campaign-html.js';
import type { CampaignRecord, FoundFailure } from '../../../src/results/store/campaign-record.js';
import { countEpisodes } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { type Ending, imaginaryPool, withImaginaryServers } from '../../support/campaign-runs.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const RUN = runOptions({ system: 'etcd', recoveryMs: 60_000, nemeses: [{ name: 'kill', options: { episode: 1 } }] });
const NOT_RECOVERED = { checker: 'availability', rule: 'not-recovered' };
const STATE = { lastRun: 0, reached: [], leads: [] };

const stored = (own: Partial<FoundFailure> = {}): FoundFailure => ({
  ...NOT_RECOVERED,
  ...{ headline: '', runs: 1, firstRun: 3, afterMs: 0, smallest: { options: RUN, replay: '' } },
  ...own,
});

describe('a run gives up', () => {
  it.each([
    ['availability', 'not-recovered', 'service'],
    ['healed-majority', 'stuck-majority', 'service'],
    ['healed-majority', 'left-behind', 'catch-up'],
    ['catch-up', 'left-behind', 'catch-up'],
    ['at-rest', 'stayed-down', 'restart'],
  ])('only the wait of a stored failure: %s, %s', (checker, rule, wait) => {
    expect(withKnownWaits(RUN, { failures: [stored({ checker, rule })] }).giveUpMs).toEqual({ [wait]: 20_000 });
  });

  it('after a restart and four elections, within 10 s and a third of the time for recovery', () => {
    const after = (electionMs: number) =>
      withKnownWaits(RUN, { failures: [stored()], hunt: { ...STATE, timing: { electionMs, startMs: 1000 } } });
    expect([100, 3000, 9000].map((ms) => after(ms).giveUpMs?.service)).toEqual([10_000, 13_000, 20_000]);
  });

  it.each<[string, Pick<CampaignRecord, 'failures' | 'known' | 'hunt'>]>([
    ['there is no failure', {}],
    ['the failure is no wait', { failures: [stored({ checker: 'steady-service', rule: 'outage' })] }],
    ['it is not stored', { failures: [stored({ smallest: undefined })] }],
    ['it only followed another', { failures: [stored({ after: 'panic' })] }],
    ['the program has changed since', { failures: [stored()], hunt: { ...STATE, changedAfter: 3 } }],
    [
      'it may be an accepted bug',
      {
        failures: [stored()],
        known: { runs: 0, verdict: 'valid', failures: [{ ...NOT_RECOVERED, reason: '.', runs: 0 }] },
      },
    ],
  ])('nothing if %s', (_, record) => {
    expect(withKnownWaits(RUN, record)).toBe(RUN);
  });
});

it('a hunt pays for a wait once, and counts the runs that gave it up, with their earlier episodes', async () => {
  const made: { readonly episodes: number; readonly ending: Ending }[] = [];
  const decide = (_: number, { options, measures }: RunRequest): Ending => {
    const episodes = countEpisodes(options);
    const ending = measures || episodes === 0 ? 'valid' : options.giveUpMs ? 'gave-up' : NOT_RECOVERED;
    made.push({ episodes, ending });
    return ending;
  };
  const pool = imaginaryPool(1, decide, (_, { measures }) => ({
    ...(measures && { calibration: { answerMs: 7, electionMs: 400 } }),
    yields: { start: { work: 10, reached: [] }, episodes: [] },
  }));
  const catalogue = withImaginaryServers(await loadCatalogue('.'));
  const options = { system: 'etcd', systemOptions: {}, backend: 'sim', seed: 1 };
  const { record } = await hunt(options, await smallEnvironment({ catalogue, pool, runs: 10 }));

  const givenUp = made.filter(({ ending }) => ending === 'gave-up').length;
  expect(givenUp).toBeGreaterThan(3);
  expect([record.verdict, record.failures?.map(({ runs }) => runs)]).toEqual(['invalid', [1]]);
  expect(record.search?.episodes).toBe(made.reduce((sum, { episodes }) => sum + episodes, 0) - givenUp);
  expect(String(renderCampaignHtml(record))).toContain(`${givenUp} runs gave up a wait`);
});
