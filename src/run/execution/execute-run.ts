import type { CheckResult } from '../../core/contracts/checker.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { removeCluster, runInClusterTime, startCluster, takeMeasurements } from '../cluster/cluster-lifecycle.js';
import type { PhaseDriver } from '../cluster/testbed.js';
import { dropsTrace, type RunEnvironment } from '../context/environment.js';
import { RunContext } from '../context/run-context.js';
import { checkHistory, conclude } from '../ending/conclude.js';
import { whyNoQuiescence } from '../ending/quiescence.js';
import { playedOptions, recordOf } from '../ending/record-of.js';
import { planRun } from '../plan/plan-run.js';
import { recordedError, unsavedRecord } from '../record/recorded-error.js';
import { recordWithoutSecrets } from '../record/secrets.js';
import { addEarlyFeatures, type EarlyFeatures } from './features/features.js';
import { RunPhases } from './run-phases.js';

/**
 * Executes one run and returns its record. If the harness fails on the way (the Docker engine dies, the disk is full),
 * the record has an `error` and the verdict that the checkers still reached.
 *
 * @throws AssayError before anything starts: for unknown names, bad options, unsupported faults, an unusable backend or
 * results folder
 */
export async function executeRun(options: RunOptions, environment: RunEnvironment): Promise<RunRecord> {
  const run = new RunContext(await planRun(options, environment.catalogue), environment);
  const observers = addEarlyFeatures(run);
  run.folder?.writeRecord(recordOf(run, [], false));
  const ticker = run.progress.keepReporting();
  try {
    const phases = await perform(run, observers);
    const checks = await settleAndCheck(run, phases);
    return await store(run, await conclude(run, checks));
  } finally {
    clearInterval(ticker);
  }
}

/** Starts the cluster, and takes it through load and heal to the end of the history. Undefined if it did not start. */
async function perform(run: RunContext, observers: EarlyFeatures): Promise<PhaseDriver | undefined> {
  let started: PhaseDriver | undefined;
  const startAndDrive = async (): Promise<void> => {
    const cluster = await startCluster(run);
    const phases = run.commands
      ? new (await import('./command-phases.js')).CommandPhases(run, cluster, observers, run.commands)
      : new RunPhases(run, cluster, observers);
    started = phases;
    try {
      await runInClusterTime(run, () => phases.perform());
    } finally {
      phases.testbed.stop();
      takeMeasurements(run, cluster);
    }
  };
  await run.keepingError(() => run.cutOff.during(startAndDrive));
  return started;
}

/**
 * Real nodes settle before the checks, which need the logs that arrive when the cluster is removed. A simulated cluster
 * can stand still during the checks, so it settles after them, and only if the history is safe.
 */
async function settleAndCheck(run: RunContext, phases: PhaseDriver | undefined): Promise<CheckResult[]> {
  const early = run.plan.traits.virtualTime ? await checkHistory(run) : undefined;
  await settle(run, phases, early ? [...early, ...run.hooks.ask('checks').flat()] : []);
  await removeCluster(run);
  return early ?? (await checkHistory(run));
}

/** Takes the cluster through the last phase, unless that could add nothing to `checks`. */
async function settle(run: RunContext, phases: PhaseDriver | undefined, checks: CheckResult[]): Promise<void> {
  const { plugins, environment } = run;
  let skipped = whyNoQuiescence(run, checks);
  const main = phases?.settle?.bind(phases);
  if (skipped === undefined && main) {
    run.progress.say('whether the cluster converges');
    environment.onUse?.('rest');
    const { throws } = plugins;
    // If a plugin throws in this phase, the run gets a warning instead of an error.
    const hasThrown = (): boolean => plugins.throws > throws;
    await run.cutOff.during(() => runInClusterTime(run, main)).catch((error) => hasThrown() || run.keepError(error));
    environment.onUse?.('checks');
    skipped = hasThrown() ? 'a plugin threw' : whyNoQuiescence(run, []);
  }
  if (skipped !== undefined) run.livenessLog.skip(skipped, run.durationUs);
}

/** Lets the caller review the results, and writes the record and the reports. */
async function store(run: RunContext, found: CheckResult[]): Promise<RunRecord> {
  const { environment, writer } = run;
  const { replayable } = run.plan.traits;
  const played = { options: playedOptions(run), cutOff: run.cutOff.cut };
  const checks = (await environment.review?.(found, run.error, played)) ?? found;
  if (run.writeError !== undefined) run.error ??= recordedError(run.writeError);
  const finished = recordOf(run, checks, true);
  const record = recordWithoutSecrets(environment.amend?.(finished) ?? finished);
  environment.onUse?.('assay');
  if (environment.needsReport?.(record) === false) return record;
  run.progress.enter('reporting');
  try {
    run.hooks.emit('onStore', record);
    const livenessEvents = run.livenessLog.events;
    await writer?.complete(record, { livenessEvents, dropsTrace: replayable && dropsTrace(environment, record) });
    return record;
  } catch (error) {
    if (process.env.ASSAY_DEBUG === '1') console.error(error);
    const failed = unsavedRecord(record, error);
    writer?.salvage(failed, replayable);
    return failed;
  }
}
