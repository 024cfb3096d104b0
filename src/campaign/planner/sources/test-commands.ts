import { sumOfCommands } from '../../../checkers/test-commands/command-counts.js';
import { USERS_SCENARIOS } from '../../../core/contracts/scenario.js';
import type { ScenarioStep, Steps } from '../../../core/contracts/scenario-steps.js';
import { runsAfterFaults, runsDuringFaults } from '../../../core/contracts/test-commands.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { isBuiltInNemesis } from '../../../run/catalogue/catalogue.js';
import { planRun } from '../../../run/plan/plan-run.js';
import { chosenSchedules, withAnyOptions } from '../../drawing/any-nemesis.js';
import { isScripted } from '../../drawing/chosen-nemeses.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import type { DrawnRun } from '../../drawing/fresh-run.js';
import { drawFaults } from '../../drawing/fresh-run.js';
import { drawLogUniform, formatMs, optionMsOf } from '../../drawing/option-space.js';
import { variantsOf } from '../../drawing/scenario-table.js';
import type { RunSummary } from '../../runs/run-summary.js';
import type { Search } from '../search.js';
import type { Source } from '../source.js';

const SOURCE = 'test-commands';

/** The longest load. A singleton ends it sooner. */
const LOAD_MS = { first: 15_000, later: { from: 8000, to: 40_000 } } as const;

/** The faults suit an election of this length at a tempo of 1. Unless the adapter says more, they assume twice as much. */
const ELECTION_MS = 1000;
const USUAL_TEMPO = 2;

/** The time of a driver in which the usual faults fit a few times. */
const USUAL_DRIVER_MS = 8000;

/** The steps of one variant, and the name of its scenario. */
interface Faults {
  readonly name?: string;
  readonly steps: Steps;
}

/** The first runs with test commands. They are short and have no episodes, since only the commands know what the cluster has stored. */
export function testCommandRuns({ drawer, state }: Search): Source | undefined {
  if (drawer.hasClients) return undefined;
  const { givenOptions } = drawer.target;
  return {
    prefix: async () =>
      (await possibleFaults(drawer)).map((first) => ({
        async plan({ seed }) {
          const { run, scenarios = [] } = await runWith(drawer, [first], seed, 1, LOAD_MS.first);
          return { options: run, origins: scenarios.map((name) => ({ source: SOURCE, name })) };
        },
      })),
    retry: (run) => hastened(run, givenOptions.workload?.options.calm !== undefined),
    learn(_turn, _plan, made) {
      for (const { commands: own = {} } of made.map(({ counts }) => counts)) {
        const { counts, closed = 0 } = state.commands ?? {};
        const hasClosed = Object.entries(own).some(([name, { started }]) => started > 0 && runsAfterFaults(name));
        state.commands = { counts: sumOfCommands([counts, own]), closed: closed + Number(hasClosed) };
      }
    },
  };
}

/** A later run, which combines the faults of the first ones. */
export async function mixedCommandRun(drawer: RunDrawer, random: Random, seed: number): Promise<DrawnRun> {
  const mixed = random.shuffle(await possibleFaults(drawer)).slice(0, random.int(1, 2));
  // Another fault, such as a pause, could keep a node from exiting within its grace period.
  const stop = mixed.find(({ steps }) => steps.some(({ options }) => options.signal === 'term'));
  const stretch = drawLogUniform(random, { from: 0.5, to: 1.5 });
  return runWith(drawer, stop ? [stop] : mixed, seed, stretch, drawLogUniform(random, LOAD_MS.later));
}

/** @param stretch the factor for the usual times of the faults */
async function runWith(
  drawer: RunDrawer,
  wanted: readonly Faults[],
  seed: number,
  stretch: number,
  loadMs: number,
): Promise<DrawnRun> {
  const { target } = drawer;
  const possible = await drawer.possible();
  const tempo = stretch * ((target.electionMs() ?? USUAL_TEMPO * ELECTION_MS) / ELECTION_MS);
  const random = new Random(seed).fork('faults');
  const plain = { ...target.plain(seed), timeLimitMs: Math.round(loadMs) };
  const others = new Random(seed).fork('others').shuffle(await possibleFaults(drawer));
  let drawn = plain;
  // Only the drawn options may be impossible, or the mixture. Then the other faults get their chance.
  for (const tried of [wanted, ...others.map((each) => [each])]) {
    const { nemeses } = drawFaults(
      target,
      tried.flatMap(({ steps }) => steps),
      tempo,
      random,
    );
    drawn = { ...plain, nemeses, concurrency: random.int(2, 6) };
    const run = await possible.tolerable(drawn);
    if (run) return { run, scenarios: tried.flatMap(({ name }) => name ?? []) };
  }
  // Let `planRun` throw the reason, if it has one.
  await planRun(drawn, target.catalogue);
  throw new AssayError('bad-option', `no run of ${target.system.name} is possible with these options`);
}

const surveyed = new WeakMap<RunDrawer, Promise<readonly Faults[]>>();

/** Assay's faults without the nemeses that this cluster cannot have, and the user's own scenarios and nemeses. */
function possibleFaults(drawer: RunDrawer): Promise<readonly Faults[]> {
  const faults = surveyed.get(drawer) ?? surveyFaults(drawer);
  surveyed.set(drawer, faults);
  return faults;
}

async function surveyFaults(drawer: RunDrawer): Promise<Faults[]> {
  const cluster = await drawer.clusterOf(drawer.target.plain(0));
  const { possible } = cluster;
  const { catalogue, traits, givenOptions } = drawer.target;
  const chosen = chosenSchedules(givenOptions.nemeses ?? [], catalogue, new Random(0)).map((steps) => ({ steps }));
  if (isScripted(givenOptions.nemeses)) return chosen;
  const ofSource = (wanted: string) =>
    drawer.table
      .filter(({ source }) => source === wanted)
      .flatMap((each) => variantsOf(each, cluster, new Random(0)).map((steps) => ({ name: each.name, steps })));
  const builtIn = ofSource(SOURCE).map(({ steps }) => steps.filter(({ name }) => isBuiltInNemesis(name, catalogue)));
  const own = [...catalogue.nemeses.values()].filter(({ name }) => !isBuiltInNemesis(name, catalogue));
  const all = new Map<string, Faults>();
  for (const wanted of [...chosen.map(({ steps }) => steps), ...builtIn, ...withAnyOptions(own, new Random(0))]) {
    const steps: ScenarioStep[] = [];
    for (const nemesis of traits.virtualTime ? wanted : wanted.map(inRealTime))
      if (await possible.allows(nemesis.name, nemesis.options)) steps.push(nemesis);
    if (steps.length > 0) all.set(JSON.stringify(steps), { steps });
  }
  const users: Faults[] = [];
  for (const each of ofSource(USERS_SCENARIOS)) if (await possible.firstOf([each.steps])) users.push(each);
  return [...users, ...all.values()];
}

/** Only the simulator sees a node's answers and its disk, and orders its input. */
function inRealTime({
  options: { cue: _, damage: _damage, resume: _resume, ...options },
  ...nemesis
}: ScenarioStep): ScenarioStep {
  return { ...nemesis, options };
}

/** If the drivers ended before the first fault: the same run with faults that fit into their time. */
function hastened({ options, verdict, stoppedBy, counts }: RunSummary, keepsCalm: boolean): RunOptions | undefined {
  const drivers = Object.entries(counts.commands ?? {}).flatMap(([name, count]) =>
    runsDuringFaults(name) ? count : [],
  );
  const longestMs = Math.max(0, ...drivers.map((count) => count.longestMs));
  const isTooShort =
    longestMs > 0 && longestMs < USUAL_DRIVER_MS / 2 && drivers.every(({ faults }) => faults.length === 0);
  if (verdict !== 'unknown' || stoppedBy || !isTooShort) return undefined;
  const scaled = (time: unknown) => formatMs((optionMsOf(time) * longestMs) / USUAL_DRIVER_MS);
  const nemeses = options.nemeses.map((nemesis) => {
    const { duration, interval } = nemesis.options;
    return { ...nemesis, options: { ...nemesis.options, duration: scaled(duration), interval: scaled(interval) } };
  });
  return {
    ...options,
    nemeses,
    workloadOptions: { ...options.workloadOptions, ...(!keepsCalm && { calm: formatMs(longestMs / 8) }) },
  };
}
