import type { Steps } from '../../../core/contracts/scenario-steps.js';
import type { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { withoutSpareSteps } from '../../drawing/draw-steps.js';
import type { ClusterShape } from '../../drawing/scenario-table.js';
import { variantsOf } from '../../drawing/scenario-table.js';
import type { TallyNames } from '../source.js';
import type { Remembered } from './remembered.js';

/** The name under which the runs with episodes of several sources are counted. */
export const MIXED_RUNS = 'mixed runs';

/** The name under which the runs with so many nodes are counted. */
export function nameOfSize(nodes: number): string {
  return `${nodes} nodes`;
}

/** Proposes episodes, or whole runs if they need a cluster or a workload of their own. */
export interface EpisodeSource {
  readonly name: string;
  /** Its part of the CPU time, relative to the other sources that have something for the cluster. */
  readonly share: number;
  /** So many of its episodes do not count against that share, and so come early. */
  readonly headStart?: number;
  /** So many of its episodes come before those of all other sources. Default: 0. */
  readonly atOnce?: number;
  /** Whether it lists the most promising first. Default: equally tried scenarios come in a random order. */
  readonly isOrdered?: true;
  /** Generates the faults of episodes. Default: those of the scenarios that name this source, unless it has `runs`. */
  generate?(context: SourceContext): Promise<readonly ProposedEpisode[]>;
  runs?(context: SourceContext): Promise<readonly ProposedRun[]>;
}

export interface ProposedEpisode extends TallyNames {
  readonly schedule: Steps;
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
  readonly remembered: Remembered;
  /** How many episodes cost as much as a start of the cluster. Undefined: not measured yet. */
  readonly startCost?: number | undefined;
  /** How many episodes have had this name or part, on all nights. */
  tried(name: string): number;
}

/** What the source has for the next episode. The scenarios of a source take turns, and so do the variants of each. */
export async function proposalsOf(source: EpisodeSource, context: SourceContext): Promise<readonly ProposedEpisode[]> {
  if (source.generate || source.runs) return (await source.generate?.(context)) ?? [];
  return context.drawer.table
    .filter((scenario) => scenario.source === source.name)
    .flatMap((scenario) => {
      const { name, isFirst = false } = scenario;
      const variants = variantsOf(scenario, context, context.random);
      const partsOf = (index: number) => (variants.length > 1 ? [`${name} ${index}`] : []);
      return variants.map((steps, index) => ({
        name,
        isFirst,
        parts: partsOf(index),
        schedule: withoutSpareSteps(steps),
      }));
    });
}
