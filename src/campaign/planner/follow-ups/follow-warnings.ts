import { isUntried } from '../../../results/store/hunt-memory.js';
import { type EpisodeSources, sumOfSources } from '../../../results/store/sources.js';
import { isLeftOut } from '../../drawing/scenario-table.js';
import type { RunSummary, RunWithWarning } from '../../runs/run-summary.js';
import type { Search } from '../search.js';
import type { FollowUp, Plan, Source, Turn, TurnRuns } from '../source.js';
import { nextContinuation, type WarningChooser } from './continuations.js';

/** The source under which continuations are counted. */
export const WARNINGS_SOURCE = 'warnings';

/**
 * Continuations may cost this share of the other runs' work. A correct server may have one kind of warning in every run, so
 * a kind gets the smaller share after `triesOfKind` continuations.
 */
const SHARES = { fresh: 0.3, triesOfKind: 6, stale: 0.05 } as const;

/** Correct servers log an unusual error in most runs. So one is followed only if its estimated cost fits into the smaller share. */
const WEAK_KIND = 'error';

/** A run with a warning, and its continuations so far. */
interface Chain {
  readonly number: number;
  readonly runs: TurnRuns;
  /** The work of the hunt's turns up to it. */
  readonly huntedWork: number;
}

/** Continues runs from the steps at which their checks have warned. */
export function continuations(search: Search): Source | undefined {
  return isLeftOut(WARNINGS_SOURCE, search.drawer.target) ? undefined : new Continuations(search);
}

class Continuations implements Source {
  private readonly queue: Chain[] = [];
  private readonly running = new Map<Plan, Chain>();
  /** Counts each continuation when it is planned, so that the choice does not depend on when the others end. */
  private planned: EpisodeSources;

  constructor(private readonly search: Search) {
    const { record, remembered } = search;
    const { tried = {}, bySource } = record.sources ?? {};
    const work = bySource?.[WARNINGS_SOURCE]?.work ?? 0;
    this.planned = sumOfSources([remembered.tally(), { tried, bySource: { [WARNINGS_SOURCE]: { work } } }]);
  }

  async followUp(): Promise<FollowUp | undefined> {
    const { search } = this;
    for (let chain = this.queue.shift(); chain; chain = this.queue.shift()) {
      const next = await (search.episodes
        ? this.affordable(chain)
        : nextContinuation(search, chain.number, chain.runs));
      if (!next) continue;
      this.running.set(next, chain);
      return next;
    }
    return undefined;
  }

  learn({ number }: Turn, plan: Plan, [run]: TurnRuns): void {
    const { episodes, record } = this.search;
    const chain = this.running.get(plan);
    this.running.delete(plan);
    // A run with episodes gets one continuation, and the one that measures gets none.
    if (!record.hunt || (episodes && (chain || number <= episodes.measuring))) return;
    if (chain) this.queue.push({ ...chain, runs: [...chain.runs, run] });
    else if (run.warned) this.queue.push({ number, runs: [run], huntedWork: episodes?.work ?? 0 });
  }

  private async affordable({ number, runs, huntedWork }: Chain): Promise<FollowUp | undefined> {
    const workOf = (warned: RunWithWarning) => workToRepeat(runs[0], warned);
    const before = sumOfSources([this.planned, { bySource: { turns: { work: huntedWork } } }]);
    let parts: string[] = [];
    const next = await nextContinuation(this.search, number, runs, (warnings) => {
      const chosen = affordableWarning(before, warnings, workOf);
      if (!chosen) return undefined;
      parts = namesCoveredBy(chosen.warned, warnings);
      const tried = Object.fromEntries(parts.map((name) => [name, 1]));
      const bySource = { [WARNINGS_SOURCE]: { work: workOf(chosen.warned) } };
      this.planned = sumOfSources([this.planned, { tried, bySource }]);
      return chosen;
    });
    return next && { ...next, origins: [{ source: WARNINGS_SOURCE, parts }] };
  }
}

/** The names under which the tally counts a continuation of this warning. */
export function namesOf({ kind, sign }: RunWithWarning): string[] {
  return sign === undefined ? [kind] : [kind, `${kind}: ${sign}`];
}

/** The names of the warnings that one continuation from `followed` covers. A single crash may make a node log several errors. */
export function namesCoveredBy(followed: RunWithWarning, all: readonly RunWithWarning[]): string[] {
  const { kind, atUs, node } = followed;
  const alike = all.filter((each) => each.kind === kind && each.atUs === atUs && each.node === node);
  return [...new Set(alike.flatMap(namesOf))];
}

/**
 * The warning from which a run with episodes is continued: of the least tried kinds, the one that is cheapest to repeat.
 * Undefined if continuations have had their share.
 *
 * @param before the tally up to that run
 * @param workOf what it takes to repeat the run up to a warning
 */
export function affordableWarning(
  before: EpisodeSources,
  all: readonly RunWithWarning[],
  workOf: (warned: RunWithWarning) => number,
): ReturnType<WarningChooser> {
  // Tries on older builds count as fractions.
  const triesOf = ({ kind }: { kind: string }): number => Math.round(before.tried[kind] ?? 0);
  // An error is new only once. All errors are one kind, so that a talkative server's do not crowd out the warnings.
  const fresh = all.filter((each) =>
    namesOf(each)
      .slice(1)
      .every((name) => isUntried(before.tried[name])),
  );
  const { [WARNINGS_SOURCE]: own, ...others } = before.bySource;
  const ownWork = own?.work ?? 0;
  const otherWork = Object.values(others).reduce((sum, { work }) => sum + work, 0);
  const isAffordable = (warned: RunWithWarning): boolean =>
    warned.kind === WEAK_KIND
      ? ownWork + workOf(warned) <= SHARES.stale * otherWork
      : ownWork <= (triesOf(warned) < SHARES.triesOfKind ? SHARES.fresh : SHARES.stale) * otherWork;
  const [warned] = fresh
    .filter(isAffordable)
    .sort((one, other) => triesOf(one) - triesOf(other) || one.atUs - other.atUs);
  return warned && { warned, turn: triesOf(warned) };
}

/** The work of the run's episodes, up to the one with the warning. */
function workToRepeat({ yields }: RunSummary, { atUs }: RunWithWarning): number {
  const episodes = yields?.episodes ?? [];
  const last = episodes.findIndex(({ endUs = Number.POSITIVE_INFINITY }) => atUs <= endUs);
  return episodes.slice(0, last < 0 ? undefined : last + 1).reduce((sum, { work }) => sum + work, 0);
}
