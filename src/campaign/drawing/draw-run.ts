import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { Random } from '../../core/kernel/random.js';
import { episodesIn, type RunOptions } from '../../results/store/run-record.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import { grantsOf, inEpisodes } from './draw-episodes.js';
import { exposed, exposingOutline } from './exposure.js';
import { type Cluster, FAMILIES, type Family, type Need, onlyFamily } from './families.js';
import { again, changed, type Drawn, drawsTinyLimits, drawWorkload, freshRun, wishesOf } from './fresh-run.js';
import { type Drawing, PossibleRuns } from './possible-runs.js';
import type { DirectedSchedule, Wishes } from './schedules/notation.js';
import { drawSwarm } from './swarm.js';
import { type Quarry, Target } from './target.js';

/** What is not left to chance in a fresh run. */
interface Wanted {
  /** Whether the system's options keep their defaults. Default: false. */
  readonly hasDefaults?: boolean;
  /** The run of which this is a later episode. Its cluster is given. */
  readonly within?: { readonly run: RunOptions; readonly grants: (wishes: Wishes) => boolean };
  /** Default: the drawer's. */
  readonly families?: readonly Family[];
  /** Where in the table the first family lies, from 0 to 1. */
  readonly first?: number | undefined;
}

/** Draws the runs of a hunt. The same seed gives the same run whatever was drawn before, until the target is measured. */
export class RunDrawer {
  readonly target: Target;
  private surveyed: Promise<PossibleRuns> | undefined;

  constructor(
    quarry: Quarry,
    catalogue: Catalogue,
    readonly families = FAMILIES,
  ) {
    this.target = new Target(quarry, catalogue);
  }

  possible(): Promise<PossibleRuns> {
    this.surveyed ??= PossibleRuns.of(this.target);
    return this.surveyed;
  }

  /** @throws AssayError if no run is possible */
  async draw(seed: number, families = this.families): Promise<RunOptions> {
    return (await this.drawNamed(seed, { families })).run;
  }

  /** Like {@link draw}, and names the families that it took. */
  async drawNamed(seed: number, { families = this.families, first }: Wanted = {}): Promise<Drawn> {
    const drawn = await this.whole(seed, { families, first });
    if (!this.target.quarry.episodes) return drawn;
    const possible = await this.possible();
    const within = { run: drawn.run, grants: await grantsOf(drawn, possible) };
    const drawEpisode = (among: readonly Family[], random: Random) => this.fresh(random, { families: among, within });
    return inEpisodes(drawn, { families, drawEpisode, possible });
  }

  /** @throws AssayError if no run is possible */
  async requirePossible(seed: number): Promise<void> {
    await this.whole(seed, {});
  }

  /** A run with this schedule. If that is impossible, a run with any other. */
  async drawWith(schedule: DirectedSchedule, seed: number): Promise<RunOptions> {
    const isPossible = await (await this.possible()).oneOf([schedule], new Random(seed));
    return this.draw(seed, isPossible ? onlyFamily([schedule]) : this.families);
  }

  /** Changes up to two things in the options of an earlier run, and its seed. */
  async vary(earlier: RunOptions, seed: number): Promise<RunOptions> {
    // Another seed makes other runs of the same episodes.
    if (episodesIn(earlier) > 0) return { ...earlier, seed };
    const drawing: Drawing = async (random, isLast) => {
      if (isLast) return again(earlier);
      const { run: fresh } = await this.fresh(random.fork('fresh'), {});
      const changes = Array.from({ length: random.int(0, 2) }, () => random.pick(partsOf(fresh)));
      return again(Object.assign({ ...earlier }, ...changes));
    };
    return (await (await this.possible()).firstTelling(seed, drawing)).run;
  }

  /** One try at a fresh run, which may be impossible. */
  async fresh(random: Random, wanted: Wanted): Promise<Drawn> {
    const { families = this.families, first, hasDefaults = false, within } = wanted;
    const { target } = this;
    const nodes = within?.run.nodes ?? random.fork('nodes').pick(target.sizes());
    const workload = drawWorkload(target, random.fork('workload'));
    const possible = await this.possible();
    const suits = (schedule: DirectedSchedule) => within?.grants(wishesOf(schedule)) ?? true;
    const cluster = { ...clusterOf(possible, nodes, workload.name), suits };
    const { schedule, families: names } = await drawSwarm(families, cluster, random.fork('families'), first);
    const hasTinyLimits = target.isVariable && !hasDefaults && drawsTinyLimits(target, schedule, random);
    const outline = { nodes, workload, schedule, hasDefaults, hasTinyLimits, systemOptions: within?.run.systemOptions };
    const run = freshRun(target, target.isBlind ? exposingOutline(outline, target, random) : outline, random);
    return { run, families: names, hasTinyLimits };
  }

  private async whole(seed: number, given: Wanted): Promise<Drawn> {
    const possible = await this.possible();
    let wanted = given;
    return possible.firstTelling(seed, async (random, isLast) => {
      const fresh = await this.fresh(random, isLast ? { hasDefaults: true } : wanted);
      // If this run is impossible, its first family may be the reason.
      wanted = { ...wanted, first: undefined };
      if (isLast || !this.target.isBlind) return fresh;
      return changed(fresh, exposed(fresh.run, possible, random.fork('exposure')));
    });
  }
}

function clusterOf(possible: PossibleRuns, nodes: number, workload: string): Omit<Cluster, 'suits'> {
  const { target } = possible;
  const { adapts, hasGuests, system, scale } = target;
  const hasLeader = !target.hasNoLeader({ workload });
  const hasDisk = hasGuests && possible.supports('power');
  const facts: Readonly<Record<Need, boolean>> = {
    leader: hasLeader,
    successor: hasLeader && nodes >= 3,
    'cheap-runs': target.traits.virtualTime || adapts,
    program: adapts,
    'no-disk': adapts && !hasDisk && !target.quarry.episodes,
    messages: hasDisk && nodeTraitsOf(system).program !== undefined,
    servers: scale.highestRate !== undefined,
    'no-traces': target.isBlind,
    traitors: possible.supports('byzantine'),
    'no-traitors': !possible.supports('byzantine'),
    'promised-service': !adapts || (hasGuests && system.steadiness !== undefined),
  };
  return { has: (need) => facts[need], possible };
}

/** The groups of options that depend on each other, and so change together. */
function partsOf(run: RunOptions): Partial<RunOptions>[] {
  const { nodes, systemOptions, workload, workloadOptions, nemeses, timeLimitMs, concurrency, rate } = run;
  return [
    { nodes },
    { systemOptions },
    { workload, workloadOptions },
    { nemeses },
    { nemeses, timeLimitMs, rate },
    { timeLimitMs, rate },
    { concurrency },
  ];
}
