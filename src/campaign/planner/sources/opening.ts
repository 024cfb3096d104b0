import { episodeNumbers, episodeOf, type RunOptions } from '../../../results/store/run-record.js';
import { STANDARD_EPISODE_SOURCE } from '../../../results/store/sources.js';
import {
  CUT_OFF_LEADER,
  KILL_OF_ALL,
  PAUSED_LEADER,
  POWER_LOSS_OF_ALL,
  TWINNED_LEADER,
} from '../../../scenarios/standard.js';
import type { RunWithEpisodes } from '../../drawing/draw-episodes.js';
import { withFewRounds } from '../../drawing/draw-steps.js';
import { planOf } from '../episodes/mixed-run.js';
import type { Search } from '../search.js';
import type { Source, Turn } from '../source.js';
import { firstRun } from './first-run.js';
import { twinRun } from './twin-runs.js';

/** The names of the standard scenarios that the first run plays. */
export const IN_FIRST_RUN = [CUT_OFF_LEADER, POWER_LOSS_OF_ALL, KILL_OF_ALL, PAUSED_LEADER].map(({ name }) => name);

const NEED_NO_PACE = [TWINNED_LEADER.name, ...IN_FIRST_RUN];

/** A run, and the standard scenarios whose only turn it is. It may lack some of them, if the system refuses their faults. */
interface OpeningRun extends RunWithEpisodes {
  readonly due: readonly string[];
}

/** The first runs of a server, which play each standard scenario once and briefly. A later run plays those that they left out. */
export function openingRuns({ drawer, standard, avoidance, episodes }: Search): Source | undefined {
  if (!episodes) return undefined;
  const { steps, measuring } = episodes.opening;

  async function draw({ number, seed }: Turn, startCost: number | undefined): Promise<OpeningRun | undefined> {
    const possible = await drawer.possible();
    const step = steps[number - 1];
    const all = await standard.possible();
    if (step === 'first') return { ...(await firstRun(possible, seed)), due: IN_FIRST_RUN };
    if (typeof step === 'number')
      return { ...(await twinRun(possible, step, seed)), due: step === 0 ? [TWINNED_LEADER.name] : [] };
    const postponed = standard.takePostponed();
    const due = all
      .filter(({ name }) => postponed.includes(name) || (step === 'scenarios' && !NEED_NO_PACE.includes(name)))
      .map((scenario) => ({ ...scenario, variants: scenario.variants.map(withFewRounds) }));
    if (due.length === 0) return undefined;
    return { ...(await drawer.drawScenarios(due, seed, startCost)), due: due.map(({ name }) => name) };
  }

  return {
    async next(turn) {
      const { number, seed } = turn;
      const drawn = await draw(turn, (await episodes.before(number)).startCost);
      if (!drawn) return undefined;
      const measures = number === measuring;
      const run = measures ? drawn.run : await avoidance.ofWholeRun(number, seed, drawn.run);
      const whole = wholeScenariosIn(run, drawn);
      standard.expect(number, whole);
      standard.giveUp(drawn.due.filter((name) => !whole.includes(name)));
      return { ...planOf(STANDARD_EPISODE_SOURCE, drawn.run), options: episodes.withTriedFiles(run), measures };
    },
  };
}

/** The scenario of each episode that is left after avoiding a failure. Undefined for one that has lost a step. */
function wholeScenariosIn(left: RunOptions, { run, episodes }: RunWithEpisodes): (string | undefined)[] {
  const stepsOf = ({ nemeses }: RunOptions, episode: number): number =>
    nemeses.filter((each) => episodeOf(each) === episode && each.options.after !== 'episode').length;
  return episodeNumbers(left).map((episode) =>
    stepsOf(left, episode) === stepsOf(run, episode) ? episodes[episode - 1]?.scenario : undefined,
  );
}
