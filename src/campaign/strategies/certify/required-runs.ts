import { hash32 } from '../../../core/kernel/hash.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { CampaignRun } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { pluginArgument } from '../../../run/record/replay-command.js';
import { BASELINE_MS, serverLimitsOf } from '../../calibration/server-limits.js';
import { formatMs } from '../../drawing/option-space.js';
import { nemesisFor } from '../../planner/sources/missing-evidence.js';
import type { RunRequest } from '../../runs/run-request.js';

/** A run whose workload and faults a profile fixes. */
export interface RequiredRun extends RunRequest {
  readonly keeps: 'always';
  /** Index among the runs that differ by their seeds alone. */
  readonly repetition: number;
  /**
   * Only for runs on servers, whose `options` are not yet calibrated. `label` names the run's faults, and `optionsFor`
   * returns the options for a given calibration.
   */
  readonly paced?: { readonly label: string; optionsFor(calibration: Calibration): RunOptions };
}

/** The run, scaled to this calibration if it is one on servers. */
function atPace(run: RequiredRun, calibration: Calibration = {}): RequiredRun {
  return run.paced ? { ...run, options: run.paced.optionsFor(calibration) } : run;
}

/** The most repetitions of a run that has tested too little, and the most runs that are added for one kind of fault. */
const MOST_FOR_EVIDENCE = 4;

/** The most repetitions of a run that the machine has spoilt. */
const MOST_FOR_MACHINE = 2;

/** The minimum duration of an added run on servers. */
const ADDED_RUN_MS = 30_000;

export function mostRepetitionsOf(run: CampaignRun): number {
  return hasThinEvidence(run) ? MOST_FOR_EVIDENCE : MOST_FOR_MACHINE;
}

function hasThinEvidence(run: CampaignRun): boolean {
  return run.doubt?.reason === 'thin-evidence';
}

/**
 * The run at the measured pace.
 *
 * @param after a try of it that tested too little
 * @param repetitions how many came before that try
 */
export function requestOf(
  required: RequiredRun,
  calibration: Calibration | undefined,
  after?: CampaignRun,
  repetitions = 0,
): RunRequest {
  const { repetition: _, paced: __, ...run } = atPace(required, calibration);
  if (!after) return run;
  // If another seed has not helped, the run may be too short for this system.
  const timeLimitMs = run.options.timeLimitMs * (hasThinEvidence(after) ? 1 + repetitions : 1);
  return { ...run, alone: true, options: { ...run.options, timeLimitMs, seed: hash32('again', after.seed) } };
}

/**
 * The runs that may be added for an undertested kind of fault. They have a single nemesis, which one of
 * the `required` runs has too.
 */
export function addedRuns(
  { kind, backend }: { readonly kind: FaultKind; readonly backend: string },
  required: readonly RequiredRun[],
  catalogue: Catalogue,
  calibration: Calibration = {},
): RequiredRun[] {
  const own = required.filter(({ options }) => options.backend === backend);
  const planned = own.map((run) => atPace(run, calibration).options);
  const names = planned.flatMap(({ nemeses }) => nemeses.map(({ name }) => name));
  const best = nemesisFor(kind, names, catalogue);
  const [like] = planned.toSorted((left, right) => left.rate - right.rate);
  if (best === undefined || like === undefined) return [];
  const faults = own.some(({ paced }) => paced) ? inLongRounds([best], calibration, ADDED_RUN_MS) : { nemeses: [best] };
  return Array.from({ length: MOST_FOR_EVIDENCE }, (_, repetition) => {
    const title = `${like.workload} × ${pluginArgument(best.name, best.options)} (${backend}, added run ${repetition + 1})`;
    const options: RunOptions = { ...like, ...faults, seed: hash32(title, like.seed) };
    return { title, repetition, options, keeps: 'always', mustStrikeLeader: true, alone: true };
  });
}

/**
 * Rounds in which a fault lasts four election times, followed by an equally long gap. The time limit fits three of
 * them, and is at least `leastMs`.
 */
export function inLongRounds(
  nemeses: RunOptions['nemeses'],
  calibration: Calibration,
  leastMs: number,
): Pick<RunOptions, 'nemeses' | 'timeLimitMs'> {
  const { tempo } = serverLimitsOf(calibration);
  const time = formatMs(4 * BASELINE_MS * tempo);
  return {
    nemeses: nemeses.map(({ name, options }) => ({ name, options: { ...options, duration: time, interval: time } })),
    timeLimitMs: Math.max(leastMs, 1000 * Math.ceil((24 * BASELINE_MS * tempo) / 1000)),
  };
}
