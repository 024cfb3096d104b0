import type { FaultKind, ScenarioContext } from 'assay/plugin';
import {
  defineScenario,
  hasTrait,
  inOrder,
  kill,
  partition,
  pause,
  power,
  type ScenarioStep,
  type Steps,
  withNemesisOptions,
} from 'assay/plugin';

/** What the scripts depend on. */
export type ScriptedCluster = Pick<ScenarioContext, 'faults' | 'has' | 'isBuiltIn'>;

/** The scripts for one cluster of servers. */
interface Scripts {
  /** The kinds of fault that they can aim at a node. */
  readonly kinds: readonly FaultKind[];
  readonly standard: readonly Steps[];
  /** One for each fault that takes the leader away. */
  readonly onLeader: readonly Steps[];
  /** One in which each of these kinds meets every other. `isShort` saves most restarts. */
  meeting(among: readonly FaultKind[], isShort?: boolean): Steps;
}

function scriptsFor({ faults, has, isBuiltIn }: ScriptedCluster): Scripts {
  const kinds = aimableKinds(faults, isBuiltIn);
  const fitted = (scenario: Steps) => (has('successor') ? scenario : withoutSuccessor(scenario));
  return {
    kinds,
    standard: standardScripts(kinds).map(fitted),
    onLeader: onLostLeader(kinds).map(fitted),
    meeting: (among, isShort) => fitted(allMeeting(aimableKinds(among, isBuiltIn), isShort)),
  };
}

/** The source of the scenarios that only a certification and `assay run` play. One may take longer than a whole hunt. */
export const CERTIFICATIONS = 'certifications';

export const DEPOSED_LEADER = certified('a deposed leader', (scripts) => [deposing(scripts)]);

export const ALL_SCRIPTS = certified('all scripted faults', (scripts) => [
  [...scripts.onLeader, ...otherScripts(scripts)].flat(),
]);

export const TWO_SCRIPTS = certified('a deposed leader and one more script', (scripts) => {
  const others = otherScripts(scripts);
  return (others.length > 0 ? others : [[]]).map((steps) => [...deposing(scripts), ...steps]);
});

export const FAULT_PAIRS = certified('all pairs of faults', ({ meeting, kinds }) => [meeting(kinds)]);

export const PILED_FAULTS = certified('faults pile up on the leader', ({ meeting, kinds }) => [meeting(kinds, true)]);

function certified(name: string, write: (scripts: Scripts) => Steps[]) {
  const variants = (cluster: ScriptedCluster) => write(scriptsFor(cluster));
  return { ...defineScenario({ name, source: CERTIFICATIONS, weight: 0, variants }), variants };
}

function deposing({ onLeader, meeting, kinds }: Scripts): Steps {
  return onLeader[0] ?? meeting(kinds.filter((kind) => kind === 'cut'));
}

/** The standard scripts without "pause, cut off, resume", which is the first of `onLeader`. */
function otherScripts({ standard }: Scripts): Steps[] {
  return standard.filter(([first]) => first?.name !== 'pause');
}

/** Scenarios per run. They share one cluster, because starting a cluster takes as long as a scenario. */
const SCENARIOS_PER_RUN = 4;

/** How many kinds of fault the last scenario combines. */
const MEETING = 3;

/** A sample of the scenarios that a certification plays: once at the usual rate, and once at the highest. */
export function sampleScriptedScenarios(cluster: ScenarioContext): Steps[] {
  const { random } = cluster;
  const { kinds, standard, onLeader, meeting } = scriptsFor(cluster);
  const last = meeting(random.shuffle(kinds).slice(0, MEETING));
  const steps = [...random.shuffle([...standard, ...onLeader]).slice(0, SCENARIOS_PER_RUN - 1), last].flat();
  // The run needs no time for rounds: it lasts until its scenarios have ended.
  const usual = steps.map((step) => ({ ...step, rounds: 0 }));
  return [usual, usual.map((step) => ({ ...step, isBusy: true }))];
}

/** The fixed wait that replaces a failover: about two election times. */
const FAILOVER_MS = 1500;

/** Adapts a scenario to a cluster in which no node may take over: it waits for a fixed time instead of a failover. */
function withoutSuccessor(scenario: Steps): Steps {
  return scenario
    .filter(({ options }) => options.after !== 'election')
    .map((step) => {
      const { until, ...options } = step.options;
      const [from, to] = step.lastsMs;
      return until === 'served' ? { ...step, options, lastsMs: [from + FAILOVER_MS, to + FAILOVER_MS] } : step;
    });
}

const AT_ONCE = [1, 2] as const;
const SOON = [50, 100] as const;

/**
 * A leader is paused until the other nodes serve without it. When it resumes, it hears its clients but none of the
 * other nodes.
 */
export const PAUSE_CUT_RESUME = [
  pause({ target: 'leader', after: 'calm', until: 'served' }, { lastsMs: [400, 600], pausesMs: SOON }),
  partition({ shape: 'isolate-leader', after: 'fault', until: 'previous' }, { lastsMs: [300, 500], pausesMs: AT_ONCE }),
] as const;

/**
 * Schedules whose steps wait for each other and target one node. Runs of servers are too few and too slow to hit these
 * cases by chance.
 */
const STANDARD_SCRIPTS: readonly Steps[] = [
  PAUSE_CUT_RESUME,
  // A leader is cut off just after its election, while the one before it is still cut off.
  [
    partition({ shape: 'isolate-leader', after: 'calm', until: 'served' }, { lastsMs: [100, 200], pausesMs: SOON }),
    partition({ shape: 'isolate-leader', after: 'election' }, { lastsMs: [1000, 1400], pausesMs: AT_ONCE }),
  ],
  // A leader is isolated with its clients for several election times, and then crashes while it catches up.
  [
    partition({ shape: 'isolate-leader', after: 'calm', until: 'served' }, { lastsMs: [1400, 1800], pausesMs: SOON }),
    kill({ target: 'one', after: 'heal' }, { lastsMs: [50, 100], pausesMs: [10, 100] }),
  ],
  // A majority is killed, and restarts within an election timeout.
  [kill({ target: 'majority', after: 'calm' }, { lastsMs: [100, 300], pausesMs: SOON })],
  // All nodes restart.
  [power({ target: 'all', after: 'calm' }, { lastsMs: [50, 100], pausesMs: SOON })],
];

type Aim = Pick<ScenarioStep, 'name' | 'options'>;

const atLeader = (name: string, options: Aim['options'] = {}): Aim => ({
  name,
  options: { target: 'leader', ...options },
});
const onLinks = (options: Aim['options']): Aim => ({ name: 'packet', options: { links: 'one-node', ...options } });

/**
 * How a scenario injects each kind of fault on its node, in the order in which the faults are stacked. The lasting ones
 * are mild, because the node must restart while they are active.
 */
const AIMS: ReadonlyMap<FaultKind, Aim> = new Map([
  ['transfer-leadership', { name: 'transfer', options: { to: 'available' } }],
  ['clock-jump', atLeader('clock', { kind: 'jump' })],
  ['clock-rate', atLeader('clock', { kind: 'rate' })],
  ['disk-slow', atLeader('disk', { kind: 'slow', delay: '40ms' })],
  ['delay', onLinks({ kind: 'delay', delay: '30ms' })],
  ['loss', onLinks({ kind: 'loss', probability: '0.1' })],
  ['duplicate', onLinks({ kind: 'duplicate' })],
  ['reorder', onLinks({ kind: 'reorder' })],
  ['upgrade', { name: 'upgrade', options: {} }],
  ['cut', { name: 'partition', options: { shape: 'isolate-leader' } }],
  ['pause', atLeader('pause')],
  ['kill', atLeader('kill')],
  ['power', atLeader('power')],
  ['disk-full', atLeader('disk', { kind: 'full' })],
  ['disk-unreadable', atLeader('disk', { kind: 'unreadable' })],
  ['bit-flip', atLeader('disk', { kind: 'bit-flip' })],
  ['remove-member', { name: 'membership', options: { change: 'leader' } }],
]);

/** Filters `kinds` to those that a scenario can aim at a node, in the order of `AIMS`. */
export function aimableKinds(kinds: readonly FaultKind[], isBuiltIn: ScenarioContext['isBuiltIn']): FaultKind[] {
  return [...AIMS].filter(([kind, { name }]) => kinds.includes(kind) && isBuiltIn(name)).map(([kind]) => kind);
}

/** The standard scenarios, reduced to the steps that these kinds of fault can perform. */
function standardScripts(kinds: readonly FaultKind[]): Steps[] {
  const supports = (name: string) => kinds.some((kind) => AIMS.get(kind)?.name === name);
  // After a kill, a node still forgets everything that it has not written.
  const orKill = (each: ScenarioStep) =>
    each.name === 'power' && !supports('power') ? { ...each, name: 'kill' } : each;
  return STANDARD_SCRIPTS.map((each) => each.map(orKill))
    .filter(([first]) => first && supports(first.name))
    .map((each) => each.filter(({ name }) => supports(name)));
}

const [PAUSED, CUT_OFF] = PAUSE_CUT_RESUME;

/** A fault that is much shorter than an election. */
const BRIEF = { lastsMs: [60, 120], pausesMs: [1, 20] } as const;

/**
 * The scenario "pause, cut off, resume", and the same with each other fault that takes a node down. Those other faults
 * hit a leader whose disk is slow.
 */
function onLostLeader(kinds: readonly FaultKind[]): Steps[] {
  const cut = kinds.includes('cut') ? [CUT_OFF] : [];
  return kinds
    .filter((kind) => hasTrait(kind, 'takes-away'))
    .map((kind) =>
      kind === 'pause'
        ? [PAUSED, ...cut]
        : inOrder([...slowDisk(kinds), step(kind, { after: 'fault', until: 'served' }, SERVED), ...cut]),
    );
}

/**
 * A step that slows the disk briefly. If it stayed slow, a server that syncs a thousand files at startup would take
 * minutes to restart.
 */
function slowDisk(kinds: readonly FaultKind[]): ScenarioStep[] {
  return kinds.includes('disk-slow') ? [step('disk-slow', { after: 'fault' }, { ...BRIEF, lastsMs: [600, 700] })] : [];
}

/** Long enough for some operations under the fault. */
const SERVED = { lastsMs: [200, 300], pausesMs: [50, 100] } as const;

/**
 * How many consecutive faults take the same node down. It is deposed by then, so the next faults go to the new leader.
 */
const IN_A_ROW = 3;

/**
 * Builds scenarios for the pairs of faults that {@link onLostLeader} does not cover. Each scenario starts at the
 * current leader.
 *
 * Faults that leave the node running are stacked on the leader, and stay active while it is paused and cut off. Faults
 * that take the node down cannot overlap, so each pair of those is injected back to back.
 *
 * @param isShort whether each fault that takes the node down comes only once, and only a kill comes while the stacked
 * faults are active. That saves most restarts.
 */
function allMeeting(kinds: readonly FaultKind[], isShort = false): Steps {
  const lasting = (kind: FaultKind) => step(kind, { after: 'fault', until: 'end' }, { ...BRIEF, lastsMs: [1, 2] });
  const onLeader = (kind: FaultKind) => step(kind, { after: 'fault' }, BRIEF);
  const onSameNode = (kind: FaultKind) =>
    step(kind, { after: 'heal', ...(AIMS.get(kind)?.options.target && { target: 'one' }) }, BRIEF);
  const taking = kinds.filter((kind) => hasTrait(kind, 'takes-away'));
  const deposing = [taking.slice(0, 1), kinds.includes('cut') ? ('cut' as const) : []].flat();
  const pile = kinds
    .filter((kind) => !hasTrait(kind, 'takes-away') && !['cut', 'upgrade', 'disk-slow'].includes(kind))
    .map(lasting);
  // The upgrade waits for a heal, because it restarts the node and would end its leadership too early.
  const upgrade = kinds.includes('upgrade') ? [withNemesisOptions(lasting('upgrade'), { after: 'heal' })] : [];
  const [firstRow = [], ...rows] = isShort
    ? [
        taking.filter((kind) => kind === 'kill'),
        ...taking.slice(1).flatMap((kind) => (kind === 'kill' ? [] : [[kind]])),
      ]
    : rowsOf(tourOf(taking));
  const piled = new Set(isShort ? taking : firstRow);
  const later = rows.flatMap((row) => {
    const [first, ...rest] = row as [FaultKind, ...FaultKind[]];
    if (row.every((kind) => piled.has(kind))) return inOrder([onLeader(first), ...rest.map(onSameNode)]);
    for (const kind of row) piled.add(kind);
    return inOrder([...pile, onLeader(first), ...upgrade, ...(upgrade.length > 0 ? row : rest).map(onSameNode)]);
  });
  const first = inOrder([
    ...pile,
    ...slowDisk(kinds),
    ...deposing.map((kind, index) => (index === 0 ? step(kind, { after: 'fault', until: 'served' }, PAUSED) : CUT_OFF)),
    ...(upgrade.length > 0 ? [...upgrade, ...slowDisk(kinds)] : []),
    ...firstRow.map(onSameNode),
  ]);
  return [...first, ...later];
}

/**
 * Splits the tour into rows. Each row starts with the last kind of the previous one, so that no adjacent pair is lost.
 */
function rowsOf(tour: readonly FaultKind[]): FaultKind[][] {
  const rows = [tour.slice(0, IN_A_ROW)];
  for (let from = IN_A_ROW - 1; from < tour.length - 1; from += IN_A_ROW - 1)
    rows.push(tour.slice(from, from + IN_A_ROW));
  return rows;
}

/** Orders the kinds, with repetitions, so that every pair of kinds is adjacent somewhere. */
function tourOf(kinds: readonly FaultKind[]): FaultKind[] {
  const unmet = new Map(kinds.map((kind) => [kind, new Set(kinds.filter((other) => other !== kind))]));
  const left = (kind: FaultKind) => unmet.get(kind)?.size ?? 0;
  const tour = kinds.slice(0, 1);
  for (let last = tour[0]; last !== undefined && kinds.some((kind) => left(kind) > 0); last = tour.at(-1)) {
    const choices = left(last) > 0 ? [...(unmet.get(last) ?? [])] : kinds;
    const [next = last] = choices.toSorted((one, other) => left(other) - left(one));
    unmet.get(last)?.delete(next);
    unmet.get(next)?.delete(last);
    tour.push(next);
  }
  return tour;
}

function step(
  kind: FaultKind,
  order: Aim['options'],
  { lastsMs, pausesMs }: Pick<ScenarioStep, 'lastsMs' | 'pausesMs'>,
): ScenarioStep {
  return withNemesisOptions({ ...(AIMS.get(kind) as Aim), lastsMs, pausesMs }, order);
}
