import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import type { Pool } from '../../../../../src/campaign/runs/pool/run-pool.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { hash32 } from '../../../../../src/core/kernel/hash.js';
import { countEpisodes } from '../../../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const WORKERS = 16;
const BUDGET_MS = 300_000;

/** More turns of the event loop than an imaginary run takes to end. */
const QUIET_TICKS = 30;

const usesFiles = () =>
  process.getActiveResourcesInfo().some((name) => /^(FSReq|CloseReq|FileHandleCloseReq)/.test(name));

/** Planning takes no imaginary time. It is over once no run begins, and nothing waits for a file or a module. */
async function untilPlanned(begun: () => number): Promise<void> {
  for (let ticks = 0, before = begun(); ticks < QUIET_TICKS; ticks++) {
    await (ticks === QUIET_TICKS / 2 ? vi.dynamicImportSettled() : setImmediate());
    if (begun() > before || usesFiles()) [ticks, before] = [0, begun()];
  }
}

it('sixteen workers are busy for 85 % of a hunt of five minutes, and all from its first seconds', async () => {
  const imaginary = imaginaryPool(
    WORKERS,
    () => 'valid',
    (_, { measures }) => (measures ? { calibration: { answerMs: 7, electionMs: 400 } } : {}),
  );
  let nowMs = 0;
  const spans: { fromMs: number; toMs: number; end?: () => void }[] = [];
  const pool: Pool = {
    ...imaginary,
    async perform(request, environment) {
      // As on etcd: a start, and one to five seconds for each episode.
      const episodeMs = request.measures ? 1500 : 1000 + (hash32(request.title, request.options.seed) % 4000);
      const wallMs = 1000 + episodeMs * countEpisodes(request.options);
      await new Promise<void>((end) => spans.push({ fromMs: nowMs, toMs: nowMs + wallMs, end }));
      return { ...(await imaginary.perform(request, environment)), wallMs };
    },
  };
  const catalogue = withImaginaryServers(await loadCatalogue('.'), { areSteered: true });
  const options = { system: 'etcd', systemOptions: {}, backend: 'sim', seed: 1 };
  const limits = { catalogue, pool, jobs: WORKERS, budgetMs: BUDGET_MS, nowMs: () => nowMs };
  let isOver = false;
  const hunting = hunt(options, await smallEnvironment(limits)).finally(() => {
    isOver = true;
  });
  while (!isOver) {
    await untilPlanned(() => spans.length);
    const [next] = spans.filter(({ end }) => end).sort((left, right) => left.toMs - right.toMs);
    if (!next) continue;
    nowMs = next.toMs;
    next.end?.();
    delete next.end;
  }
  await hunting;
  const busyMs = spans.reduce((sum, { fromMs, toMs }) => sum + Math.min(BUDGET_MS, toMs) - fromMs, 0);
  if (process.env.ASSAY_FIGURES) console.log(`busy: ${busyMs / (WORKERS * BUDGET_MS)}`);
  expect(busyMs / (WORKERS * BUDGET_MS)).toBeGreaterThan(0.85);
  expect(spans.filter(({ fromMs, toMs }) => fromMs <= 5000 && toMs > 5000)).toHaveLength(WORKERS);
});
