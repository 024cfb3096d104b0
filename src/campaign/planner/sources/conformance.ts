import type { EpisodeSources } from '../../../results/store/sources.js';
import type { ConformanceCase } from '../../../scenarios/conformance/index.js';
import { CASE_TRIED, passedCaseName } from '../../bugs/remember-night.js';
import { CONFORMANCE, LOT_SOURCE } from '../../drawing/scenario-table.js';
import { isOfShard } from '../../loop/campaign.js';
import { planOf } from '../episodes/mixed-run.js';
import { laneOf, teaches } from '../run-overlap.js';
import type { Search } from '../search.js';
import type { Plan, Source, Turn, TurnRuns } from '../source.js';
import type { Suite } from '../suite.js';

/** The lot's `share` of a server's work, and the `episodes` of each run. */
const LOT_OF_SERVERS = { share: 1 / 3, episodes: 3 } as const;

/**
 * Without a tally of work, `every` nth run is by lot. It costs about three times as much as a random run. The `offset`
 * keeps it off the turns of the standard scenarios of earlier nights.
 */
const LOT_OF_GUESTS = { every: 7, offset: 4, episodes: 1 } as const;

/** One turn in this many may play cases again, so that a bug which ends each of their runs cannot take the whole hunt. */
const AGAIN_EVERY = 3;

/**
 * Plays the conformance suite, and then steps by lot. Each run of cases has a turn of its own: for a server right after
 * the run that measures, and otherwise after the standard scenarios. So shards divide the cases as they divide the turns.
 */
export class SteeredRuns implements Source {
  private readonly batches: readonly (readonly ConformanceCase[])[];
  /** The cases of each run in progress, by its number. A run by lot has none. */
  private readonly playing = new Map<number, readonly ConformanceCase[]>();
  /** The number of the latest run with each case. */
  private readonly lastRuns = new Map<string, number>();
  private lotTurn: number;
  /** The episodes of each run that a server plays between its first run and the other standard scenarios. */
  readonly opening: readonly number[];

  constructor(
    private readonly search: Omit<Search, 'steeredTurns'>,
    private readonly suite: Suite,
  ) {
    const { remembered, record } = search;
    const hasPassed = ({ name }: ConformanceCase) => remembered.hasPlayedOnThisBuild(passedCaseName(name, record));
    const triesOf = ({ name }: ConformanceCase) => Math.round(remembered.tried(CASE_TRIED + name));
    const due = suite.all().filter((each) => !hasPassed(each));
    this.batches = suite.batchesOf(due.sort((left, right) => triesOf(left) - triesOf(right)));
    for (const { name } of suite.all().filter(hasPassed))
      Object.assign(suite.rowOf(name), { result: 'passed', isEarlier: true });
    this.lotTurn = (record.shard?.index ?? 1) - 1;
    const lot = suite.hasLot ? [LOT_OF_SERVERS.episodes] : [];
    this.opening = search.episodes ? [...this.batches.map(({ length }) => length), ...lot] : [];
    this.noteReplaced();
  }

  /** While nobody knows whether the nodes speak Raft, further runs wait for the one that finds out. */
  isReady(_number: number): boolean {
    return !this.suite.state.isPresumed || this.playing.size === 0;
  }

  async next(turn: Turn): Promise<Plan | undefined> {
    const { number, seed } = turn;
    const { suite } = this;
    const { episodes, standard, avoidance } = this.search;
    const firstTurn = 1 + (episodes?.opening.measuring ?? (await standard.opening()).length);
    if (number < firstTurn) return undefined;
    const before = await episodes?.before(number);
    const [batch] = suite.batchesOf(this.dueCases(number, firstTurn));
    if (batch) {
      for (const { name } of batch) this.lastRuns.set(name, number);
      this.playing.set(number, batch);
      return { ...planOf(CONFORMANCE, await suite.runOf(batch, seed)), isSteered: true };
    }
    const endsOpening = number === firstTurn + this.batches.length && episodes !== undefined;
    if (!suite.hasLot || !(endsOpening || isLotDue(number, before))) return undefined;
    const run = await suite.runByLot(this.lotTurn, (before ? LOT_OF_SERVERS : LOT_OF_GUESTS).episodes, seed);
    if ((await avoidance.of(number, seed, run)) !== run) return undefined;
    this.lotTurn++;
    this.playing.set(number, []);
    return { ...planOf(LOT_SOURCE, run), isSteered: true };
  }

  learn({ number }: Turn, _plan: Plan, [run]: TurnRuns): void {
    const batch = this.playing.get(number);
    if (!batch) return;
    this.playing.delete(number);
    this.suite.learn(batch, run);
    this.noteReplaced();
  }

  /** The open cases whose turn has come. If none is new, those of which this run may know that they need another try. */
  private dueCases(number: number, firstTurn: number): ConformanceCase[] {
    const { batches, suite, lastRuns } = this;
    const { overlap, record, episodes } = this.search;
    const turnOf = (each: ConformanceCase) =>
      firstTurn +
      Math.max(
        0,
        batches.findIndex((all) => all.includes(each)),
      );
    const isOwn = (turn: number) =>
      turn <= number &&
      laneOf(overlap, turn) === laneOf(overlap, number) &&
      isOfShard((turn - 1) % overlap.shares, record.shard);
    const own = suite.open().filter((each) => isOwn(turnOf(each)));
    const fresh = own.filter(({ name }) => !lastRuns.has(name) && !suite.rowOf(name).tries);
    // If the shares are a multiple of `AGAIN_EVERY`, all numbers of a shard leave the same remainder.
    const tick = overlap.shares % AGAIN_EVERY === 0 ? Math.ceil(number / overlap.shares) : number;
    if (fresh.length > 0 || tick % AGAIN_EVERY > 0) return fresh.sort((left, right) => turnOf(left) - turnOf(right));
    return own.filter(({ name }) => {
      const last = lastRuns.get(name);
      return !last || (episodes ? last <= episodes.lastTeacherOf(number) : teaches(overlap, last, number));
    });
  }

  private noteReplaced(): void {
    const { drawer, state, standard } = this.search;
    const isSteered = this.suite.replacesScenarios;
    if (isSteered) standard.forgetThoseNeeding('unsteered');
    // The planner lists the scenarios of the night again.
    if (state.night && isSteered !== drawer.target.isSteered) state.night.scenarios = [];
    drawer.target.isSteered = isSteered;
  }
}

/** @param before the tally of a server */
function isLotDue(number: number, before: EpisodeSources | undefined): boolean {
  if (!before) return number % LOT_OF_GUESTS.every === LOT_OF_GUESTS.offset;
  const { [CONFORMANCE]: _, ...shared } = before.bySource;
  const total = Object.values(shared).reduce((sum, { work }) => sum + work, 0);
  return (shared[LOT_SOURCE]?.work ?? 0) < LOT_OF_SERVERS.share * total;
}
