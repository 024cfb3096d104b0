import { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { isBuiltInNemesis } from '../../../run/catalogue/catalogue.js';
import { within } from './option-space.js';
import type { PossibleRuns } from './possible-runs.js';
import { withAnyOptions } from './schedules/any-nemesis.js';
import { CONTESTED_TERMS, TAKEOVERS } from './schedules/contested.js';
import { CRASHES, LOST_VOTES } from './schedules/crashes.js';
import { FAILED_WRITES } from './schedules/failed-writes.js';
import { CHANGED_LAGGARDS, SETBACKS } from './schedules/laggards.js';
import { JOINS, MEETINGS, RECALLED_MEMBERS, SLOW_CHANGES } from './schedules/meetings.js';
import {
  AT_FUNCTIONS,
  BAD_NETWORKS,
  BROKEN_CONNECTIONS,
  CLOCKS,
  FAILING_DISKS,
  LAGGARDS,
  MEMBERS,
  NEW_LEADERS,
  RESTARTS,
  SLOW_PARTS,
  SPLITS,
} from './schedules/mixing.js';
import type { DirectedSchedule } from './schedules/notation.js';
import { OUTAGES } from './schedules/outages.js';
import { HELD_CHANGES, timedElections } from './schedules/rare.js';
import { EXPOSING_FAULTS, EXPOSING_TREASON, SECOND_FAULTS } from './schedules/second-faults.js';
import { someSequences } from './schedules/server-sequences.js';
import { TRAITORS } from './schedules/traitors.js';

/** What a family may need, beside the faults of its schedules. */
export type Need =
  /** One node leads. */
  | 'leader'
  /** One node leads, and the others can go on without it. */
  | 'successor'
  /** The nodes are simulated and built in, so that a hunt makes thousands of runs. */
  | 'many-runs'
  /** The nodes are a user's program, and their timing is measured. */
  | 'program'
  /** Such a program is no server, and loses nothing in a power failure or cannot be given one. */
  | 'no-disk'
  /** Such a program is asked through messages that Assay reads. */
  | 'messages'
  /** The nodes are calibrated servers in real time. */
  | 'servers'
  /** No checker reads the steps of the simulated nodes, so a client must see the damage. */
  | 'no-traces'
  | 'traitors'
  | 'no-traitors'
  /** A check knows how soon the nodes must serve under a fault. */
  | 'promised-service';

export interface Family {
  readonly name: string;
  readonly needs: readonly Need[];
  readonly weight: number;
  /** A run takes one of those whose faults are all possible. */
  readonly schedules: readonly DirectedSchedule[] | ((cluster: Cluster, random: Random) => DirectedSchedule[]);
  /** Whether further faults would spoil what the schedules set up. Default: false. */
  readonly isAlone?: true;
}

/** The cluster of one run. */
export interface Cluster {
  readonly has: (need: Need) => boolean;
  readonly possible: PossibleRuns;
  /** Whether the cluster is as the schedule wishes it, or can still be made so. */
  readonly suits: (schedule: DirectedSchedule) => boolean;
}

/** Everything that a hunt does to a cluster. */
// biome-ignore format: a table
export const FAMILIES: readonly Family[] = [
  { name: 'new leaders',        weight: 28,  needs: ['leader'],                schedules: NEW_LEADERS },
  { name: 'splits',             weight: 14,  needs: [],                        schedules: SPLITS },
  { name: 'laggards',           weight: 16,  needs: [],                        schedules: LAGGARDS },
  { name: 'members',            weight: 12,  needs: [],                        schedules: MEMBERS },
  { name: 'meetings',           weight: 18,  needs: ['leader'],                schedules: MEETINGS },
  { name: 'restarts',           weight: 20,  needs: [],                        schedules: RESTARTS },
  { name: 'crashes',            weight: 18,  needs: ['program'],               schedules: CRASHES },
  { name: 'bad networks',       weight: 26,  needs: [],                        schedules: BAD_NETWORKS },
  { name: 'broken connections', weight: 12,  needs: [],                        schedules: BROKEN_CONNECTIONS },
  { name: 'slow parts',         weight: 12,  needs: [],                        schedules: SLOW_PARTS },
  { name: 'failing disks',      weight: 12,  needs: [],                        schedules: FAILING_DISKS },
  { name: 'clocks',             weight: 4,   needs: [],                        schedules: CLOCKS },
  { name: 'functions',          weight: 24,  needs: ['program'],               schedules: AT_FUNCTIONS },
  { name: 'second faults',      weight: 20,  needs: ['no-traces'],             schedules: SECOND_FAULTS },
  { name: 'any options',        weight: 12,  needs: [],                        schedules: nemeses('built-in') },
  { name: 'plugins',            weight: 24,  needs: [],                        schedules: nemeses('other') },
  { name: 'outages',            weight: 20,  needs: ['promised-service'],      schedules: OUTAGES,          isAlone: true },
  { name: 'held changes',       weight: 16,  needs: ['leader'],                schedules: HELD_CHANGES,     isAlone: true },
  { name: 'timed elections',    weight: 1.5, needs: ['leader', 'many-runs'],   schedules: elections,        isAlone: true },
  { name: 'setbacks',           weight: 70,  needs: ['successor', 'program'],  schedules: SETBACKS,         isAlone: true },
  { name: 'changed laggards',   weight: 40,  needs: ['successor', 'program'],  schedules: CHANGED_LAGGARDS, isAlone: true },
  { name: 'joins',              weight: 40,  needs: ['leader', 'program'],     schedules: JOINS,            isAlone: true },
  { name: 'slow changes',       weight: 50,  needs: ['leader', 'program'],     schedules: SLOW_CHANGES,     isAlone: true },
  { name: 'recalled members',   weight: 40,  needs: ['successor', 'program'],  schedules: RECALLED_MEMBERS, isAlone: true },
  { name: 'failed writes',      weight: 50,  needs: ['successor', 'program'],  schedules: FAILED_WRITES,    isAlone: true },
  { name: 'takeovers',          weight: 50,  needs: ['successor', 'program'],  schedules: TAKEOVERS,        isAlone: true },
  { name: 'contested terms',    weight: 14,  needs: ['leader', 'program'],     schedules: CONTESTED_TERMS,  isAlone: true },
  { name: 'only terms',         weight: 215, needs: ['leader', 'no-disk'],     schedules: CONTESTED_TERMS,  isAlone: true },
  { name: 'lost votes',         weight: 36,  needs: ['leader', 'messages'],    schedules: LOST_VOTES,       isAlone: true },
  { name: 'sequences',          weight: 100, needs: ['servers'],               schedules: sequences,        isAlone: true },
  { name: 'traitors',           weight: 280, needs: ['traitors'],              schedules: TRAITORS,         isAlone: true },
  { name: 'exposed damage',     weight: 90,  needs: ['no-traces', 'no-traitors', 'leader'], schedules: EXPOSING_FAULTS, isAlone: true },
  { name: 'exposed treason',    weight: 300, needs: ['no-traces', 'traitors'], schedules: EXPOSING_TREASON, isAlone: true },
];

function nemeses(which: 'built-in' | 'other'): Family['schedules'] {
  return ({ possible: { target } }, random) => {
    const all = [...target.catalogue.nemeses.values()];
    const chosen = all.filter(({ name }) => isBuiltInNemesis(name, target.catalogue) === (which === 'built-in'));
    return withAnyOptions(chosen, random);
  };
}

function elections({ possible }: Cluster): DirectedSchedule[] {
  return timedElections(possible.target.smallCluster());
}

function sequences({ possible, has }: Cluster, random: Random): DirectedSchedule[] {
  return someSequences({ kinds: possible.kinds, hasNoSuccessor: !has('successor') }, possible.target.catalogue, random);
}

/** How many families a run combines. With all faults at once, a cluster would do too little to reach a deep state. */
const FAMILIES_IN_A_RUN = [1, 2, 2, 2, 3, 3, 3, 4] as const;

/** The faults of a run, and the names of their families. */
export interface Swarm {
  readonly families: readonly string[];
  readonly schedule: DirectedSchedule;
}

/** A run, and what it was drawn from. */
export interface Drawn {
  readonly run: RunOptions;
  /** Empty if the run repeats the faults of another. */
  readonly families: readonly string[];
  /** Whether its system's limits are so small that a node soon needs a snapshot. */
  readonly hasTinyLimits?: boolean | undefined;
}

/**
 * Switches on a random few of the families, by their weights (Groce et al., "Swarm Testing", ISSTA 2012).
 *
 * @param first where in the table the first family lies, from 0 to 1
 */
export async function drawSwarm(
  families: readonly Family[],
  cluster: Cluster,
  random: Random,
  first = random.float(),
): Promise<Swarm> {
  const wanted = random.pick(FAMILIES_IN_A_RUN);
  let left = families.filter(({ needs }) => needs.every(cluster.has));
  let swarm: Swarm = { families: [], schedule: [] };
  for (let place = first; left.length > 0 && swarm.families.length < wanted; place = random.float()) {
    const { family, inFamily } = familyAt(place, left);
    const { name, schedules, isAlone } = family;
    const own = random.fork(name);
    const all = typeof schedules === 'function' ? schedules(cluster, own) : schedules;
    const suitable = all.filter(cluster.suits);
    // A program gets too few runs to leave it to chance whether each schedule has its turn.
    const due = cluster.has('program') ? suitable[Math.floor(inFamily * suitable.length)] : undefined;
    const schedule = await cluster.possible.oneOf(suitable, own, due);
    left = left.filter((other) => other !== family && !(schedule && other.isAlone));
    if (schedule === undefined) continue;
    if (isAlone) return { families: [name], schedule };
    const added = schedule.filter((nemesis) => !swarm.schedule.includes(nemesis));
    swarm = { families: [...swarm.families, name], schedule: [...swarm.schedule, ...added] };
  }
  return swarm;
}

/** The golden ratio's multiples spread evenly at every length, so even a hunt of ten runs has each family's share. */
export function placeInTable(run: number, huntSeed: number): number {
  return (new Random(huntSeed).fork('table').float() + (run * (Math.sqrt(5) - 1)) / 2) % 1;
}

/** The family at this place of the table, and the place within that family. Both are from 0 to 1. */
function familyAt(place: number, families: readonly Family[]): { family: Family; inFamily: number } {
  let left = place * totalWeight(families);
  for (const family of families) {
    if (left < family.weight) return { family, inFamily: left / family.weight };
    left -= family.weight;
  }
  return { family: families[0] as Family, inFamily: 0 };
}

function totalWeight(families: readonly Family[]): number {
  return families.reduce((sum, { weight }) => sum + weight, 0);
}

/** Coverage moves a weight by at most these factors. It starts from `prior` runs, so that one run changes little. */
const LEARNING = { factors: { from: 0.5, to: 2 }, prior: 1.5 } as const;

/**
 * The table, with more weight for the families that had more than their share in the runs that reached new coverage.
 *
 * @param successes the families of each of those runs
 */
export function weighted(successes: readonly (readonly string[])[]): readonly Family[] {
  const credits = new Map<string, number>();
  for (const names of successes)
    for (const name of names) credits.set(name, (credits.get(name) ?? 0) + 1 / names.length);
  // A family without any success may be one that this cluster cannot have, so it takes no share from the others.
  const total = totalWeight(FAMILIES.filter(({ name }) => credits.has(name)));
  if (total === 0) return FAMILIES;
  return FAMILIES.map((family) => {
    const expected = (successes.length * family.weight) / total;
    const factor = ((credits.get(family.name) ?? 0) + LEARNING.prior) / (expected + LEARNING.prior);
    return { ...family, weight: family.weight * within(LEARNING.factors, factor) };
  });
}
