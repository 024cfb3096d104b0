import { episodeNumbers, episodeOf, type RunOptions } from '../../../results/store/run-record.js';
import { type EpisodeSources, STANDARD_EPISODE_SOURCE } from '../../../results/store/sources.js';
import {
  CUT_OFF_LEADER,
  KILL_OF_ALL,
  PAUSED_LEADER,
  POWER_LOSS_OF_ALL,
  type StandardScenario,
  TWINNED_LEADER,
} from '../../../scenarios/standard.js';
import type { RunWithEpisodes } from '../../drawing/draw-episodes.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { withFewRounds } from '../../drawing/draw-steps.js';
import { planOf } from '../episodes/mixed-run.js';
import type { Search } from '../search.js';
import type { Plan, Source, Turn } from '../source.js';
import { firstRun } from './first-run.js';
import { twinRun } from './twin-runs.js';

/** The names of the standard scenarios that the first run plays. */
export const IN_FIRST_RUN = [CUT_OFF_LEADER, POWER_LOSS_OF_ALL, KILL_OF_ALL, PAUSED_LEADER].map(({ name }) => name);

const NEED_NO_PACE = [TWINNED_LEADER.name, ...IN_FIRST_RUN];

/** Once a night has played them, the standard scenarios get one part in this many of the runs, or of the work. */
export const STANDARD_EVERY = 7;

/** The source of a later night's first run. Each night has one, which must not use up that share. */
const MEASURING = 'measuring';

/** A run, and the standard scenarios whose only turn it is. It may lack some of them, if the system refuses their faults. */
interface OpeningRun extends RunWithEpisodes {
  readonly due: readonly string[];
  /** Default: that of the standard scenarios. */
  readonly source?: string;
}

/** The first runs of a server, which play each standard scenario once and briefly. A later run plays those that they left out. */
export function openingRuns(search: Search): Source | undefined {
  const { drawer, standard, remembered, episodes, steeredTurns, suite } = search;
  if (!episodes) return undefined;
  const { steps, measuring } = episodes.opening;
  let hasPlayedScenarios = false;

  /** The suite and the lot come right after the run that measures. If they find no messages, nothing waits for them. */
  function stepAt(number: number): (typeof steps)[number] | undefined {
    if (number <= measuring) return steps[number - 1];
    const step =
      number > measuring + steeredTurns
        ? steps[number - 1 - steeredTurns]
        : suite?.state.noMessages
          ? 'scenarios'
          : undefined;
    if (step !== 'scenarios') return step;
    const isFirst = !hasPlayedScenarios;
    hasPlayedScenarios = true;
    return isFirst ? step : undefined;
  }

  async function draw({ number, seed }: Turn, before: EpisodeSources): Promise<OpeningRun | undefined> {
    const possible = await drawer.possible();
    const step = stepAt(number);
    const all = await standard.possible();
    const unplayed = (await standard.opening()).map(({ name }) => name);
    if (step === 'first') {
      const own = all.map(({ name }) => name).filter((name) => IN_FIRST_RUN.includes(name));
      if (own.length === 0 || own.some((name) => unplayed.includes(name)))
        return { ...(await firstRun(possible, seed)), due: IN_FIRST_RUN };
      // Each new build must survive the crashes of all nodes. With `--nemesis`, those may be the run's only faults.
      const onlyMeasures =
        own.every((name) => remembered.hasPlayedOnThisBuild(name)) &&
        !drawer.target.givenOptions.nemeses &&
        !areStandardDue(before);
      return { ...(await firstRun(possible, onlyMeasures ? undefined : seed)), due: [], source: MEASURING };
    }
    if (typeof step === 'number' && (step === 0 || !standard.ranEarlier(TWINNED_LEADER.name)))
      return { ...(await twinRun(possible, step, seed)), due: step === 0 ? [TWINNED_LEADER.name] : [] };
    // What is postponed must not take the turns of the suite.
    const postponed = step === undefined && number <= measuring + steeredTurns ? [] : standard.takePostponed();
    const opened = step === 'scenarios' ? unplayed.filter((name) => !NEED_NO_PACE.includes(name)) : [];
    const due = [...new Set([...opened, ...postponed])].flatMap((name) => all.filter((each) => each.name === name));
    return due.length > 0 ? await standardEpisodes(drawer, due, seed, before) : undefined;
  }

  return {
    async next(turn) {
      const drawn = await draw(turn, await episodes.before(turn.number));
      return drawn && (await standardPlan(search, drawn, turn, turn.number === measuring));
    },
  };
}

/** A run with one short episode for each of these scenarios. */
export async function standardEpisodes(
  drawer: RunDrawer,
  due: readonly StandardScenario[],
  seed: number,
  { startCost }: EpisodeSources,
): Promise<OpeningRun> {
  const short = due.map((scenario) => ({ ...scenario, variants: scenario.variants.map(withFewRounds) }));
  return { ...(await drawer.drawScenarios(short, seed, startCost)), due: due.map(({ name }) => name) };
}

/** Plans the run, and notes which standard scenarios it plays. */
export async function standardPlan(
  { standard, avoidance, episodes }: Search,
  drawn: OpeningRun,
  { number, seed }: Turn,
  measures = false,
): Promise<Plan> {
  const run = measures ? drawn.run : await avoidance.ofWholeRun(number, seed, drawn.run);
  const whole = wholeScenariosIn(run, drawn);
  standard.expect(number, whole);
  standard.giveUp(drawn.due.filter((name) => !whole.includes(name)));
  return {
    ...planOf(drawn.source ?? STANDARD_EPISODE_SOURCE, drawn.run),
    options: episodes?.withTriedFiles(run) ?? run,
    measures,
  };
}

/** Whether the standard scenarios have had less than their share of all nights' work. */
export function areStandardDue({ bySource }: EpisodeSources): boolean {
  const total = Object.values(bySource).reduce((sum, { work }) => sum + work, 0);
  return (bySource[STANDARD_EPISODE_SOURCE]?.work ?? 0) <= total / STANDARD_EVERY;
}

/** The scenario of each episode that is left after avoiding a failure. Undefined for one that has lost a step. */
function wholeScenariosIn(left: RunOptions, { run, episodes }: RunWithEpisodes): (string | undefined)[] {
  const stepsOf = ({ nemeses }: RunOptions, episode: number): number =>
    nemeses.filter((each) => episodeOf(each) === episode && each.options.after !== 'episode').length;
  return episodeNumbers(left).map((episode) =>
    stepsOf(left, episode) === stepsOf(run, episode) ? episodes[episode - 1]?.scenario : undefined,
  );
}
