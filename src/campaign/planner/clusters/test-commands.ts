import { sumOfCommands } from '../../../checkers/test-commands/command-counts.js';
import { runsAfterFaults, runsDuringFaults } from '../../../core/contracts/test-commands.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { findPlugin, isBuiltInNemesis } from '../../../run/catalogue/catalogue.js';
import { planRun } from '../../../run/plan/plan-run.js';
import { isScripted } from '../../drawing/chosen-nemeses.js';
import { drawFaults } from '../../drawing/fresh-run.js';
import { drawLogUniform, formatMs, optionMsOf } from '../../drawing/option-space.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import { chosenSchedules, withAnyOptions } from '../../drawing/schedules/any-nemesis.js';
import type { NemesisTemplate, ScheduleTemplate } from '../../drawing/schedules/notation.js';
import { TEST_COMMAND_SCHEDULES } from '../../drawing/schedules/test-commands.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { overlapForFewRuns, REAL_TIME_OVERLAP } from '../run-overlap.js';
import { type HuntContext, type HuntedCluster, recordProgramHash } from './hunted-cluster.js';

/** The longest load. A singleton ends it sooner. */
const LOAD_MS = { first: 15_000, later: { from: 8000, to: 40_000 } } as const;

/** The faults suit an election of this length at a tempo of 1. Unless the adapter says more, they assume twice as much. */
const ELECTION_MS = 1000;
const USUAL_TEMPO = 2;

/** The time of a driver in which the usual faults fit a few times. */
const USUAL_DRIVER_MS = 8000;

/** Short runs without episodes, since only the commands know what the cluster has stored. */
export async function testCommandCluster(hunt: HuntContext): Promise<HuntedCluster> {
  const { state, drawer, options } = hunt;
  const { target } = drawer;
  const { system, backend, catalogue, traits } = target;
  const { systemOptions } = await planRun(target.plain(options.seed), catalogue);
  const possible = await drawer.possible();
  const schedules = await possibleSchedules(possible);
  const ofProgram = { system, systemOptions, onProgress: () => {} };
  recordProgramHash(hunt, await findPlugin('backend', backend, catalogue.backends).programHash?.(ofProgram));
  const tempo = (target.electionMs() ?? USUAL_TEMPO * ELECTION_MS) / ELECTION_MS;
  state.commands ??= { counts: {}, closed: 0 };

  async function runWith(
    schedule: ScheduleTemplate,
    seed: number,
    ownTempo: number,
    loadMs: number,
  ): Promise<RunOptions> {
    const random = new Random(seed).fork('faults');
    const plain = { ...target.plain(seed), timeLimitMs: Math.round(loadMs) };
    let drawn = plain;
    // Only the drawn options may be impossible, or the mixture. Then the other schedules get their chance.
    for (const tried of [schedule, ...new Random(seed).fork('others').shuffle(schedules)]) {
      const { nemeses } = drawFaults(target, tried, ownTempo, random);
      drawn = { ...plain, nemeses, concurrency: random.int(2, 6) };
      const run = await possible.tolerable(drawn);
      if (run) return run;
    }
    // Let `planRun` throw the reason, if it has one.
    await planRun(drawn, catalogue);
    throw new AssayError('bad-option', `no run of ${system.name} is possible with these options`);
  }

  return {
    horizon: traits.replayable ? overlapForFewRuns(hunt.shards) : REAL_TIME_OVERLAP,
    strategy: { runsPerTurn: 2 },
    async request({ number, seed, draw }) {
      const first = schedules[number - 1];
      return { options: await (first ? runWith(first, seed, tempo, LOAD_MS.first) : draw()) };
    },
    fresh(random, seed) {
      const mixed = random.shuffle(schedules).slice(0, random.int(1, 2));
      // Another fault, such as a pause, could keep a node from exiting within its grace period.
      const stop = mixed.find((schedule) => schedule.some((nemesis) => nemesis.options.signal === 'term'));
      return runWith(
        stop ?? mixed.flat(),
        seed,
        tempo * drawLogUniform(random, { from: 0.5, to: 1.5 }),
        drawLogUniform(random, LOAD_MS.later),
      );
    },
    aimAt: async (lead, _, seed) => ({ ...lead.options, seed }),
    after(run, later) {
      const options = later.length === 0 && hastened(run, target.givenOptions.workload?.options.calm !== undefined);
      return options ? { title: 'second try', options, replaces: true } : undefined;
    },
    learn(run, _, later) {
      for (const { commands: own = {} } of [run, ...later].map(({ counts }) => counts)) {
        const { counts, closed = 0 } = state.commands ?? {};
        const hasClosed = Object.entries(own).some(([name, { started }]) => started > 0 && runsAfterFaults(name));
        state.commands = { counts: sumOfCommands([counts, own]), closed: closed + Number(hasClosed) };
      }
    },
  };
}

/** The schedules without the nemeses that this cluster cannot have, and then the user's own nemeses. */
async function possibleSchedules(possible: RunFeasibility): Promise<ScheduleTemplate[]> {
  const { catalogue, traits, givenOptions } = possible.target;
  const chosen = chosenSchedules(givenOptions.nemeses ?? [], catalogue, new Random(0));
  if (isScripted(givenOptions.nemeses)) return chosen;
  const own = [...catalogue.nemeses.values()].filter(({ name }) => !isBuiltInNemesis(name, catalogue));
  const builtIn = TEST_COMMAND_SCHEDULES.map((schedule) =>
    schedule.filter(({ name }) => isBuiltInNemesis(name, catalogue)),
  );
  const all = new Map<string, ScheduleTemplate>();
  for (const wanted of [...chosen, ...builtIn, ...withAnyOptions(own, new Random(0))]) {
    const schedule: NemesisTemplate[] = [];
    for (const nemesis of traits.virtualTime ? wanted : wanted.map(inRealTime))
      if (await possible.allows(nemesis.name, nemesis.options)) schedule.push(nemesis);
    if (schedule.length > 0) all.set(JSON.stringify(schedule), schedule);
  }
  return [...all.values()];
}

/** Only the simulator sees a node's answers and its disk, and orders its input. */
function inRealTime({
  options: { cue: _, damage: _damage, resume: _resume, ...options },
  ...nemesis
}: NemesisTemplate): NemesisTemplate {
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
