import { dockerBackend } from '../../../src/backends/docker/backend.js';
import { parsePluginSpec, parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { AssayError } from '../../../src/core/kernel/errors.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { findingsOf, verdictSentences } from '../../../src/results/verdict/findings.js';
import type { Catalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import type { Kill } from './hunter.js';
import type { Server } from './rows.js';

/** Default limit on the number of runs in a search. */
export const SERVER_RUNS = 3;

/** Runs of the search with seed 2 have the seeds 2001, 2002 and so on, so that no two searches share a run. */
const SEEDS_APART = 1000;

const RATE = 50;

export interface ServerSearch {
  /** The id of the row. */
  readonly row: string;
  readonly seed: number;
  readonly mostRuns: number;
  readonly withControl: boolean;
}

export interface ServerEffort {
  /** 0 if this machine cannot run the row. */
  readonly runs: number;
  /** Real time, including the start of the containers but not the control run. */
  readonly wallS: number;
  readonly kill?: Omit<Kill, 'showsWithoutTraces' | 'run'> & Pick<RunRecord, 'narrative'>;
  /** The control: the invalid run, repeated with the safe configuration. */
  readonly control?: Pick<RunRecord, 'verdict' | 'replay'>;
  /** The first run that failed or showed only other violations, or why there was no run. */
  readonly error?: string;
}

export type Perform = (options: RunOptions) => Promise<RunRecord>;

export function inDocker(catalogue: Catalogue): Perform {
  return async (options) => {
    const problem = await dockerBackend.unavailable();
    if (problem) throw new AssayError('no-engine', problem.reason);
    return performTrial(options, { catalogue, signal: new AbortController().signal });
  };
}

function runOf({ system, options, nodes, workload, nemesis, timeLimitS }: Server, seed: number): RunOptions {
  const { name, options: workloadOptions } = parsePluginSpec('workload', workload);
  return runOptions({
    system,
    systemOptions: options,
    backend: 'docker',
    nodes,
    workload: name,
    workloadOptions,
    nemeses: parsePluginSpecs('nemesis', nemesis),
    timeLimitMs: timeLimitS * 1000,
    rate: RATE,
    seed,
  });
}

/**
 * Judges a control run. It is valid if no checker found a violation and `checker` says valid. The run's own verdict may
 * be unknown, for example if there was no failover.
 */
function controlOf({ verdict, checks, error, replay }: RunRecord, checker: string): ServerEffort['control'] {
  const own = error ? undefined : checks.find((check) => check.checker === checker);
  return { verdict: verdict === 'invalid' ? verdict : (own?.verdict ?? 'unknown'), replay };
}

/**
 * Runs a server until it breaks the row's rule. Other violations do not count as a kill, because real servers have
 * other bugs too.
 */
export async function searchServer(server: Server, search: ServerSearch, perform: Perform): Promise<ServerEffort> {
  let effort: ServerEffort = { runs: 0, wallS: 0 };
  try {
    for (let runs = 1; runs <= search.mostRuns; runs++) {
      const seed = search.seed * SEEDS_APART + runs;
      const record = await perform(runOf(server, seed));
      const { checks, narrative, replay } = record;
      const finding = findingsOf(checks).find(({ anomaly }) => anomaly.kind === server.shows);
      if (record.error && !finding) return { error: `${record.error.message}: ${replay}`, ...effort };
      effort = { ...effort, runs, wallS: effort.wallS + record.wallMs / 1000 };
      if (finding) {
        const safe = search.withControl && server.safe;
        const control = safe
          ? controlOf(await perform(runOf({ ...server, ...safe }, seed)), finding.checker)
          : undefined;
        const isFalseAlarm = control?.verdict === 'invalid';
        const kill = { checker: finding.checker, rule: server.shows, narrative, replay, isFalseAlarm };
        return { ...effort, kill, ...(control && { control }) };
      }
      if (record.verdict === 'invalid')
        effort = { error: `${verdictSentences(record).join(' ')} ${replay}`, ...effort };
    }
    return effort;
  } catch (error) {
    if (!(error instanceof AssayError && ['no-engine', 'unsupported'].includes(error.code))) throw error;
    return { runs: 0, wallS: 0, error: error.message };
  }
}
