import { nodeTraitsOf } from '../../../core/contracts/node-traits.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { Random } from '../../../core/kernel/random.js';
import { episodesIn, type RunOptions } from '../../../results/store/run-record.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { RUN_DEFAULTS } from '../../../run/plan/defaults.js';
import { planRun } from '../../../run/plan/plan-run.js';
import { grants, inEpisodes } from './draw-episodes.js';
import { exposed, exposingOutline, withSecondFault } from './exposure.js';
import { type Cluster, type Drawn, drawSwarm, FAMILIES, type Family, type Need } from './families.js';
import { firstRun } from './first-run.js';
import { drawsTinyLimits, drawWorkload, freshRun, wishesOf } from './fresh-run.js';
import { PossibleRuns } from './possible-runs.js';
import { PURSUITS } from './schedules/contested.js';
import type { DirectedSchedule } from './schedules/notation.js';
import { type Quarry, Target } from './target.js';
import { withRoomForFaults } from './telling-runs.js';

/** After this many impossible draws, the system's options fall back to their defaults. */
const MAX_DRAWINGS = 20;

/** What is not left to chance in a fresh run. */
interface Wanted {
  /** Whether the system's options keep their defaults. Default: false. */
  readonly hasDefaults?: boolean;
  /** The run of which this is a later episode. Its cluster is given. */
  readonly within?: Drawn;
  /** Default: the table. */
  readonly families?: readonly Family[];
  /** Where in the table the first family lies, from 0 to 1. */
  readonly first?: number | undefined;
}

/** One try at a run. The last one has the system's defaults, so that it is possible if any run is. */
type Drawing = (random: Random, isLast: boolean) => Drawn | Promise<Drawn>;

/** Draws the runs of a hunt. The same seed gives the same run whatever was drawn before, until the target is measured. */
export class RunDrawer {
  readonly target: Target;
  private surveyed: Promise<PossibleRuns> | undefined;

  constructor(quarry: Quarry, catalogue: Catalogue) {
    this.target = new Target(quarry, catalogue);
  }

  possible(): Promise<PossibleRuns> {
    this.surveyed ??= PossibleRuns.of(this.target);
    return this.surveyed;
  }

  /** @throws AssayError if no run is possible */
  async draw(seed: number, families = FAMILIES): Promise<RunOptions> {
    return (await this.drawNamed(seed, { families })).run;
  }

  /** Like {@link draw}, and names the families that it took. */
  async drawNamed(seed: number, { families = FAMILIES, first }: Wanted = {}): Promise<Drawn> {
    const drawn = await this.whole(seed, { families, first });
    if (!this.target.quarry.episodes) return drawn;
    const drawEpisode = (among: readonly Family[], random: Random) =>
      this.fresh(random, { families: among, within: drawn });
    return inEpisodes(drawn, { families, drawEpisode, possible: await this.possible() });
  }

  /** @throws AssayError if no run is possible */
  async requirePossible(seed: number): Promise<void> {
    await this.whole(seed, {});
  }

  /** A run with this schedule. If that is impossible, a run with any other. */
  async drawWith(schedule: DirectedSchedule, seed: number): Promise<RunOptions> {
    const isPossible = await (await this.possible()).oneOf([schedule], new Random(seed));
    return this.draw(seed, isPossible ? only([schedule]) : FAMILIES);
  }

  /**
   * The first run of a hunt with episodes.
   *
   * @param seed chooses the episodes after those that measure. Undefined: the run has none.
   */
  async drawFirst(seed: number | undefined): Promise<RunOptions> {
    return firstRun(await this.possible(), seed);
  }

  /** A run that cuts off one leader after another, to measure elections. `haste` speeds up everything in it. */
  async drawMeasuring(seed: number, haste = 1): Promise<RunOptions> {
    const pace = { duration: `${6 / haste}s`, interval: `${3 / haste}s` };
    const measuring = {
      nemeses: [{ name: 'partition', options: { shape: 'isolate-leader', ...pace } }],
      timeLimitMs: 20_000 / haste,
      rate: 25 * haste,
      // Enough clients that one is free even while all the others wait for the former leader.
      concurrency: 135,
      operationTimeoutMs: RUN_DEFAULTS.operationTimeoutMs / haste,
    };
    const drawing: Drawing = async (random) =>
      changed(await this.fresh(random, { families: [], hasDefaults: true }), measuring);
    // Only a partition shows how long an election takes, so this run has one even if the user excluded partitions.
    return (await this.firstPossible(seed, drawing, [])).run;
  }

  /** Changes up to two things in the options of an earlier run, and its seed. */
  async vary(earlier: RunOptions, seed: number): Promise<RunOptions> {
    // Another seed makes other runs of the same episodes.
    if (episodesIn(earlier) > 0) return { ...earlier, seed };
    const varied = await this.firstTelling(seed, async (random, isLast) => {
      if (isLast) return again(earlier);
      const { run: fresh } = await this.fresh(random.fork('fresh'), {});
      const changes = Array.from({ length: random.int(0, 2) }, () => random.pick(partsOf(fresh)));
      return again(Object.assign({ ...earlier }, ...changes));
    });
    return varied.run;
  }

  /** Follows up a warning: keeps the run's size and network, and cuts off each leader before it can repair its mistake. */
  async pursue(earlier: RunOptions, seed: number): Promise<RunOptions> {
    const pursuit = await this.firstPossible(seed, async (random, isLast) => {
      if (isLast) return again(earlier);
      const fresh = await this.fresh(random, { families: only(PURSUITS) });
      const network = earlier.nemeses.filter(({ name }) => name === 'packet');
      if (network.length === 0 || random.fork('network').chance(0.5)) return fresh;
      const cuts = fresh.run.nemeses.filter(({ name }) => name !== 'packet');
      return changed(fresh, { nodes: earlier.nodes, nemeses: [...cuts, ...network] });
    });
    return pursuit.run;
  }

  /** Repeats an earlier run until the given order of messages occurs, and then injects a second fault. */
  async aim(earlier: RunOptions, order: string, seed: number): Promise<RunOptions> {
    const possible = await this.possible();
    const drawing: Drawing = (random, isLast) =>
      again(isLast ? earlier : withSecondFault(earlier, order, possible, random));
    return { ...(await this.firstTelling(seed, drawing)).run, seed: earlier.seed };
  }

  private whole(seed: number, given: Wanted): Promise<Drawn> {
    let wanted = given;
    return this.firstTelling(seed, async (random, isLast) => {
      const fresh = await this.fresh(random, isLast ? { hasDefaults: true } : wanted);
      // If this run is impossible, its first family may be the reason.
      wanted = { ...wanted, first: undefined };
      if (isLast || !this.target.isBlind) return fresh;
      return changed(fresh, exposed(fresh.run, await this.possible(), random.fork('exposure')));
    });
  }

  private async fresh(random: Random, wanted: Wanted): Promise<Drawn> {
    const { families = FAMILIES, first, hasDefaults = false, within } = wanted;
    const { target } = this;
    const nodes = within?.run.nodes ?? random.fork('nodes').pick(target.sizes());
    const workload = drawWorkload(target, random.fork('workload'));
    const possible = await this.possible();
    const suits = (schedule: DirectedSchedule) => !within || grants(within, wishesOf(schedule), possible);
    const cluster = { ...clusterOf(possible, nodes, workload.name), suits };
    const { schedule, families: names } = await drawSwarm(families, cluster, random.fork('families'), first);
    const hasTinyLimits = target.isVariable && !hasDefaults && drawsTinyLimits(target, schedule, random);
    const outline = { nodes, workload, schedule, hasDefaults, hasTinyLimits, systemOptions: within?.run.systemOptions };
    const run = freshRun(target, target.isBlind ? exposingOutline(outline, target, random) : outline, random);
    return { run, families: names, hasTinyLimits };
  }

  /** Like {@link firstPossible}, but also adjusts the run so that it yields enough evidence. */
  private async firstTelling(seed: number, drawing: Drawing): Promise<Drawn> {
    const drawn = await this.firstPossible(seed, async (random, isLast) => {
      const tried = await drawing(random, isLast);
      return changed(tried, withRoomForFaults(tried.run));
    });
    return this.target.traits.virtualTime
      ? changed(drawn, await (await this.possible()).withEvidence(drawn.run))
      : drawn;
  }

  /** Draws until the run is possible: options may exclude each other, and a system may refuse some of them. */
  private async firstPossible(seed: number, drawing: Drawing, without?: readonly string[]): Promise<Drawn> {
    const possible = await this.possible();
    for (let attempt = 1; ; attempt++) {
      const drawn = await drawing(new Random(seed).fork(`drawing ${attempt}`), attempt === MAX_DRAWINGS);
      const run = await possible.tolerable({ ...drawn.run, seed }, without);
      if (run && (run.nemeses.length > 0 || attempt > MAX_DRAWINGS / 2)) return { ...drawn, run };
      if (attempt === MAX_DRAWINGS) {
        // Let `planRun` throw the reason why even a run with the defaults is impossible.
        await planRun({ ...drawn.run, seed }, this.target.catalogue);
        throw new AssayError('bad-option', `no run of ${this.target.system.name} is possible with these options`);
      }
    }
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
    'many-runs': target.traits.virtualTime && !adapts,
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

function only(schedules: readonly DirectedSchedule[]): readonly Family[] {
  return [{ name: 'given', weight: 1, needs: [], schedules }];
}

function again(run: RunOptions): Drawn {
  return { run, families: [] };
}

function changed(drawn: Drawn, options: Partial<RunOptions>): Drawn {
  return { ...drawn, run: { ...drawn.run, ...options } };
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
