import { CONFORMANCE } from '../../drawing/scenario-table.js';
import type { Search } from '../search.js';

/**
 * A server is small if the first episode that measures it, and its first cases on average, take at most this much work. A CPU
 * second is about 10,000.
 */
const SMALL = { measuring: 11_000, firstCases: 7000 } as const;

/**
 * What the cases may take at once: `least`, or `forEachCase` up to `most`. On a large server, a few cases wait minutes for
 * their situation, and a short hunt would play little else.
 */
const AT_ONCE = { least: 300_000, forEachCase: 11_000, most: 640_000, ofBudget: 0.5 } as const;

/** Beyond that, the cases get this share of the other runs' work. */
const OF_OTHER_WORK = 0.1;

/** Says when a server's cases may play. A cluster without episodes has no measured work, and its cases always may. */
export class CaseAllowance {
  /** The real time that the cases had taken before the hunt was resumed. */
  private readonly earlierMs: number;
  /** The mean work of the cases when their first run had ended. Later ones have more nodes and more steps. */
  private firstMean: number | undefined;

  constructor(private readonly search: Search) {
    this.earlierMs = this.own.wallMs;
    this.learn();
  }

  /** Call it after each run of cases has been counted. */
  learn(): void {
    const { work, episodes } = this.own;
    if (episodes > 0) this.firstMean ??= work / episodes;
  }

  /** Whether the cases cost so little that they come before the standard scenarios. */
  get isSmallServer(): boolean {
    const { work, episodes } = this.own;
    const { measuringWork = 0 } = this.search.drawer.target;
    if (this.firstMean === undefined) return measuringWork <= SMALL.measuring;
    return this.firstMean <= SMALL.firstCases && work <= AT_ONCE.forEachCase * episodes;
  }

  /** @param isInPrefix whether standard scenarios may still wait for their turn */
  allowsRun(isInPrefix: boolean): boolean {
    const { record, environment, episodes, suite } = this.search;
    if (!episodes) return true;
    // The other protocols have so few cases that they come early on any server.
    const areFew = suite?.all().some(({ protocols }) => protocols);
    if (isInPrefix && !this.isSmallServer && !areFew) return false;
    const { own } = this;
    const { least, forEachCase, most, ofBudget } = AT_ONCE;
    const hasTime = (own.wallMs - this.earlierMs) / (environment.jobs ?? 1) < ofBudget * environment.budget.limitMs;
    const atOnce = hasTime ? Math.max(least, Math.min(most, forEachCase * own.episodes)) : 0;
    const allWork = Object.values(record.sources?.bySource ?? {}).reduce((sum, { work }) => sum + work, 0);
    return own.work <= Math.max(atOnce, OF_OTHER_WORK * (allWork - own.work));
  }

  private get own(): Record<'work' | 'episodes' | 'wallMs', number> {
    return this.search.record.sources?.bySource[CONFORMANCE] ?? { work: 0, episodes: 0, wallMs: 0 };
  }
}
