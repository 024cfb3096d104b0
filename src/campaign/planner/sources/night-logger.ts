import { sumByName } from '../../../core/kernel/sum-by-name.js';
import { hasRun } from '../../../results/store/function-coverage.js';
import type { RememberedEpisode } from '../../../results/store/hunt-memory.js';
import type { NightLog } from '../../../results/store/night-log.js';
import { episodeNumbers } from '../../../results/store/run-record.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { pointOfFunction, pointOfHash, pointOfSign } from '../../unusual/points.js';
import { warningsToFollow } from '../follow-ups/continuations.js';
import { namesOf } from '../follow-ups/follow-warnings.js';
import { episodeIn, suitsAnyBuild } from '../memory/remembered.js';
import type { Search } from '../search.js';
import { type Plan, type Source, type Turn, type TurnRuns, tallyNamesOf } from '../source.js';

/** A coverage point of the protocol, with its rough count: `state split vote ×4`. */
const SITUATION = /^((?:state|outcome|action) .*) ×\d+$/;

/** A night of a reference has thousands of runs, and the memory has room for fewer. The latest are the rarest. */
const MOST_EPISODES = 200;

/** Writes down what a night has to add to the memory. It proposes no run. */
export function nightLogger(search: Search): Source | undefined {
  return search.state.night && new NightLogger(search, search.state.night);
}

class NightLogger implements Source {
  /** What tonight's runs have reached. */
  private readonly points: Set<string>;
  private readonly functions: Set<string>;

  constructor(
    private readonly search: Search,
    private readonly log: NightLog,
  ) {
    const { state, record } = search;
    this.points = new Set(record.sources?.reached.map(pointOfHash) ?? state.reached.map(pointOfSign));
    this.functions = new Set(record.functions?.functions.filter(hasRun).map(({ name }) => name));
  }

  learn(_turn: Turn, plan: Plan, made: TurnRuns): void {
    const { log } = this;
    const [run] = made;
    for (const each of made) this.countTime(each);
    if (plan.isFixed) return;
    if (!this.search.episodes && !run.stoppedBy) this.countScenarios(plan, run);
    const episodes = [...this.rareEpisodesOf(run), ...this.openLeadsOf(run)].filter(suitsAnyBuild);
    log.episodes = [...log.episodes, ...episodes].slice(-MOST_EPISODES);
  }

  private countTime(run: RunSummary): void {
    const { log } = this;
    const { remembered, episodes } = this.search;
    const functions = (run.functions?.functions ?? []).filter((each) => hasRun(each) && !this.functions.has(each.name));
    for (const { name } of functions) this.functions.add(name);
    const situations = [...new Set(run.situations?.flatMap((point) => SITUATION.exec(point)?.[1] ?? []))].filter(
      (name) => !log.situations.includes(name),
    );
    log.situations.push(...situations);
    const isNew =
      situations.some((name) => !remembered.hasSeen(name)) ||
      functions.some(({ name }) => !remembered.hasReached(pointOfFunction(name)));
    const ms = run.spentMs ? Object.values(run.spentMs).reduce((sum, each) => sum + each, 0) : run.wallMs;
    log.cpuMs += ms;
    if (isNew) log.sinceNewMs = 0;
    else if (log.sinceNewMs !== undefined) log.sinceNewMs += ms;
    // A run with episodes has recovered from each before it ends.
    if (episodes || run.recoveryMs === undefined || run.verdict !== 'valid') return;
    log.recoveries.runs++;
    log.recoveries.sumOfLogs += Math.log1p(run.recoveryMs);
  }

  private countScenarios({ origins = [] }: Plan, { verdict }: RunSummary): void {
    const { log } = this;
    const once = Object.fromEntries(origins.flatMap((origin) => tallyNamesOf(origin)).map((name) => [name, 1]));
    log.tried = sumByName([log.tried, once]);
    if (verdict === 'unknown') log.inconclusive = sumByName([log.inconclusive, once]);
  }

  /** Those that reached something that no night had. A failing one is kept as a bug instead. */
  private rareEpisodesOf({ options, yields, situations = [], functions, verdict }: RunSummary): RememberedEpisode[] {
    if (!yields) {
      const ran = (functions?.functions ?? []).filter(({ reach }) => reach === 'faults');
      const reached = this.takeNew([...situations.map(pointOfSign), ...ran.map(({ name }) => pointOfFunction(name))]);
      return verdict === 'valid' && reached.length > 0 ? [{ ...episodeIn(options, 0), reached }] : [];
    }
    this.takeNew(yields.start.reached.map(pointOfHash));
    return yields.episodes.flatMap(({ reached: all, failures }, index) => {
      const reached = this.takeNew(all.map(pointOfHash));
      const isKept = reached.length > 0 && failures.length === 0 && verdict !== 'unknown';
      return isKept ? { ...episodeIn(options, episodeNumbers(options)[index] ?? 0), reached } : [];
    });
  }

  private takeNew(points: readonly string[]): string[] {
    const added = points.filter((point) => !this.points.has(point) && this.points.add(point));
    return added.filter((point) => !this.search.remembered.hasReached(point));
  }

  /** One episode for each kind of warning. The memory drops it if some night has followed that kind. */
  private openLeadsOf({ options, yields, warned = [] }: RunSummary): RememberedEpisode[] {
    return warningsToFollow(warned, this.search.drawer.target).flatMap((warning) => {
      const lead = namesOf(warning).at(-1);
      const index = yields?.episodes.findIndex(({ endUs = Infinity }) => warning.atUs <= endUs) ?? -1;
      const number = episodeNumbers(options)[index];
      const isOpen = number !== undefined && this.log.episodes.every((each) => each.lead !== lead);
      return isOpen ? { ...episodeIn(options, number), lead } : [];
    });
  }
}
