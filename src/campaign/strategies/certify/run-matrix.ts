import type { Nemesis } from '../../../core/contracts/nemesis.js';
import { areGuests } from '../../../core/contracts/node-traits.js';
import type { Abilities, System } from '../../../core/contracts/system.js';
import type { Workload } from '../../../core/contracts/workload.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, originOf, traitsOf, usualNemeses } from '../../../run/catalogue/catalogue.js';
import { workloadsFor } from '../../../run/plan/plan-run.js';
import { supportOf, untestedFaultsToReport } from '../../../run/plan/unsupported-faults.js';
import { onlyKnownOptions } from '../../drawing/option-space.js';
import { EFFORTS, type ProfileName } from './profiles.js';

type NemesisSpec = RunOptions['nemeses'][number];

/** One run of a campaign. */
export interface PlannedRun {
  readonly workload: string;
  readonly nemeses: readonly NemesisSpec[];
  readonly timeLimitMs: number;
  /** Index among the runs with the same workload and nemeses, which differ by their seeds. Default: 0. */
  readonly repetition?: number;
  /** A short name for its faults, unique among the runs of the same workload. Default: its nemeses. */
  readonly label?: string;
  /** Whether it has the machine to itself. Default: false. */
  readonly alone?: boolean;
  /** The user's workload options override these. */
  readonly workloadOptions?: Workload['atHighestRate'];
}

export interface RunMatrix {
  readonly runs: readonly PlannedRun[];
  /** Kinds of fault that the runs inject. */
  readonly kinds: readonly FaultKind[];
  /** Faults that the backend cannot inject, each with the reason. */
  readonly leftOut: readonly string[];
}

/**
 * The runs of a profile for one system on a backend that supports concurrent runs: workloads × nemeses × seeds.
 *
 * @param chosen the only workload. Default: those of the profile
 */
export function matrixOf(
  profile: ProfileName,
  backend: string,
  system: System,
  abilities: Abilities,
  catalogue: Catalogue,
  chosen?: Workload,
): RunMatrix {
  const traits = traitsOf(backend, catalogue);
  const pace = traits.virtualTime ? 'virtual' : 'waiting';
  const effort = EFFORTS[profile][pace];
  const workloads = offeredWorkloads(system, catalogue, chosen).filter(
    (workload, index) => effort.everyWorkload || index === 0 || originOf(workload) === 'folder',
  );
  const nemeses = usualNemeses(catalogue).map((nemesis) => ({
    name: nemesis.name,
    options: pace === 'waiting' ? forSlowNodes(nemesis) : areGuests(system, traits) ? forGuests(nemesis) : {},
    ...supportOf(nemesis, nemesis.options.parse({}), abilities),
  }));
  const possible = nemeses.filter(({ kinds }) => kinds.length > 0);
  const specs = possible.map(({ name, options }) => ({ name, options }));
  const combinations = combine(specs, ALONE[pace]);
  const runs = workloads.flatMap((workload) =>
    (workload.onlyTogether && !chosen ? combinations.slice(-1) : combinations).flatMap((combination) =>
      Array.from({ length: effort.seeds }, (_, repetition) => ({
        workload: workload.name,
        nemeses: combination,
        timeLimitMs: effort.timeLimitMs,
        repetition,
      })),
    ),
  );
  // List kinds of fault, not nemeses: a nemesis that lacks one kind may still inject others.
  const untested = nemeses.flatMap(({ leftOut }) => untestedFaultsToReport(leftOut));
  return {
    runs,
    kinds: [...new Set(possible.flatMap(({ kinds }) => kinds))],
    leftOut: [...new Set(untested.map(({ kind, reason }) => `${kind} on ${backend} (${reason})`))],
  };
}

/**
 * The workloads that the system can run, or only the chosen one. `register` comes first, because most systems offer it.
 */
export function offeredWorkloads(system: System, catalogue: Catalogue, chosen?: Workload): Workload[] {
  return (chosen ? [chosen] : workloadsFor(system, catalogue)).sort(
    (a, b) => Number(b.name === 'register') - Number(a.name === 'register') || a.name.localeCompare(b.name),
  );
}

/** Options of a nemesis that has a run to itself. */
const ALONE = { virtual: { duration: 'any' }, waiting: { interval: '3s' } } as const;

/**
 * Nemesis options for slow nodes. Their timing is not yet known at planning, so the faults outlast elections of 2 to 4
 * s. Clock jumps are small, because a node that takes its timeouts from the wall clock stalls for as long as the clock
 * went back.
 */
function forSlowNodes({ name }: Nemesis): NemesisSpec['options'] {
  return { duration: '5s', interval: '8s', ...(name === 'clock' && { kind: 'jump', jump: '4s' }) };
}

/** The cluster must recover while its traitors stay. */
function forGuests(nemesis: Nemesis): NemesisSpec['options'] {
  const { damagesFiles, options, name } = nemesis;
  if (name === 'byzantine' && originOf(nemesis) === 'assay') return { stay: 'true' };
  return damagesFiles ? onlyKnownOptions(options, { damage: 'usual' }) : {};
}

/**
 * The combinations of nemeses to run with. All nemeses at once come last.
 *
 * @param alone options for a nemesis that has a run to itself. Its faults may then be long; in a shared run, long
 * faults would starve the other nemeses.
 */
function combine(all: readonly NemesisSpec[], alone: NemesisSpec['options']): NemesisSpec[][] {
  const each = all.map(({ name, options }) => [{ name, options: { ...options, ...alone } }]);
  return [[], ...each, ...(all.length > 1 ? [[...all]] : [])];
}
