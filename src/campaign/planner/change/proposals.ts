// Chooses what the next episode does for one changed function.

import { kill, type Steps } from '../../../core/contracts/scenario-steps.js';
import type { Random } from '../../../core/kernel/random.js';
import type { AimedEpisode, ChangedFunction, ChangeReach } from '../../../results/store/change.js';
import { countEpisodes, episodeNumbers, type RunOptions } from '../../../results/store/run-record.js';
import { CERTIFICATIONS } from '../../../scenarios/scripted-scenarios.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { withFewRounds } from '../../drawing/draw-steps.js';
import { type ClusterShape, isLeftOut, variantsOf } from '../../drawing/scenario-table.js';
import { singleFaults } from '../episodes/combinations.js';
import type { ProposedEpisode } from '../episodes/episode-source.js';
import { episodeIn, type Remembered, stepsOf } from '../episodes/remembered.js';
import { AIMS, type Aim, placesOf } from './aims.js';
import { isRoutine } from './reach.js';
import { centralityOf, changesConcurrency, promiseFor } from './topics.js';

export interface AimContext extends ClusterShape {
  readonly drawer: RunDrawer;
  readonly random: Random;
  readonly reach: ChangeReach;
  /** The episodes of this hunt that reached changed functions. */
  readonly reached: readonly AimedEpisode[];
  readonly remembered: Remembered;
  tried(name: string): number;
}

export interface AimedProposal extends ProposedEpisode {
  /** The run in which these faults have reached the function. */
  readonly like?: Partial<Pick<RunOptions, 'workload' | 'systemOptions'>>;
}

/**
 * `again`: an episode that has reached the function. `varied`: the same with one more fault. `topic`: a scenario that suits
 * the words of its code. `alone`: no other fault.
 */
type Turn = readonly [background: 'again' | 'varied' | 'topic' | 'alone', aim: Aim];

/** Many bugs need no fault at the function, and a crash there may repair their damage. So some turns have none. */
// biome-ignore format: a table
const TURNS: Readonly<Record<'routine' | 'allRoutine' | 'rare' | 'unseen', readonly Turn[]>> = {
  routine: [['topic', AIMS.none], ['topic', AIMS.briefPauses], ['topic', AIMS.none], ['alone', AIMS.sweep], ['topic', AIMS.powerOfOne], ['topic', AIMS.longPauses], ['topic', AIMS.cut]],
  allRoutine: [['alone', AIMS.sweep], ['alone', AIMS.powerOfAll], ['alone', AIMS.pauseUntilDeposed], ['alone', AIMS.sweep], ['alone', AIMS.powerOfOne], ['alone', AIMS.longPauses]],
  rare: [['topic', AIMS.none], ['again', AIMS.briefPauses], ['topic', AIMS.none], ['again', AIMS.powerOfOne], ['topic', AIMS.longPauses], ['varied', AIMS.none], ['again', AIMS.powerOfAll], ['topic', AIMS.kill], ['again', AIMS.longPauses], ['varied', AIMS.cut]],
  unseen: [['topic', AIMS.none]],
};

/** If the change is about threads, every second turn is one of these. */
// biome-ignore format: a table
const RACING_TURNS: Readonly<Partial<Record<keyof typeof TURNS, readonly Turn[]>>> = {
  routine: [['alone', AIMS.sweep], ['topic', AIMS.longPauses], ['alone', AIMS.sweep], ['alone', AIMS.pauseUntilDeposed]],
  rare: [['again', AIMS.briefPauses], ['again', AIMS.longPauses], ['topic', AIMS.briefPauses]],
};

/** Stands for all functions that run in every episode, because one episode can have faults at each of them. */
const ALL_ROUTINE = 'all routine functions';

/** The share of a function whose words suggest nothing, relative to that of a central one. */
const LEAST_SHARE = 0.3;

/** The share of a function that the turns of all others run too. */
const ROUTINE_SHARE = 0.7;

/** A function that has not run in this many of its turns may be out of the adapter's reach, and its turns become rarer. */
const HOPEFUL_TURNS = 2;

/** Puts the first turn of a function ahead of all others, if only the memory knows a way to it. */
const REMEMBERED_FIRST = 4;

/** Not every scenario suits a run, so this many are offered. */
const OFFERED = 10;

const RESTART = kill({ target: 'all', after: 'calm' }, { lastsMs: [1, 30], pausesMs: [20, 200] });

/** The name under which the turns of a function are counted. */
export function turnsNameOf({ name }: ChangedFunction): string {
  return `aimed at ${name}`;
}

/** The changed functions, from the one that is furthest behind its share. That depends on its words, and grows slowly with its change. */
export function dueFunctions({
  reach,
  tried,
  random,
  remembered,
}: Pick<AimContext, 'reach' | 'tried' | 'random' | 'remembered'>): ChangedFunction[] {
  const needOf = (changed: ChangedFunction): number => {
    const turns = tried(turnsNameOf(changed));
    const hope = changed.episodes > 0 ? 1 : 1 / Math.max(1, turns + 2 - HOPEFUL_TURNS);
    const size = Math.min(1, changed.weight) * (1 + Math.log10(1 + changed.weight) / 2);
    const isServed = changed.name !== ALL_ROUTINE && isRoutine(changed, reach);
    const share = (isServed ? ROUTINE_SHARE : 1) * size * (LEAST_SHARE + (1 - LEAST_SHARE) * centralityOf(changed));
    return ((turns === 0 && isOnlyRemembered(changed, remembered) ? REMEMBERED_FIRST : 1) * hope * share) / (1 + turns);
  };
  const all = [...reach.functions, ...allRoutineOf(reach)];
  const needs = new Map(all.map((each) => [each, needOf(each)]));
  return random.shuffle(all).sort((left, right) => (needs.get(right) ?? 0) - (needs.get(left) ?? 0));
}

function isOnlyRemembered({ name, episodes }: ChangedFunction, remembered: Remembered): boolean {
  return episodes === 0 && remembered.episodesReaching([name]).length > 0;
}

/** Empty if no function is routine. */
function allRoutineOf(reach: ChangeReach): ChangedFunction[] {
  const routine = reach.functions.filter((each) => isRoutine(each, reach));
  return routine.slice(0, 1).map((first) => ({
    ...first,
    name: ALL_ROUTINE,
    weight: Math.max(...routine.map(({ weight }) => weight)),
    words: routine.map(({ words }) => words).join(' '),
    places: routine.flatMap(({ places }) => places),
    callees: routine.flatMap(({ callees }) => callees),
  }));
}

function turnOf(changed: ChangedFunction, kind: keyof typeof TURNS, turn: number): Turn {
  const racing = changesConcurrency(changed) ? RACING_TURNS[kind] : undefined;
  const turns = racing && turn % 2 === 0 ? racing : TURNS[kind];
  return turns[(racing ? Math.floor(turn / 2) : turn) % turns.length] as Turn;
}

/** The episodes for the function's next turn, the best first. */
export async function proposalsFor(changed: ChangedFunction, context: AimContext): Promise<AimedProposal[]> {
  const { reach, random, possible, tried } = context;
  const leastTried = (all: readonly AimedProposal[]): AimedProposal[] =>
    all.toSorted((left, right) => tried(left.parts?.[0] ?? '') - tried(right.parts?.[0] ?? ''));
  const remembered = context.remembered.episodesReaching([changed.name]).map((each) => ({
    parts: [`${each.id} at the change`],
    schedule: stepsOf(each),
    like: { workload: each.workload },
  }));
  const again = leastTried([...reachedBefore(changed, context), ...remembered]);
  const kind = isRoutine(changed, reach) ? 'routine' : changed.episodes > 0 || again.length > 0 ? 'rare' : 'unseen';
  const turn = tried(turnsNameOf(changed));
  const [usual, aim] = turnOf(changed, changed.name === ALL_ROUTINE ? 'allRoutine' : kind, turn);
  const isRememberedDue = turn === 0 && isOnlyRemembered(changed, context.remembered);
  const aimed = aim(placesOf(changed, kind === 'routine', random));
  const faults = (await possible.firstOf([aimed, aimed.slice(0, 1)])) ?? [];
  const extra = usual === 'varied' ? random.shuffle(await singleFaults(possible)).slice(0, 1) : [];
  const own = {
    again,
    varied: again.map((each) => ({ ...each, schedule: [...each.schedule, ...extra] })),
    topic: isRememberedDue ? leastTried(remembered) : [],
    alone: faults.length > 0 ? [{ schedule: [] }] : [],
  }[usual];
  return [...own, ...(await scenariosFor(changed, context))].map((each: AimedProposal) => ({
    ...each,
    parts: [...(each.parts ?? []), turnsNameOf(changed)],
    schedule: [...each.schedule, ...faults],
  }));
}

function reachedBefore({ name }: ChangedFunction, { reached, has }: AimContext): AimedProposal[] {
  return reached.flatMap(({ options, functions }, index) => {
    if (!functions.includes(name) || (has('episodes') && countEpisodes(options) === 0)) return [];
    const { nemeses, workload, systemOptions } = options;
    const steps = stepsOf(episodeIn(options, episodeNumbers(options)[0] ?? 0));
    // The function may have run only as the nodes recovered from the data-loss check, which comes too late for an aim.
    const crashes = (some: Steps | typeof nemeses): boolean => some.some((each) => /^(kill|power)$/.test(each.name));
    const schedule = crashes(nemeses) && !crashes(steps) ? [...steps, RESTART] : steps;
    return { parts: [`episode ${index + 1} at the change`], schedule, like: { workload, systemOptions } };
  });
}

/** The written scenarios that promise most for the function, and that the hunt has tried least. */
async function scenariosFor(changed: ChangedFunction, context: AimContext): Promise<AimedProposal[]> {
  const { drawer, possible, random, tried } = context;
  const promiseOf = promiseFor(changed);
  const partOf = (name: string): string => `${name}, at the change`;
  const ranked = drawer.table
    .filter(({ source }) => source !== CERTIFICATIONS && !isLeftOut(source, drawer.target))
    .map((scenario) => ({
      scenario,
      score: (promiseOf(scenario.name) * (1 + random.float() / 2)) / (1 + 2 * tried(partOf(scenario.name))),
    }))
    .sort((left, right) => right.score - left.score);
  const proposals: AimedProposal[] = [];
  for (const { scenario } of ranked) {
    const steps = await possible.firstOf(random.shuffle(variantsOf(scenario, context, random)));
    const { name } = scenario;
    if (steps && proposals.push({ name, parts: [partOf(name)], schedule: withFewRounds(steps) }) === OFFERED) break;
  }
  return proposals;
}
