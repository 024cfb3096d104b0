import {
  ANY_FILE,
  type ClusterTrait,
  disk,
  kill,
  maintenance,
  membership,
  packet,
  partition,
  pause,
  power,
  type Random,
  type ScenarioContext,
  type ScenarioStep,
  type Steps,
  stall,
  transfer,
} from 'assay/plugin';

export const STORMS = 'storms';

/** A storm lasts for about ten elections. */
const STORM_MS = 5000;

/** The chance that a storm has a layer. The cheap ones come often. */
const [OFTEN, SELDOM] = [0.7, 0.3];

const ONE = { target: 'one' } as const;
const BRIEF = [20, 200] as const;
const NOW_AND_THEN = [700, 2100] as const;
const A_WHILE = { lastsMs: [350, 1400], pausesMs: NOW_AND_THEN } as const;

/** Switches each layer of faults on or off by lot. All of them run at once (Groce et al., "Swarm Testing", ISSTA 2012). */
export function drawStorm({ random, has }: ScenarioContext): Steps[] {
  // Without a disk, most layers are impossible.
  if (has('no-disk')) return [];
  const crash = () => random.pick([kill, kill, power]);
  // biome-ignore format: a table
  const layers: readonly (readonly [chance: number, step: ScenarioStep])[] = [
    [has('functions') ? OFTEN : 0, stall({ at: random.pick(['any', 'any', 'rare']) }, { lastsMs: [35, 1000], pausesMs: [7, 100] })],
    [OFTEN,  crash()({ ...ONE, cue: 'stall' }, { lastsMs: BRIEF, pausesMs: [350, 1400] })],
    [OFTEN,  crash()({ ...ONE, at: ANY_FILE }, { lastsMs: BRIEF, pausesMs: [70, 700] })],
    [OFTEN,  random.pick([pause, kill])(ONE, { lastsMs: NOW_AND_THEN, pausesMs: NOW_AND_THEN })],
    [OFTEN,  partition({}, { lastsMs: [600, 1800], pausesMs: NOW_AND_THEN })],
    [OFTEN,  maintenance({}, { lastsMs: BRIEF, pausesMs: [350, 1400] })],
    [SELDOM, packet({}, A_WHILE)],
    [SELDOM, disk({ kind: random.pick(['slow', 'slow', 'write-error']) }, A_WHILE)],
    [SELDOM, membership({}, A_WHILE)],
    [SELDOM, transfer({}, { lastsMs: BRIEF, pausesMs: NOW_AND_THEN })],
    [has('any-crashes') ? SELDOM : 0, crash()({ target: 'all', cue: 'ack' }, { lastsMs: BRIEF, pausesMs: [2000, 5000] })],
  ];
  return [layers.flatMap(([chance, step]) => (random.chance(chance) ? { ...step, fillsMs: STORM_MS } : []))];
}

/** Thread pauses and a crash at a file operation cost little, so some episodes get them beside their own faults. */
export function ridersFor(steps: Steps, has: (trait: ClusterTrait) => boolean, random: Random): Steps {
  if (steps.some(({ options }) => options.load)) return [];
  const mayPause = has('functions') && steps.every(({ name }) => name !== 'stall');
  const pauses = stall({ at: 'any', rounds: '8' }, { lastsMs: [50, 150], pausesMs: [100, 300], isUnscaled: true });
  // In a script, the crash comes last, so that it spoils no step.
  const order = steps.some(({ options }) => options.after) ? { after: 'heal' } : { rounds: '1' };
  const crash = random.pick([kill, power])({ ...ONE, at: ANY_FILE, ...order }, { lastsMs: [1, 30], pausesMs: BRIEF });
  return [...(mayPause && random.chance(SELDOM) ? [pauses] : []), ...(random.chance(SELDOM) ? [crash] : [])];
}
