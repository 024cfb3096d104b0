import { clamp } from '../../core/kernel/bounds.js';
import { Random } from '../../core/kernel/random.js';
import { type ClusterShape, type FaultFamily, schedulesOf } from './families.js';
import type { ScheduleTemplate } from './schedules/notation.js';

/** How many families a run combines. With all faults at once, a cluster would do too little to reach a deep state. */
const FAMILIES_IN_A_RUN = [1, 2, 2, 2, 3, 3, 3, 4] as const;

/** The faults of a run, and the names of their families. */
interface Swarm {
  readonly families: readonly string[];
  readonly schedule: ScheduleTemplate;
}

/**
 * Switches on a random few of the families, by their weights (Groce et al., "Swarm Testing", ISSTA 2012).
 *
 * @param first where in the table the first family lies, from 0 to 1
 */
export async function drawSwarm(
  families: readonly FaultFamily[],
  cluster: ClusterShape,
  random: Random,
  first = random.float(),
): Promise<Swarm> {
  const wanted = random.pick(FAMILIES_IN_A_RUN);
  let left = families.filter(({ weight, needs }) => weight > 0 && needs.every(cluster.has));
  let swarm: Swarm = { families: [], schedule: [] };
  for (let position = first; left.length > 0 && swarm.families.length < wanted; position = random.float()) {
    const { family, inFamily } = familyAt(position, left);
    const { name, isAlone } = family;
    const own = random.fork(name);
    const suitable = schedulesOf(family, cluster, own);
    // A hunt may have too few runs to leave it to chance whether each schedule has its turn.
    const due = suitable[Math.floor(inFamily * suitable.length)] ?? [];
    const schedule = await cluster.possible.firstOf([due, ...own.shuffle(suitable)]);
    left = left.filter((other) => other !== family && !(schedule && other.isAlone));
    if (schedule === undefined) continue;
    if (isAlone) return { families: [name], schedule };
    const added = schedule.filter((nemesis) => !swarm.schedule.includes(nemesis));
    swarm = { families: [...swarm.families, name], schedule: [...swarm.schedule, ...added] };
  }
  return swarm;
}

/** The golden ratio's multiples spread evenly at every length, so even a hunt of ten runs has each family's share. */
export function goldenRatioPosition(run: number, huntSeed: number): number {
  return (new Random(huntSeed).fork('table').float() + (run * (Math.sqrt(5) - 1)) / 2) % 1;
}

/** The family at this position of the table, and the position within that family. Both are from 0 to 1. */
function familyAt(position: number, families: readonly FaultFamily[]): { family: FaultFamily; inFamily: number } {
  let left = position * totalWeight(families);
  for (const family of families) {
    if (left < family.weight) return { family, inFamily: left / family.weight };
    left -= family.weight;
  }
  return { family: families[0] as FaultFamily, inFamily: 0 };
}

function totalWeight(families: readonly FaultFamily[]): number {
  return families.reduce((sum, { weight }) => sum + weight, 0);
}

/** Coverage moves a weight by at most these factors. It starts from `prior` runs, so that one run changes little. */
const LEARNING = { factors: { from: 0.5, to: 2 }, prior: 1.5 } as const;

/**
 * The table, with more weight for the families that had more than their share in the runs that reached new coverage.
 *
 * @param successes the families of each of those runs
 */
export function reweightFamilies(
  families: readonly FaultFamily[],
  successes: readonly (readonly string[])[],
): readonly FaultFamily[] {
  const credits = new Map<string, number>();
  for (const names of successes)
    for (const name of names) credits.set(name, (credits.get(name) ?? 0) + 1 / names.length);
  // A family without any success may be one that this cluster cannot have, so it takes no share from the others.
  const total = totalWeight(families.filter(({ name }) => credits.has(name)));
  if (total === 0) return families;
  return families.map((family) => {
    const expected = (successes.length * family.weight) / total;
    const factor = ((credits.get(family.name) ?? 0) + LEARNING.prior) / (expected + LEARNING.prior);
    return { ...family, weight: family.weight * clamp(LEARNING.factors, factor) };
  });
}
