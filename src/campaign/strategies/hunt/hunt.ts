import { runsServers } from '../../../core/contracts/traits.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { calibrationText } from '../../../results/store/calibration.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { findSystem } from '../../../run/catalogue/catalogue.js';
import { asWritten } from '../../../run/catalogue/parse-options.js';
import { type Flag, withOptions } from '../../../run/record/replay-command.js';
import { Calibrator, withCalibration } from '../../calibration/calibrate.js';
import { requireJobs, runCampaign } from '../../campaign.js';
import { type Campaign, createCampaign } from '../../campaign-files.js';
import { RunDrawer } from '../../drawing/draw-run.js';
import { FAMILIES } from '../../drawing/families.js';
import { requireFaultNames, sparedBy } from '../../drawing/left-out.js';
import { measureGuests } from '../../drawing/measure-guests.js';
import { type SearchEnvironment, type SearchOptions, searchFrame } from '../../search.js';
import { type TimeBudget, withBudget } from '../../time-budget.js';
import { RunSizes } from './clusters/run-sizes.js';
import { hasCostlyStart, ServerPace } from './clusters/simulated-servers.js';
import { type Guests, HuntStrategy, paceOf } from './hunt-strategy.js';

/**
 * Performs many short and different runs, and keeps a small run for each failure. It ends after the environment's `runs` or `budgetMs`.
 *
 * @param families another table, to measure what a family contributes
 * @throws AssayError for unknown names, bad options or an unusable backend, before the first run
 */
export async function hunt(options: SearchOptions, given: SearchEnvironment, families = FAMILIES): Promise<Campaign> {
  const environment = withBudget(given);
  const { catalogue, store, runs, budgetMs } = environment;
  requireJobs(environment);
  if (runs === undefined && budgetMs === undefined) {
    throw new AssayError('bad-argument', 'a hunt needs a number of runs or a time after which it ends');
  }
  const system = findSystem(options, catalogue);
  const systemOptions = asWritten(system.options, options.systemOptions);
  const { without = [] } = options;
  requireFaultNames(without, catalogue);
  const quarry = { ...options, systemOptions };
  const episodes = await hasCostlyStart(quarry, catalogue);
  const drawer = new RunDrawer({ ...quarry, episodes }, catalogue, families);
  await drawer.requirePossible(options.seed);
  const { backend, traits, hasGuests } = drawer.target;
  const flags: Flag[] = [['backend', backend]];
  if (options.workload) flags.push(['workload', withOptions(options.workload.name, options.workload.options)]);
  if (options.traces === false) flags.push(['without-traces']);
  if (without.length > 0) flags.push(['without', without.join(',')]);
  if (options.posixDisk) flags.push(['posix-disk']);
  const { calibration, startTimeoutMs } = options;
  if (startTimeoutMs) flags.push(['start-timeout', `${startTimeoutMs}ms`]);
  if (calibration) flags.push(['calibration', calibrationText(calibration)]);
  const frame = searchFrame('hunt', { ...options, backend }, flags, environment);
  const state = frame.hunt ?? { traces: options.traces, lastRun: 0, reached: [], leads: [] };
  const unwanted = without.map((name) => `${name} (left out by --without)`);
  const leftOut = [...new Set([...(frame.leftOut ?? []), ...unwanted, ...(await sparedBy(drawer.target))])];
  const serverPace = episodes ? await ServerPace.of(drawer, environment) : undefined;
  if (serverPace && noteProgram(state, serverPace.programHash)) state.timing = undefined;
  const guests = hasGuests && !episodes ? await prepareForGuests(state, drawer, options.seed, environment) : undefined;
  const { folder, record } = createCampaign(store, { ...frame, hunt: state, leftOut });
  const pace = paceOf(drawer.target, record.shard?.of ?? state.ends?.length ?? 1);
  record.command = withCalibration(record.command, record, catalogue);
  const servers = runsServers(traits)
    ? { record, startTimeoutMs, calibrator: new Calibrator(record, { calibration, startTimeoutMs }, catalogue) }
    : undefined;
  return runCampaign(
    folder,
    record,
    new HuntStrategy(state, options.seed, drawer, pace, environment.budget, {
      guests,
      servers,
      serverPace,
      given: calibration,
    }),
    environment,
  );
}

/** The largest share of the budget that is spent on measuring guests. */
const MEASURING_SHARE = 0.2;

/** Records the hash of the guests' program. Returns whether a resumed hunt has tested another one so far. */
function noteProgram(state: HuntState, programHash: string | undefined): boolean {
  const hasChanged = state.programHash !== undefined && programHash !== undefined && programHash !== state.programHash;
  if (hasChanged) state.changedAfter = state.lastRun;
  state.programHash = programHash ?? state.programHash;
  return hasChanged;
}

/** Measures the guests, and records their timing and the hash of their program in the state. */
async function prepareForGuests(
  state: HuntState,
  drawer: RunDrawer,
  seed: number,
  environment: SearchEnvironment & { readonly budget: TimeBudget },
): Promise<Guests | undefined> {
  const { signal, budget } = environment;
  const fromMs = budget.spentMs();
  const untilMs = fromMs + MEASURING_SHARE * budget.leftMs();
  const leftMs = () => untilMs - budget.spentMs();
  const { timing, programHash, cost, failing } = await measureGuests(drawer, seed, environment, leftMs);
  if (signal.aborted) return undefined;
  noteProgram(state, programHash);
  state.timing = timing;
  const sizes = new RunSizes(budget);
  sizes.learn(cost);
  return { first: failing, sizes, measuredMs: budget.spentMs() - fromMs };
}
