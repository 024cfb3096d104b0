import { count } from '../../../core/kernel/count.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { CampaignPlan, CampaignRecord, CampaignRun } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { isUncountedSample, unknownReasonOfListed } from '../../../results/verdict/tally.js';
import { mayRepeat } from '../../../results/verdict/unknowns.js';
import { type Catalogue, traitsOf } from '../../../run/catalogue/catalogue.js';
import { pluginArgument } from '../../../run/record/replay-command.js';
import { serverLimitsOf } from '../../calibration/server-limits.js';
import { nemesisFor } from '../../planner/sources/missing-evidence.js';
import type { CampaignStep } from './campaign-step.js';
import { undertestedFaultKinds } from './operations-under-faults.js';
import { SERVER_EFFORTS } from './profiles.js';
import { longRounds, timeForRounds } from './server-runs.js';

/** The maximum number of times that a run is repeated, and of runs that are added for one kind of fault. */
const MOST_AGAIN = 2;

/**
 * Returns the next run to add if the campaign's runs tested too little. That can happen by chance: no fault lasts long
 * enough to depose a leader, faults overlap so that no client is served, or a busy machine spoils a probe. Returns
 * undefined if nothing is missing, or if more runs would not change the verdict.
 *
 * @param faults the kinds of fault that must be tested. Empty while other planned runs, such as another shard's, may
 * still test them.
 */
export function nextForEvidence(
  steps: readonly CampaignStep[],
  faults: CampaignPlan['faults'],
  { runs, replaced = [], calibration }: Pick<CampaignRecord, 'runs' | 'replaced' | 'calibration'>,
  catalogue: Catalogue,
): CampaignStep | undefined {
  const repetitions = ({ title }: CampaignRun) => replaced.filter((run) => run.title === title).length;
  const wasUnlucky = (run: CampaignRun) => mayRepeat(unknownReasonOfListed(run), traitsOf(run.backend, catalogue));
  const open = runs.filter((run) => run.verdict !== 'valid' && !isUncountedSample(run));
  if (!open.every((run) => wasUnlucky(run) && repetitions(run) < MOST_AGAIN)) return undefined;
  const extras = (backend: string, kind: FaultKind) =>
    traitsOf(backend, catalogue).virtualTime ? [] : runsWithOnly(kind, backend, steps, catalogue, calibration);
  const [first] = open;
  if (first) {
    const all = [...steps, ...faults.flatMap(({ backend, kinds }) => kinds.flatMap((kind) => extras(backend, kind)))];
    const step = all.find(({ title }) => title === first.title);
    return step && { ...step, alone: true, options: { ...step.options, seed: hash32('again', first.seed) } };
  }
  const unused = undertestedFaultKinds(faults, runs).map(({ backend, kind }) =>
    extras(backend, kind).find(({ title }) => runs.every((run) => run.title !== title)),
  );
  return unused.includes(undefined) ? undefined : unused[0];
}

/** "1 inconclusive run was repeated: …" */
export function describeReplacedRuns(replaced: readonly CampaignRun[]): string {
  const ids = replaced.map(({ runId }) => runId).join(', ');
  return `${count(replaced.length, 'inconclusive run')} ${replaced.length === 1 ? 'was' : 'were'} repeated: ${ids}.`;
}

/**
 * Builds extra runs that test one kind of fault. They use a single nemesis: of those that inject this kind, the one
 * that injects the fewest other kinds.
 */
function runsWithOnly(
  kind: FaultKind,
  backend: string,
  steps: readonly CampaignStep[],
  catalogue: Catalogue,
  calibration: Calibration | undefined,
): CampaignStep[] {
  const planned = steps.map(({ options }) => options).filter((options) => options.backend === backend);
  const best = nemesisFor(
    kind,
    planned.flatMap(({ nemeses }) => nemeses.map(({ name }) => name)),
    catalogue,
  );
  const [like] = planned.toSorted((left, right) => left.rate - right.rate);
  if (best === undefined || like === undefined) return [];
  const { tempo } = serverLimitsOf(calibration ?? {});
  const isPaced = steps.some(({ paced, options }) => paced && options.backend === backend);
  const nemesis = isPaced ? { ...best, options: { ...best.options, ...longRounds(tempo) } } : best;
  const timeLimitMs = isPaced ? timeForRounds(tempo, SERVER_EFFORTS.quick.timeLimitMs) : like.timeLimitMs;
  return Array.from({ length: MOST_AGAIN }, (_, repetition) => {
    const title = `${like.workload} × ${pluginArgument(best.name, best.options)} (${backend}, added run ${repetition + 1})`;
    const options: RunOptions = { ...like, nemeses: [nemesis], timeLimitMs, seed: hash32(title, like.seed) };
    return { title, repetition, options, keeps: 'always', alone: true };
  });
}
