import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { CampaignEnvironment } from '../../src/campaign/runs/environment.js';
import type { RunRequest } from '../../src/campaign/runs/run-request.js';
import { certify } from '../../src/campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../src/campaign/strategies/certify/options.js';
import type { CampaignRecord } from '../../src/results/store/campaign-record.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { type Catalogue, loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { imaginaryPool } from './campaign-runs.js';

/** A campaign of four short runs: without faults, with `kill`, with `pause`, and with both. */
export const SMALL: CertifyOptions = {
  system: 'raft',
  systemOptions: {},
  profile: 'quick',
  backends: ['sim'],
  seed: 7,
  variedRuns: 0,
  nodes: 3,
  concurrency: 3,
  rate: 10,
  operationTimeoutMs: 5000,
  recoveryMs: 15_000,
  checkBudgetMs: 60_000,
};

const only = <Plugin>(all: ReadonlyMap<string, Plugin>, ...names: string[]) =>
  new Map([...all].filter(([name]) => names.includes(name)));

/** The plugins that {@link SMALL} needs. */
export async function smallCatalogue(): Promise<Catalogue> {
  const all = await loadCatalogue(process.cwd());
  return { ...all, workloads: only(all.workloads, 'register'), nemeses: only(all.nemeses, 'kill', 'pause') };
}

/** An environment with a results folder of its own, which is removed after the test. */
export async function smallEnvironment(overrides: Partial<CampaignEnvironment> = {}): Promise<CampaignEnvironment> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-campaign-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return {
    catalogue: await smallCatalogue(),
    store: new ResultsStore(folder),
    signal: new AbortController().signal,
    ...overrides,
  };
}

/** The runs that a certification asks for, if each is valid. None is performed. */
export async function requestsOf(options: CertifyOptions, catalogue: Catalogue): Promise<RunRequest[]> {
  const requests: RunRequest[] = [];
  const pool = imaginaryPool(1, (_, request) => {
    requests.push(request);
    return 'valid';
  });
  await certify(options, await smallEnvironment({ catalogue, pool }));
  return requests;
}

/**
 * The parts of a record that are equal if two campaigns performed the same runs: everything except folder names and
 * real time.
 */
export function outcomeOf({ runs, varied, verdict, evidence, reach, finished }: CampaignRecord) {
  return {
    verdict,
    varied: varied?.map(({ runId: _, ...run }) => run),
    evidence,
    finished,
    runs: runs.map(({ runId: _, wallMs: __, ...run }) => run),
    reach: reach?.classes
      .map(({ example: _, ...each }) => each)
      .sort((left, right) => left.name.localeCompare(right.name)),
  };
}
