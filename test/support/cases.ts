import { fileURLToPath } from 'node:url';
import { SCRIPT_FAULTS } from '../../src/core/contracts/raft-steps.js';
import type { Steps } from '../../src/core/contracts/scenario-steps.js';
import { run } from '../../src/library.js';
import type { RunOptions, RunRecord } from '../../src/results/store/run-record.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { CONFORMANCE_CASES, stepsOfCase } from '../../src/scenarios/conformance/index.js';
import { compile } from './compile.js';

/** Has the system `switch-raft`. */
export const caseCatalogue = await loadCatalogue(fileURLToPath(new URL('../guests/raft', import.meta.url)));

/** Has the systems `switch-paxos` and `switch-vsr`. */
export const paxosCatalogue = () => loadCatalogue(fileURLToPath(new URL('../guests/paxos', import.meta.url)));

let build: Promise<string> | undefined;

/** Our Raft server with switches, as `test/bench/suite` describes it. It needs Go and Linux. */
export async function switchRaft(options: Readonly<Record<string, string | number>> = {}) {
  build ??= compile('switch-raft', { compiler: 'go', args: [], folder: 'raft/server', env: { CGO_ENABLED: '0' } });
  return { system: 'switch-raft', systemOptions: { bin: await build, ...options } };
}

/** A case is tried with other seeds until it is reached, so no test needs a lucky one. */
const MOST_SEEDS = 6;

type Cluster = Pick<RunOptions, 'system'> & Partial<RunOptions>;

export function caseSteps(name: string): Steps {
  const found = CONFORMANCE_CASES.find((each) => each.name === name);
  if (!found) throw new Error(`there is no case ${name}`);
  return stepsOfCase(found, SCRIPT_FAULTS);
}

export function playSteps(
  cluster: Cluster,
  steps: Steps,
  environment: Parameters<typeof run>[1] = {},
): Promise<RunRecord> {
  const nemeses = steps.map(({ name, options }) => ({ name, options }));
  // At this rate, a shorter recovery may pass without an update. Campaigns allow as much.
  const load = { recoveryMs: 60_000, rate: 1, concurrency: 18, timeLimitMs: 1200, operationTimeoutMs: 2000 };
  const seed = Number(process.env.ASSAY_CASE_SEED ?? 1);
  return run(
    { backend: 'sim', nodes: steps[0]?.nodes ?? 3, seed, ...load, ...cluster, nemeses },
    { catalogue: caseCatalogue, ...environment },
  );
}

/** The first run that has a violation, or in which the case has another result than "not reached". */
export async function playCase(cluster: Cluster, name: string): Promise<RunRecord> {
  for (let tries = 1; ; tries++) {
    const seed = MOST_SEEDS * Number(process.env.ASSAY_CASE_SEED ?? 1) + tries;
    const record = await playSteps({ ...cluster, seed }, caseSteps(name));
    if (record.verdict === 'invalid' || record.cases?.[0]?.result !== 'not-reached' || tries === MOST_SEEDS)
      return record;
  }
}
