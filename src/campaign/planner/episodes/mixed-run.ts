import type { Steps } from '../../../core/contracts/scenario-steps.js';
import type { Workload } from '../../../core/contracts/workload.js';
import { Random } from '../../../core/kernel/random.js';
import type { Shard } from '../../../results/store/campaign-record.js';
import { episodeNumbers, type RunOptions } from '../../../results/store/run-record.js';
import type { EpisodeSources } from '../../../results/store/sources.js';
import { drawAuditCrash } from '../../drawing/audits.js';
import {
  type Episode,
  EpisodeDrawer,
  episodeCountFor,
  nemesesOfEpisodes,
  withEpisodes,
  withFewKeys,
} from '../../drawing/draw-episodes.js';
import { type RunOutline, runPreferencesOf } from '../../drawing/fresh-run.js';
import { tableOf } from '../../drawing/scenario-table.js';
import { usersWorkloadsOf } from '../../drawing/users-plugins.js';
import type { Origin, Plan, TallyNames } from '../source.js';
import {
  type EpisodeSource,
  MIXED_RUNS,
  nameOfSize,
  type ProposedEpisode,
  proposalsOf,
  type SourceContext,
  tallyNamesOf,
} from './episode-source.js';
import { OPEN_LEADS, sourcesFor } from './shares.js';
import { meanEpisodeWork, tallyPlanned } from './tally.js';

/** Of each five runs, these have another workload than the main one. */
const OTHER_WORKLOAD = [false, true, false, false, true];

/** The chance that a due source may take a whole run. Without this limit, one that is far behind would take many in a row. */
const WHOLE_RUN_CHANCE = 0.6;

interface Given extends Pick<SourceContext, 'drawer' | 'seed' | 'leads' | 'remembered'> {
  /** Shards begin with different workloads and sizes, and share each head start. */
  readonly shard: Shard;
  /** Leaves out what would repeat a failure. */
  readonly avoiding: (run: RunOptions) => Promise<RunOptions>;
}

/** The plan of a run whose episodes all come from one source. */
export function planOf(source: string, run: RunOptions, names: TallyNames = {}): Plan {
  const later = episodeNumbers(run).slice(1);
  return { options: run, origins: [{ source, ...names }, ...later.map(() => ({ source }))] };
}

/**
 * Plans one run. Each episode comes from the source that is furthest behind its share of the time. The first one chooses
 * the system's options, so a source that suits few runs soon gets one of its own.
 */
export class MixedRun {
  private readonly random: Random;
  private readonly outline: Pick<RunOutline, 'nodes' | 'workload'>;
  private readonly episodes: (Episode & Origin)[] = [];
  /** Undefined before the first episode. */
  private begun: EpisodeDrawer | undefined;

  constructor(
    private readonly given: Given,
    private sources: EpisodeSources,
  ) {
    const { target } = given.drawer;
    const plain = target.plain(0);
    const main = target.workloadOf(plain);
    const sizes = target.sizes();
    const offset = given.shard.index - 1;
    const turn = offset + Math.round(sources.tried[MIXED_RUNS] ?? 0);
    const own = usersWorkloadsOf(target);
    // Of equally tried workloads, the user's come first. Those with keys follow, because their sparse load is cheaper.
    const rankOf = (each: Workload): number =>
      3 * (sources.tried[`workload ${each.name}`] ?? 0) + (own.includes(each) ? 0 : withFewKeys(plain, each) ? 1 : 2);
    const [other = main] = target.workloads
      .filter((each) => each !== main)
      .sort((left, right) => rankOf(left) - rankOf(right));
    const workload = OTHER_WORKLOAD[turn % OTHER_WORKLOAD.length] ? other : main;
    // A scenario may have asked for another size than the one that was due. The first shard adds half a run to each size, so
    // that it begins with the commonest, which is the cheapest.
    const added = offset === 0 ? 0.5 : 0;
    const shareUsed = (size: number): number =>
      (added + (sources.tried[nameOfSize(size)] ?? 0)) / sizes.filter((each) => each === size).length;
    const inTurn = [...sizes.slice(offset % sizes.length), ...sizes];
    const [nodes = plain.nodes] = inTurn.sort((left, right) => shareUsed(left) - shareUsed(right));
    this.outline = { nodes, workload };
    this.random = new Random(given.seed).fork('sources');
  }

  /** Undefined if no source has anything for the cluster. */
  async plan(): Promise<Plan | undefined> {
    const mayBeWhole = this.random.chance(WHOLE_RUN_CHANCE);
    for (const source of this.dueSources()) {
      const whole = mayBeWhole && (await this.wholeRunOf(source));
      if (whole) return whole;
      if (await this.addFrom(source)) break;
    }
    if (!this.begun) return undefined;
    for (let index = 1; index < episodeCountFor(this.begun.run); index++)
      for (const source of this.dueSources()) if (await this.addFrom(source)) break;
    const { run, episodes } = await withEpisodes(this.begun.run, this.episodes, await this.given.drawer.possible());
    return episodes.length > 0 ? { options: run, origins: episodes } : undefined;
  }

  /** Sorts the sources by their work per share. Half an episode is added, so that large shares come first at the start. */
  private dueSources(): EpisodeSource[] {
    const { sources, given, random } = this;
    const used = ({ name, share, headStart = 0, atOnce = 0 }: EpisodeSource): number => {
      const { work = 0, episodes = 0 } = sources.bySource[name] ?? {};
      if (episodes - given.remembered.episodesOf(name) < atOnce) return -Number.MAX_VALUE;
      return (work + meanEpisodeWork(sources) * (0.5 - headStart / given.shard.of)) / share;
    };
    const all = sourcesFor(given.drawer.target).filter(
      ({ name }) => name !== OPEN_LEADS || given.remembered.hasOpenLeads,
    );
    return random.shuffle(all).sort((left, right) => used(left) - used(right));
  }

  private async context(): Promise<SourceContext> {
    const { given, random, begun, outline } = this;
    const cluster = await given.drawer.clusterOf(begun?.run ?? { ...outline, workload: outline.workload.name });
    const { startCost } = this.sources;
    return { ...given, ...cluster, random, startCost, tried: (name) => this.sources.tried[name] ?? 0 };
  }

  private async wholeRunOf(source: EpisodeSource): Promise<Plan | undefined> {
    const context = await this.context();
    for (const { run, ...names } of leastTriedFirst((await source.runs?.(context)) ?? [], source, context))
      if (run && (await this.given.avoiding(run)).nemeses.length === run.nemeses.length)
        return planOf(source.name, run, names);
    return undefined;
  }

  /** Adds the least tried of the source's scenarios that the run can have in full. Returns false if there is none. */
  private async addFrom(source: EpisodeSource): Promise<boolean> {
    const context = await this.context();
    const { possible, random } = context;
    for (const scenario of leastTriedFirst(await proposalsOf(source, context), source, context)) {
      const { name, parts = [], schedule } = scenario;
      // The source's other scenarios may need another cluster, and this one must not use up their time.
      if (parts.length === 0 && this.episodes.some((each) => each.name === name)) continue;
      if (!(await possible.firstOf([schedule]))) continue;
      const drawer = this.begun ?? (await this.beginWith(schedule));
      if (!drawer.suits(schedule)) continue;
      const faults = drawer.faultsOf(schedule, this.episodes.length);
      const alone = await possible.tolerable({ ...drawer.run, nemeses: nemesesOfEpisodes([{ nemeses: faults }]) });
      if (!alone || (await this.given.avoiding(alone)).nemeses.length < faults.length) continue;
      const nemeses = await drawer.audited(faults, drawAuditCrash(faults, this.sources.startCost, random));
      const ofRun = this.begun
        ? []
        : [MIXED_RUNS, nameOfSize(drawer.run.nodes), `workload ${this.outline.workload.name}`];
      const origin = { source: source.name, name, parts: [...parts, ...ofRun] };
      this.episodes.push({ nemeses, ...origin });
      this.sources = tallyPlanned(this.sources, [origin]);
      this.begun = drawer;
      return true;
    }
    return false;
  }

  private async beginWith(schedule: Steps): Promise<EpisodeDrawer> {
    const { outline } = this;
    const { drawer, seed } = this.given;
    const nodes = runPreferencesOf(schedule).nodes ?? outline.nodes;
    // That run has no episodes yet, and so cannot restrict its load.
    const table = tableOf([
      schedule.map(({ options: { load: _, ...options }, ...rest }) => ({ ...rest, options, nodes })),
    ]);
    return new EpisodeDrawer(await drawer.firstPossible(seed, { table, outline }), await drawer.possible(), {
      startCost: this.sources.startCost,
    });
  }
}

function leastTriedFirst<Item extends TallyNames & Pick<ProposedEpisode, 'isFirst'>>(
  items: readonly Item[],
  { isOrdered }: EpisodeSource,
  { random, tried }: SourceContext,
): Item[] {
  return (isOrdered ? items : random.shuffle(items)).toSorted((left, right) => {
    const others = tallyNamesOf(right).map(tried);
    return (
      tallyNamesOf(left)
        .map((name, index) => tried(name) - (others[index] ?? 0))
        .find(Boolean) ?? Number(right.isFirst ?? false) - Number(left.isFirst ?? false)
    );
  });
}
