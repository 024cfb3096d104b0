import { hash32 } from '../../../core/kernel/hash.js';
import { Random } from '../../../core/kernel/random.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { CUT_OFF } from '../../../run/cut-off.js';
import type { Calibrator } from '../../calibration/calibrate.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { timingOf } from '../../drawing/measure-guests.js';
import { measuringRun } from '../../drawing/measuring-run.js';
import { electionMsOf } from '../../drawing/scales.js';
import { placeInTable } from '../../drawing/swarm.js';
import type { Target } from '../../drawing/target.js';
import type { RunRequest } from '../../run-request.js';
import { isInterrupted, type RunSummary, type Warned } from '../../run-summary.js';
import type { Peek, Strategy, Turn } from '../../strategy.js';
import type { TimeBudget } from '../../time-budget.js';
import { firstRun } from './clusters/first-run.js';
import { costOf, type RunSizes, shortened } from './clusters/run-sizes.js';
import type { ServerPace } from './clusters/simulated-servers.js';
import { tourOfWorkloads } from './clusters/workload-tour.js';
import { CONTINUATIONS } from './follow-ups/continuations.js';
import { HUNT_RULES } from './hunt-rules.js';
import { type Horizon, Lessons } from './lessons.js';

interface Pace extends Horizon {
  /** Consecutive runs take turns among this many shares, which shards divide among themselves. */
  readonly shares: number;
  /**
   * The hunt stops after this many consecutive harness failures, such as an image that cannot be built, because further
   * runs would fail too.
   */
  readonly mostErrors: number;
}

const REPLAYABLE = { ahead: 64, varied: 0.5, mostErrors: Number.POSITIVE_INFINITY } as const;

/** A hunt of guests makes only a few hundred runs, so it must learn soon, and from all of them. Few runs vary earlier ones. */
const GUESTS = { ...REPLAYABLE, ahead: 24, lanes: 1, varied: 0.1 } as const;

/**
 * For runs that cannot be replayed: as many run concurrently as the machine allows. With only a few hundred runs, fresh
 * draws explore more than variations do.
 */
const UNREPEATABLE: Pace = {
  ahead: Number.POSITIVE_INFINITY,
  isUnordered: true,
  shares: 1,
  lanes: 1,
  varied: 0.2,
  mostErrors: 3,
};

/** Up to this many shards divide the runs of a simulated hunt in the same way. */
const SHARES = 8;

export function paceOf({ traits, hasGuests }: Target, shards: number): Pace {
  const shares = Math.max(SHARES, shards);
  if (!traits.replayable) return UNREPEATABLE;
  // The turns of other shards count as ahead too, and each shard should keep its threads busy.
  return hasGuests
    ? { ...GUESTS, shares, ahead: Math.max(GUESTS.ahead, SHARES * shards) }
    : { ...REPLAYABLE, shares, lanes: shares };
}

/**
 * The hunt gives up if the cluster fails to start in this many runs from the beginning, because later runs would fail
 * too.
 */
const MOST_FAILED_STARTS = 3;

/**
 * The first run and every nth after it measure the nodes' timing. Three measurements are enough to outvote a wrong one.
 */
const MEASURING = { every: 8, times: 3 } as const;

/** The time limit below which a run of processes is not shortened. */
const SHORTEST_REAL_MS = 4000;

/** What a hunt of servers needs to measure them first. */
interface Servers {
  readonly record: Pick<CampaignRecord, 'calibration'>;
  readonly calibrator: Calibrator;
  readonly startTimeoutMs: number | undefined;
}

export interface Guests {
  /** A measuring run that failed. The hunt repeats it as its next run. */
  first: RunOptions | undefined;
  readonly sizes: RunSizes;
  readonly measuredMs: number;
}

/** How the hunt learns the pace of its nodes. Child processes need none of these, and built-in protocols have no pace. */
interface Measuring {
  /** Programs in the simulator. */
  readonly guests: Guests | undefined;
  /** Servers in Docker. */
  readonly servers: Servers | undefined;
  /** Servers in the simulator. */
  readonly serverPace: ServerPace | undefined;
  /** The figures that the user gave. They override the measured ones. */
  readonly given: Calibration | undefined;
}

/** Numbers the runs of a hunt, and fits them to the nodes' pace and to the budget. `Lessons` chooses what they do. */
export class HuntStrategy implements Strategy {
  readonly rules = HUNT_RULES;
  readonly ahead: number;
  readonly isUnordered: boolean;
  readonly runsPerTurn: number;
  readonly measuredMs: number;
  private errorsInARow = 0;
  private hasComeUp = false;
  private proposed = 0;
  /**
   * Runs on servers whose slow service may be due to an overloaded machine. They are repeated alone, where that excuse
   * does not apply.
   */
  private readonly excused: RunOptions[] = [];
  private readonly lessons: Lessons;
  /** The families of the runs in progress, by their number. */
  private readonly families = new Map<number, readonly string[]>();

  constructor(
    private readonly state: HuntState,
    private readonly seed: number,
    private readonly drawer: RunDrawer,
    private readonly pace: Pace,
    private readonly budget: TimeBudget,
    private readonly measuring: Measuring,
  ) {
    const { guests, serverPace } = measuring;
    this.measuredMs = guests?.measuredMs ?? 0;
    this.ahead = pace.ahead;
    this.isUnordered = pace.isUnordered ?? false;
    this.runsPerTurn = guests ? 1 + CONTINUATIONS.length : 1;
    const timing = state.timing ?? serverPace?.remembered();
    if (timing && drawer.target.adapts) this.adapt(timing);
    this.lessons = new Lessons(state, drawer, pace);
  }

  async *turns(peek: Peek): AsyncGenerator<Turn | 'wait'> {
    const { state, pace } = this;
    const { serverPace } = this.measuring;
    const { ends = [0] } = state;
    const mayGoOn = () => this.errorsInARow < (this.hasComeUp ? pace.mostErrors : MOST_FAILED_STARTS);
    for (let number = state.lastRun + 1; mayGoOn(); number++) {
      if (serverPace && number > 1 && state.timing === undefined) {
        yield 'wait';
        if (!this.budget.hasTime() || !mayGoOn()) return;
        const measured = state.timing ? undefined : await peek(serverPace.request());
        if (measured && isInterrupted(measured)) return;
        if (measured) this.adapt(serverPace.learn(measured));
      }
      const share = pace.shares > 1 ? (number - 1) % pace.shares : number - 1;
      const isMade = number <= (ends[share % ends.length] ?? 0);
      yield {
        share,
        propose: isMade ? () => undefined : this.runsOf(number),
        learn: ([run]) => {
          state.lastRun = Math.max(state.lastRun, number);
          if (run) this.learn(number, run);
        },
      };
    }
  }

  /**
   * Proposes the drawn run. If it has a warning, follow-up runs continue from the warning until one shows a violation.
   */
  private runsOf(number: number): Turn['propose'] {
    let first: RunRequest;
    let warned: Warned | undefined;
    let made = 0;
    return async (before) => {
      if (before === undefined) {
        first = await this.request(number);
        return first;
      }
      const { timing } = this.state;
      if (made === 0 && before.warned && (await (await this.drawer.possible()).mayCutLeader(before.options)))
        warned = before.warned;
      const continuation = CONTINUATIONS[made++];
      if (!warned || !timing || !continuation || before.verdict === 'invalid') return undefined;
      if (!this.budget.hasTime()) return undefined;
      const random = new Random(this.seed).fork(`continuation ${made} of run ${number}`);
      const title = `${first.title}, continuation ${made}`;
      return { ...first, title, options: continuation(warned, electionMsOf(timing), random) };
    };
  }

  private async request(number: number): Promise<RunRequest> {
    const { state, drawer } = this;
    const seed = hash32(`run ${number}`, this.seed);
    const request = { title: `run ${number}`, number, keeps: 'failed', traces: state.traces, endsEarly: true } as const;
    const { guests, servers, serverPace } = this.measuring;
    if (serverPace && number === 1)
      return {
        ...request,
        observes: 'situations',
        measures: true,
        options: await firstRun(await drawer.possible(), seed),
      };
    const toured = serverPace && (await tourOfWorkloads(await drawer.possible(), number, seed));
    const first = toured ?? guests?.first;
    if (guests) guests.first = undefined;
    if (first) return { ...request, observes: 'situations', options: first };
    if (servers) return { ...request, observes: 'situations', ...(await this.onServers(servers, number, seed)) };
    const measures =
      drawer.target.adapts &&
      !drawer.target.hasGuests &&
      (state.measured?.length ?? 0) < MEASURING.times &&
      this.proposed++ % MEASURING.every === 0;
    return measures
      ? { ...request, observes: 'calibration', options: this.fitted(await measuringRun(drawer, seed)) }
      : { ...request, observes: 'situations', options: this.fitted(await this.draw(number, seed)) };
  }

  /** Shortens a run that would use too much of the budget. */
  private fitted(run: RunOptions): RunOptions {
    const { drawer, budget, state } = this;
    const { guests, serverPace } = this.measuring;
    // A run with episodes ends by itself when the budget does.
    if (serverPace) return run;
    if (guests) return guests.sizes.fitted(run, state.timing);
    return drawer.target.adapts ? shortened(run, Math.max(SHORTEST_REAL_MS, budget.longestLoadMs(run.backend))) : run;
  }

  private async onServers(
    servers: Servers,
    number: number,
    seed: number,
  ): Promise<Pick<RunRequest, 'options' | 'alone'>> {
    const { record, calibrator, startTimeoutMs } = servers;
    const measuring = record.calibration ? undefined : await calibrator.request(this.drawer.target.plain(seed));
    if (measuring) return measuring;
    const again = this.excused.shift();
    if (again) return { options: again, alone: true };
    this.drawer.target.calibrate(record.calibration ?? {});
    return { options: { ...(await this.draw(number, seed)), ...(startTimeoutMs && { startTimeoutMs }) } };
  }

  private async draw(number: number, seed: number): Promise<RunOptions> {
    const { run, families } = await this.lessons.choose(number, seed, placeInTable(number, this.seed));
    this.families.set(number, families);
    return run;
  }

  private learn(number: number, run: RunSummary): void {
    const { guests, servers } = this.measuring;
    const { options, verdict, stoppedBy } = run;
    this.errorsInARow = stoppedBy === 'harness' ? this.errorsInARow + 1 : 0;
    this.hasComeUp ||= stoppedBy !== 'harness' || run.counts.ok + run.counts.fail + run.counts.info > 0;
    if (servers && run.doubt?.reason === 'overloaded') this.excused.push(options);
    if (!stoppedBy && verdict !== 'invalid') guests?.sizes.learn(costOf(options, run.wallMs));
    if (run.calibration) this.learnPace(run, run.calibration);
    this.lessons.learn(number, run, this.families.get(number) ?? []);
    this.families.delete(number);
  }

  private learnPace(run: RunSummary, calibration: Calibration): void {
    const { state, drawer } = this;
    const { servers, serverPace } = this.measuring;
    if (servers) servers.calibrator.learn(run);
    else if (serverPace) {
      if (serverPace.hasMeasured(run)) this.adapt(serverPace.learn(run));
    } else {
      const timing = timingOf(calibration, drawer.target.declaresNoLeader(run.options));
      if (!timing || run.stoppedBy || run.checks.some(({ checker }) => checker === CUT_OFF)) return;
      const measured = [...(state.measured ?? []), timing];
      state.measured = measured.sort((left, right) => electionMsOf(left) - electionMsOf(right));
      this.adapt(measured[Math.floor((measured.length - 1) / 2)] as Calibration);
    }
  }

  private adapt(measured: Calibration): void {
    this.state.timing = this.drawer.target.adapt(measured, this.measuring.given);
  }
}
