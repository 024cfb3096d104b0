import type { RunOptions } from '../../../results/store/run-record.js';
import { MixedRun, planOf } from '../episodes/mixed-run.js';
import { stillRareAssertions } from '../follow-ups/rare-assertions.js';
import { MAX_COVERAGE_POINTS } from '../run-overlap.js';
import type { Search } from '../search.js';
import type { Plan, Source, Turn } from '../source.js';

/** The runs of a server after its opening. The sources in `episodes/shares.ts` share their episodes. */
export function sharedEpisodes({ drawer, state, record, remembered, avoidance, episodes }: Search): Source | undefined {
  if (!episodes) return undefined;

  const plan = async ({ number, seed }: Turn): Promise<Plan> => {
    const sources = await episodes.before(number);
    const leads = state.leads.filter(({ run }) => run <= episodes.lastTeacherOf(number));
    const given = { drawer, seed, leads, remembered, shard: record.shard ?? { index: 1, of: 1 } };
    // The user's nemeses may leave only the faults that repeat a failure, or none at all.
    for (const avoiding of [(run: RunOptions) => avoidance.of(number, seed, run), async (run: RunOptions) => run]) {
      const mixed = await new MixedRun({ ...given, avoiding }, sources).plan();
      if (mixed) return mixed;
    }
    return planOf('random-runs', await drawer.draw(seed));
  };

  return {
    async next(turn) {
      const planned = await plan(turn);
      const run = await avoidance.ofWholeRun(turn.number, turn.seed, planned.options);
      return { ...planned, options: episodes.withTriedFiles(run) };
    },
    learn({ number }, { isSteered }, made) {
      const [run] = made;
      const novel = episodes.count(number, made);
      if (state.reached.length < MAX_COVERAGE_POINTS)
        state.reached = [...new Set([...state.reached, ...(run.situations ?? [])])];
      if (isSteered) return;
      const cameTrue = run.verdict === 'invalid' ? [] : stillRareAssertions(run.cameTrue ?? [], state.leads);
      // In the first run, everything is new.
      const varied =
        number > episodes.opening.measuring && run.options.audits && run.verdict !== 'unknown' ? novel : [];
      if (cameTrue.length + varied.length > 0)
        state.leads.push({ run: number, options: run.options, cameTrue, novel: varied });
    },
  };
}
