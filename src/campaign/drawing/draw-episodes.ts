import type { Workload } from '../../core/contracts/workload.js';
import { within } from '../../core/kernel/bounds.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { longEnough } from '../calibration/calibrate.js';
import { WRITTEN_FOR_MS } from '../calibration/pace.js';
import { type AuditCrash, auditLike, drawAuditCrash, withBareQuorums } from './audits.js';
import { drawChangeOfLeader } from './episode-loads.js';
import type { Family } from './families.js';
import type { Drawn } from './fresh-run.js';
import { acceptedBy, asMs, between, msOf } from './option-space.js';
import type { PossibleRuns } from './possible-runs.js';
import { electionMsOf, SERVER_TEMPOS } from './scales.js';
import type { Wishes } from './schedules/notation.js';
import { withRoomForFaults } from './telling-runs.js';

type Nemeses = RunOptions['nemeses'];

/** How many episodes a run gets. It plays only as many as pay for its start. */
const DRAWN_EPISODES = 48;

/** The length of an episode, in elections. */
const ELECTIONS = { from: 2, to: 4 } as const;

/** The most rounds of one nemesis in an episode. Only restarts in quick succession reach it. */
const MOST_ROUNDS = 8;

/** The longest fault and the longest pause, in elections. By then the cluster has reacted, and more time would pass idle. */
const LONGEST = { fault: 1.7, pause: 0.4 } as const;

/**
 * The load between faults: operations in the time of an election, the same where a node should come to need a snapshot,
 * bounds on their rate, and the clients.
 */
const SPARSE = {
  perElection: 2.5,
  outrunningLog: 12,
  rates: { from: 0.5, to: 50 },
  clients: { from: 16, to: 22 },
} as const;

/** Few keys, so that few operations meet. A key is retired early, which keeps a lost write visible. */
const SPARSE_KEYS = { keys: '2', uses: '24' } as const;

/**
 * The `share` of the runs with a steady load, for bugs that need many operations. Some of their episodes are long, because
 * only then can an outage be judged.
 */
const DENSE = { share: 0.1, longEvery: 4, elections: 10 } as const;

/**
 * Every second episode belongs to the families that are frequent. The others of this many `episodes` in a row have the
 * families of the first of them, and one of the `shares` of the others. So no fault dominates or excuses all episodes, and
 * some repeat one thing often enough to reach a deep state.
 */
const CHAPTER = { episodes: 6, shares: [0, 0.2, 0.5] } as const;

/**
 * A hold costs about a tenth of an episode. A drawn run gets so many to begin with, and so many more for each episode.
 * Without a leader there are no elections to compete with.
 */
const HOLDS = { atFirst: 12, perEpisode: 3, withoutLeader: 8 } as const;

/** The run of which a drawn one is a later episode. Its cluster is given. */
export interface Within {
  readonly run: RunOptions;
  readonly grants: (wishes: Wishes) => boolean;
}

export interface Episode {
  readonly nemeses: Nemeses;
  /** The name of the classic that it plays. */
  readonly classic?: string | undefined;
}

interface Source {
  readonly families: readonly Family[];
  /** Whether each of them is a classic, and has one episode in its turn. Default: false. */
  readonly isScript?: boolean;
  /** Draws a whole run from these families. Its nemeses are then cut down to an episode. */
  readonly fresh: (random: Random, wanted: { families: readonly Family[]; within: Within }) => Promise<Drawn>;
  readonly possible: PossibleRuns;
}

/** How the episodes of one run are chosen. */
interface Program {
  readonly episodes: number;
  /** Whether the load may be steady, and whether it must outrun a short log. */
  readonly mayBeDense: boolean;
  readonly outrunsLog: boolean;
  readonly grants: Within['grants'];
  /** The families from which this episode is drawn, after the earlier ones. If no schedule of a list is possible, the next counts. */
  offered(earlier: readonly Drawn[]): (readonly Family[])[];
  /** The most holds up to the end of the episode in this place. */
  mostHolds(place: number): number;
  crash(faults: Nemeses, random: Random): AuditCrash;
  classicOf(episode: Drawn): string | undefined;
}

function script(classics: readonly Family[]): Program {
  return {
    episodes: classics.length,
    mayBeDense: false,
    outrunsLog: true,
    grants: () => true,
    offered: ({ length }) => [classics.slice(length, length + 1)],
    mostHolds: () => Infinity,
    crash: () => 'unsynced',
    classicOf: ({ families }) => families[0],
  };
}

async function chapters(first: Drawn, { families, possible }: Source, random: Random): Promise<Program> {
  return {
    episodes: DRAWN_EPISODES,
    mayBeDense: true,
    outrunsLog: first.hasTinyLimits === true,
    grants: await grantsOf(first, possible),
    offered(earlier) {
      const place = earlier.length - (earlier.length % CHAPTER.episodes);
      const opening = earlier[place];
      const usual = opening ? familiesAfter(opening, families, place === 0 ? random : ownOf(place, random)) : families;
      return earlier.length % 2 === 1 ? [families.filter(({ isFrequent }) => isFrequent), usual] : [usual];
    },
    mostHolds: (place) =>
      HOLDS.atFirst + (possible.target.hasNoLeader(first.run) ? HOLDS.withoutLeader : HOLDS.perEpisode) * place,
    crash: drawAuditCrash,
    classicOf: () => undefined,
  };
}

function ownOf(place: number, random: Random): Random {
  return random.fork(`episode ${place + 1}`);
}

/** Turns a drawn run into one with many episodes. Its own faults become the first. */
export async function inEpisodes(first: Drawn, source: Source): Promise<Drawn> {
  const { fresh, possible } = source;
  const { target } = possible;
  const run = { ...first.run, timeLimitMs: Math.round(target.scale.runMs.least) };
  const random = new Random(run.seed).fork('episodes');
  const program = source.isScript ? script(source.families) : await chapters(first, source, random);
  const expectedMs = electionMsOf(target.timing ?? {}) * target.slowdownWith(run.systemOptions);
  const electionMs = within(SERVER_TEMPOS, expectedMs / WRITTEN_FOR_MS) * WRITTEN_FOR_MS;
  const fewKeys = withFewKeys(run, target.workloadOf(run), target.quarry.workload?.options);
  // Workloads without keys keep leases, locks or watches alive, which takes a steady load.
  const isDense = !fewKeys || (program.mayBeDense && random.fork('dense').chance(DENSE.share));
  const cluster = { run: first.run, grants: program.grants };
  const audits = new Map<AuditCrash, Promise<Nemeses>>();
  const earlier: Drawn[] = [];
  const episodes: Episode[] = [];
  const used = new Set<string>();
  let holds = 0;
  for (let place = 0; place < program.episodes; place++) {
    const own = ownOf(place, random);
    let drawn = first;
    for (const families of place === 0 ? [] : program.offered(earlier)) {
      drawn = await fresh(own, { families, within: cluster });
      if (drawn.families.length > 0) break;
    }
    earlier.push(drawn);
    const { nemeses, timeLimitMs } = withRoomForFaults({ ...drawn.run, nodes: run.nodes });
    const isLong = isDense && place % DENSE.longEvery === 1;
    const lengthMs = Math.min(
      timeLimitMs,
      electionMs * (isLong ? DENSE.elections : between(own.fork('length'), ELECTIONS)),
    );
    const limits = {
      lengthMs,
      faultMs: isLong ? lengthMs : LONGEST.fault * electionMs,
      pauseMs: LONGEST.pause * electionMs,
    };
    const faults = nemeses.map((nemesis) => withMostHolds(fitted(nemesis, limits), program.mostHolds(place) - holds));
    holds += faults.reduce((sum, nemesis) => sum + holdsOf(nemesis), 0);
    const crash = program.crash(faults, own);
    const audit = await getOrAdd(audits, crash, () => auditLike(crash, run, possible));
    const classic = program.classicOf(drawn);
    const bare = fewKeys && (await withBareQuorums(faults, run, possible, classic ? undefined : own.fork('quorums')));
    episodes.push({ nemeses: bare ?? [...faults, ...audit], classic });
    if (!classic && fewKeys) episodes.push({ nemeses: await drawChangeOfLeader(run, possible, own.fork('load')) });
    if (!classic) for (const name of drawn.families) used.add(name);
  }
  const perElection = program.outrunsLog ? SPARSE.outrunningLog : SPARSE.perElection;
  const load = !isDense && {
    rate: Math.round(10 * within(SPARSE.rates, (1000 * perElection) / electionMs)) / 10,
    concurrency: Math.round(between(random.fork('clients'), SPARSE.clients)),
    ...fewKeys,
  };
  const withoutFaults = longEnough({ ...run, ...load, nemeses: [] }, target.catalogue);
  return { ...(await withEpisodes(withoutFaults, episodes, possible)), families: [...used] };
}

function familiesAfter(first: Drawn, families: readonly Family[], random: Random): readonly Family[] {
  const share = random.fork('other families').pick(CHAPTER.shares);
  return families.filter(({ name }) => first.families.includes(name) || random.fork(name).chance(share));
}

/** Tells whether a run has what an episode wishes for, as far as any run of the target can have that. */
async function grantsOf({ run, hasTinyLimits }: Drawn, possible: PossibleRuns): Promise<Within['grants']> {
  const { target } = possible;
  const waiting = await possible.tolerable({ ...run, heal: 'majority-first' });
  const couldWait = target.judgesHeals && waiting?.heal !== undefined;
  const opensWithTraitors = run.nemeses.some(({ name }) => name === 'byzantine');
  return ({ outrunsLog, mayStick, hasTraitors, nodes = 0 }) => {
    if (hasTraitors && !opensWithTraitors) return false;
    if (outrunsLog && target.isVariable && !hasTinyLimits) return false;
    if (mayStick && couldWait && !run.heal) return false;
    return !target.drawsSizes || run.nodes >= nodes;
  };
}

/** Adds the episodes that are possible, each with an audit, and without the faults that the system does not tolerate. */
export async function withEpisodes(
  run: RunOptions,
  episodes: readonly Episode[],
  possible: PossibleRuns,
): Promise<Required<Pick<Drawn, 'run' | 'classics'>>> {
  const tolerable = (some: readonly Episode[]) => possible.tolerable({ ...run, nemeses: numbered(some) });
  let kept = episodes.filter(({ nemeses }) => nemeses.length > 0);
  let whole = await tolerable(kept);
  if (whole?.nemeses.length !== numbered(kept).length) {
    const left: Episode[] = [];
    for (const episode of kept) left.push({ ...episode, nemeses: (await tolerable([episode]))?.nemeses ?? [] });
    kept = left.filter(({ nemeses }) => nemeses.length > 0);
    whole = await tolerable(kept);
  }
  if (!whole || kept.length === 0) return { run: await possible.withEvidence(whole ?? run), classics: [] };
  return { run: await possible.withEvidence({ ...whole, audits: true }), classics: kept.map(({ classic }) => classic) };
}

/**
 * The workload's options for a sparse load. Undefined if it has no keys that it retires.
 *
 * @param chosen the options that the user gave
 */
export function withFewKeys(
  { workloadOptions }: RunOptions,
  { options }: Workload,
  chosen: RunOptions['workloadOptions'] = {},
): Pick<RunOptions, 'workloadOptions'> | undefined {
  const few = acceptedBy(options, SPARSE_KEYS);
  return 'keys' in few && 'uses' in few ? { workloadOptions: { ...workloadOptions, ...few, ...chosen } } : undefined;
}

/** Gives the nemesis as many rounds as fit into an episode of this length. */
function fitted(
  { options, ...nemesis }: Nemeses[number],
  { lengthMs, faultMs, pauseMs }: Record<'lengthMs' | 'faultMs' | 'pauseMs', number>,
): Nemeses[number] {
  // These keep the cluster busy for as long as they last, or are the background for other faults.
  const staysNew =
    nemesis.name === 'packet' || options.kind === 'slow' || options.shape === 'funnel' || 'follow' in options;
  const wishedMs = options.duration === 'any' ? faultMs : msOf(options.duration);
  const durationMs = Math.min(wishedMs, lengthMs, staysNew ? lengthMs : faultMs);
  const intervalMs = Math.min(msOf(options.interval), pauseMs);
  const rounds = within({ from: 1, to: MOST_ROUNDS }, Math.round(lengthMs / (durationMs + intervalMs)));
  const pace = { duration: asMs(durationMs), interval: asMs(intervalMs) };
  // A step of a sequence plays one round.
  return { ...nemesis, options: { ...(!('after' in options) && { rounds: String(rounds) }), ...options, ...pace } };
}

function holdsOf({ name, options }: Nemeses[number]): number {
  return name === 'stall' && options.at ? Number(options.rounds) : 0;
}

function withMostHolds(nemesis: Nemeses[number], most: number): Nemeses[number] {
  const rounds = Math.max(1, most);
  return holdsOf(nemesis) > rounds ? { ...nemesis, options: { ...nemesis.options, rounds: String(rounds) } } : nemesis;
}

/** The nemeses of a run that plays these episodes. */
function numbered(episodes: readonly Episode[]): Nemeses {
  return episodes.flatMap(({ nemeses }, place) =>
    nemeses.map((nemesis) => ({ ...nemesis, options: { ...nemesis.options, episode: String(place + 1) } })),
  );
}
