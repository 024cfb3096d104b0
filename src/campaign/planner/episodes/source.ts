import type { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import type { ClusterShape } from '../../drawing/families.js';
import type { ScheduleTemplate } from '../../drawing/schedules/notation.js';

/** The name under which the runs with episodes of several sources are counted. */
export const MIXED_RUNS = 'mixed runs';

/** Proposes episodes, or whole runs if they need a cluster or a workload of their own. */
export interface EpisodeSource {
  readonly name: string;
  /** Its part of the CPU time, relative to the other sources that have something for the cluster. */
  readonly share: number;
  /** So many of its episodes do not count against that share, and so come early. */
  readonly headStart?: number;
  /** Whether it lists the most promising first. Default: equally tried scenarios come in a random order. */
  readonly isOrdered?: true;
  /** The search takes the least tried one that is possible. */
  scenarios?(context: SourceContext): readonly Scenario[] | Promise<readonly Scenario[]>;
  runs?(context: SourceContext): Promise<readonly ProposedRun[]>;
}

/** The names under which something counts as tried. */
export interface TallyNames {
  /** How reports call it. Several scenarios may have one name. Absent: they do not list it. */
  readonly name?: string | undefined;
  /** What else is counted. Among scenarios whose names were tried equally often, the first part decides, and so on. */
  readonly parts?: readonly string[];
}

export interface Scenario extends TallyNames {
  readonly schedule: ScheduleTemplate;
  /** Whether it comes before the source's other scenarios that were tried equally often. Default: false. */
  readonly isFirst?: boolean;
}

export interface ProposedRun extends TallyNames {
  /** Undefined if the cluster cannot have it. */
  readonly run: RunOptions | undefined;
}

export function tallyNamesOf({ name, parts = [] }: TallyNames): readonly string[] {
  return name === undefined ? parts : [name, ...parts];
}

export interface SourceContext extends ClusterShape {
  readonly drawer: RunDrawer;
  readonly seed: number;
  readonly random: Random;
  /** The earlier runs that reached something new. */
  readonly leads: HuntState['leads'];
  /** How many episodes cost as much as a start of the cluster. Undefined: not measured yet. */
  readonly startCost?: number | undefined;
  /** How many episodes have had this name or part. */
  tried(name: string): number;
}
