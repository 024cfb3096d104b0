import { setImmediate } from 'node:timers/promises';
import type { Backend } from '../../src/backends/cluster.js';
import { performRequest, type RequestEnvironment } from '../../src/campaign/runs/perform-request.js';
import { type Pool, RunPool } from '../../src/campaign/runs/pool/run-pool.js';
import type { RunRequest } from '../../src/campaign/runs/run-request.js';
import { type RunSummary, summaryOfUnstarted } from '../../src/campaign/runs/run-summary.js';
import { SIMULATED_TRAITS } from '../../src/core/contracts/traits.js';
import { hash32 } from '../../src/core/kernel/hash.js';
import { simBackend } from '../../src/guests/sim-backend.js';
import type { UnknownReason } from '../../src/results/store/campaign-record.js';
import { ResultsStore } from '../../src/results/store/results.js';
import type { RunOptions } from '../../src/results/store/run-record.js';
import type { FailureId } from '../../src/results/verdict/failure.js';
import { type Catalogue, findPlugin } from '../../src/run/catalogue/catalogue.js';

/** The environment for a run that writes no files. */
export function inMemory(catalogue: Catalogue): RequestEnvironment {
  const { signal } = new AbortController();
  return { catalogue, signal, store: new ResultsStore('/nowhere'), onProgress: () => {} };
}

/** A run request like those of a hunt, for a run that writes no files. */
export function huntedRequest(options: RunOptions, traces = true): RunRequest {
  return { title: 'run', options, traces, keeps: 'never', observes: 'situations' };
}

/** Performs a run as a hunt does, on this thread. */
export function performHunted(options: RunOptions, catalogue: Catalogue, traces = true): Promise<RunSummary> {
  return performRequest(huntedRequest(options, traces), inMemory(catalogue));
}

/**
 * Performs a search's runs on this thread, and compares none with a second execution. A search would otherwise start a thread,
 * which takes seconds to load the sources.
 */
export const ON_THIS_THREAD: Pool = {
  width: () => 1,
  perform: (request, given) => new RunPool(0, given.catalogue).perform({ ...request, comparesForMs: undefined }, given),
  async close() {},
};

/** How a run of {@link imaginaryPool} ends. */
export type Ending = 'valid' | UnknownReason['reason'] | FailureId;

/**
 * A fake pool that performs no runs: `decide` says how each ends. Runs finish out of order, as they do on threads.
 *
 * @param decide gets a hash of the run's options
 */
export function imaginaryPool(
  width: number,
  decide: (hash: number, request: RunRequest) => Ending,
  more: (hash: number, request: RunRequest) => Partial<RunSummary> = () => ({}),
): Pool & { readonly load: { now: number; most: number } } {
  const load = { now: 0, most: 0 };
  return {
    load,
    width: () => width,
    async perform(request) {
      const hash = hash32(JSON.stringify(request.options), 0);
      load.most = Math.max(load.most, ++load.now);
      for (let waits = hash % 7; waits >= 0; waits--) await setImmediate();
      load.now--;
      return { ...imagined(request, hash, decide(hash, request)), ...more(hash, request) };
    },
    async close() {},
  };
}

/** The catalogue with a simulator that takes any server for a Linux program, and loads none. Its runs must be imaginary. */
export function withImaginaryServers(catalogue: Catalogue, { areSteered = false } = {}): Catalogue {
  const cut = { able: true, steers: areSteered } as const;
  const abilities = () => simBackend.abilities(findPlugin('system', 'raft', catalogue.systems));
  const sim: Backend = {
    name: 'sim',
    traits: SIMULATED_TRAITS,
    abilities: async () => ({
      ...(await abilities()),
      pause: { able: true, ofThreads: true },
      reset: { able: true },
      cut,
    }),
    unavailable: async () => undefined,
    programHash: async () => 'imagined',
    start: () => Promise.reject(new Error('an imaginary server cannot start')),
  };
  return { ...catalogue, backends: new Map([['sim', sim]]) };
}

/** The names of the scripts that the run plays. */
export function casesIn({ nemeses }: RunOptions): string[] {
  return nemeses.flatMap(({ name, options }) => (name === 'raft-script' ? String(options.name ?? 'by lot') : []));
}

function imagined(request: RunRequest, hash: number, ending: Ending): RunSummary {
  const { keeps, number, options } = request;
  const { doubt: _, stoppedBy: __, counts, ...run } = summaryOfUnstarted(request, 'Imagined.', false);
  const faults = Object.fromEntries(['kill', 'pause'].map((kind) => [kind, { injected: 1, confirmed: 1, ok: 50 }]));
  const isStored = keeps === 'always' ? ending !== 'excused' : keeps === 'failed' && typeof ending !== 'string';
  const atUs = (options.schedule?.faults.at(-1)?.fromUs ?? 0) + 1000;
  const cases = casesIn(options).map((name) => ({ name, result: 'passed' as const, elections: 3 }));
  const summary: RunSummary = {
    ...run,
    counts: { ...counts, ok: 100, faults },
    ...(number && { number }),
    ...(cases.length > 0 && ending === 'valid' && { cases }),
    ...(isStored && { runId: `run-${hash}` }),
    ...(request.observes === 'situations' && { situations: [`${options.nodes} nodes`, `${hash % 20}`] }),
    ...(request.observes === 'moments' && { moments: [{ atUs, node: 'n1', name: 'Step', isLeader: true }] }),
  };
  if (ending === 'valid') return { ...summary, verdict: 'valid' };
  if (typeof ending === 'string') return { ...summary, doubt: { reason: ending, summary: 'Imagined.' } };
  return { ...summary, verdict: 'invalid', cause: ending.rule, failure: ending, failures: [ending] };
}
