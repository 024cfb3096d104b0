import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { AssayError } from '../../../core/kernel/errors.js';
import { ResultsStore } from '../../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../../results/store/run-record.js';
import type { FailureId } from '../../../results/verdict/failure.js';
import { type Catalogue, loadPluginFiles, type PluginFiles } from '../../../run/catalogue/catalogue.js';
import type { RunOrigin } from '../../../run/context/environment.js';
import type { RunLimits } from '../../../run/context/run-limiter.js';
import type { Progress } from '../../../run/record/progress.js';
import { attemptToReproduce, type FailingRun } from '../../shrink/attempt.js';
import { performRequest, withoutTraceCheckers } from '../perform-request.js';
import type { RunRequest } from '../run-request.js';
import type { EarlyViolation, RunSummary } from '../run-summary.js';

export interface RunJob {
  readonly request: RunRequest;
  readonly plugins: PluginFiles;
  /** The folder of all results. */
  readonly results: string;
  readonly origin?: RunOrigin | undefined;
  readonly isAmongServers: boolean;
  /** When the run is cut off, as a Unix time in milliseconds. */
  readonly untilMs: number;
  /** Receives the run's progress and violations. Any message from the other end interrupts the run. */
  readonly port?: MessagePort | undefined;
}

/** A candidate of the shrinker. */
export interface ShrinkJob extends Pick<RunJob, 'plugins' | 'origin' | 'untilMs' | 'port'> {
  readonly options: RunOptions;
  readonly failure: FailureId;
  readonly limits: Pick<RunLimits, 'afterLoadUs' | 'repeats'>;
  readonly needsOnlyVerdict: boolean | undefined;
  readonly orElse: FailureId | undefined;
  readonly traces: RunRequest['traces'];
  /** The folder of all results, if the run is to be stored. */
  readonly results: string | undefined;
}

export interface ShrinkJobResult {
  readonly failing: FailingRun | undefined;
  readonly stored: RunRecord | undefined;
}

export type WorkerUpdate = Progress | EarlyViolation;

const QUIET_MS = 500;

const catalogues = new Map<string, Catalogue>();

/** Performs one job on this worker thread. Returns undefined if its run could not start here. */
export default function work(job: RunJob | ShrinkJob): Promise<unknown> {
  return 'request' in job ? perform(job) : tryCandidate(job);
}

async function catalogueOf(plugins: PluginFiles): Promise<Catalogue> {
  const key = JSON.stringify(plugins);
  const catalogue = catalogues.get(key) ?? (await loadPluginFiles(plugins));
  catalogues.set(key, catalogue);
  return catalogue;
}

/** What ends a job early: a message on its port, or its time. */
function endOf({ port, untilMs }: RunJob | ShrinkJob): { signal: AbortSignal; leftMs(): number } {
  const stop = new AbortController();
  port?.on('message', () => stop.abort());
  return {
    signal: stop.signal,
    leftMs() {
      // A simulation blocks the event loop for seconds, but often asks for its time.
      if (port && receiveMessageOnPort(port)) stop.abort();
      return untilMs - Date.now();
    },
  };
}

async function tryCandidate(job: ShrinkJob): Promise<ShrinkJobResult> {
  const { options, failure, plugins, limits, needsOnlyVerdict, orElse, origin, traces, results, port } = job;
  const { signal, leftMs } = endOf(job);
  const catalogue = await catalogueOf(plugins);
  let stored: RunRecord | undefined;
  const failing = await attemptToReproduce(options, failure, {
    signal,
    limits: { ...limits, leftMs },
    needsOnlyVerdict,
    origin,
    orElse,
    catalogue: traces === false ? withoutTraceCheckers(catalogue) : catalogue,
    ...(results !== undefined && { store: new ResultsStore(results) }),
    onProgress: (progress) => port?.postMessage(progress satisfies WorkerUpdate),
    onStored(record) {
      stored = asInJson(record);
    },
  });
  return { failing: failing && { ...failing, record: stored ?? failing.record }, stored };
}

/** As in run.json. A plugin checker's result may hold values that cannot pass between threads, such as functions. */
function asInJson<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value));
}

async function perform(job: RunJob): Promise<RunSummary | undefined> {
  const { request, plugins, results, origin, isAmongServers, port } = job;
  const end = endOf(job);
  // Report no progress at first: most runs of a search end before anyone could read it.
  const quietUntilMs = request.observes && !isAmongServers ? Date.now() + QUIET_MS : 0;
  try {
    const summary = await performRequest(request, {
      catalogue: await catalogueOf(plugins),
      isAmongServers,
      origin,
      store: new ResultsStore(results),
      ...end,
      onProgress: (progress) => Date.now() >= quietUntilMs && port?.postMessage(progress satisfies WorkerUpdate),
      onViolation: (violation) => port?.postMessage(violation satisfies WorkerUpdate),
    });
    return summary.record ? asInJson(summary) : summary;
  } catch (error) {
    if (error instanceof AssayError) return undefined;
    throw error;
  }
}
