import { describe, expect, it } from 'vitest';
import type { RunRequest } from '../../../../../src/campaign/runs/run-request.js';
import { type RunSummary, summaryOfUnstarted } from '../../../../../src/campaign/runs/run-summary.js';
import { certify } from '../../../../../src/campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../../../../src/campaign/strategies/certify/options.js';
import { isVariedRun } from '../../../../../src/campaign/strategies/certify/plan-campaign.js';
import type { KnownFailures } from '../../../../../src/results/store/known-failures.js';
import { imaginaryPool } from '../../../../support/campaign-runs.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../../../support/small-campaign.js';
import { unreliable } from '../../../../support/unreliable-backend.js';

const small = await smallCatalogue();
const catalogue = { ...small, backends: new Map([...small.backends, ['real', unreliable(() => false)]]) };

const unstarted = (request: RunRequest) => summaryOfUnstarted(request, 'No node came up.', false);

/** Certifies with imaginary runs, which are valid unless `change` says otherwise. */
async function certified(
  options: Partial<CertifyOptions>,
  change: (request: RunRequest) => Partial<RunSummary>,
  known?: KnownFailures,
) {
  const requests: RunRequest[] = [];
  const pool = imaginaryPool(
    1,
    () => 'valid',
    (_, request) => {
      requests.push(request);
      return change(request);
    },
  );
  const { record } = await certify({ ...SMALL, ...options }, await smallEnvironment({ catalogue, pool, known }));
  return { record, requests };
}

describe('the required runs', () => {
  it('are made after the search has given up, and the campaign is not valid', async () => {
    const { record, requests } = await certified({ variedRuns: 10 }, (run) => (isVariedRun(run) ? unstarted(run) : {}));
    expect(requests.filter(isVariedRun)).toHaveLength(3);
    expect(requests.filter((run) => !isVariedRun(run))).toEqual((await certified({}, () => ({}))).requests);
    expect(record.verdict).toBe('unknown');
  });

  it('are whole, stored and without an observer', async () => {
    const { requests } = await certified({ variedRuns: 1 }, () => ({}));
    expect(requests.map(({ keeps, endsEarly, observes }) => ({ keeps, endsEarly, observes }))).toEqual([
      { keeps: 'failed', endsEarly: true },
      ...Array(4).fill({ keeps: 'always' }),
    ]);
  });
});

it('the randomized runs keep the faults of a known failure', async () => {
  const known: KnownFailures = {
    file: 'known.json',
    failures: [{ checker: 'linearizability', rule: 'stale read', with: ['kill'], reason: 'Accepted.' }],
  };
  const drawn = async (given?: KnownFailures) =>
    (await certified({ variedRuns: 20 }, () => ({}), given)).requests.map(({ options }) => options);
  expect(await drawn(known)).toEqual(await drawn());
});

describe('real servers', () => {
  const calibration = { startMs: 100, answerMs: 900, electionMs: 2100 };
  const measuring = ({ observes }: RunRequest) => (observes === 'calibration' ? { calibration } : {});

  it('are measured once with the limits that the user chose, and later runs follow the figures', async () => {
    const { record, requests } = await certified({ backends: ['real'], drawnLoad: ['operationTimeoutMs'] }, measuring);
    const [first, ...later] = requests;
    expect(first).toMatchObject({ title: 'calibration (real)', options: { rate: SMALL.rate, recoveryMs: 15_000 } });
    expect(record.calibration).toEqual(calibration);
    expect(new Set(later.map(({ options }) => options.operationTimeoutMs))).toEqual(new Set([9000]));
  });

  it('get no further run if they did not start for their calibration', async () => {
    const { record, requests } = await certified({ backends: ['real'] }, (run) => ({
      ...unstarted(run),
      runId: 'broken',
    }));
    expect(requests.map(({ title }) => title)).toEqual(['calibration (real)']);
    expect(record.verdict).toBe('unknown');
  });
});
