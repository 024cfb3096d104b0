import type { Steps } from '../../core/contracts/scenario-steps.js';
import type { Workload } from '../../core/contracts/workload.js';
import { clamp } from '../../core/kernel/bounds.js';
import { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { withSufficientTimeLimit } from '../calibration/calibrate.js';
import { BASELINE_MS } from '../calibration/server-limits.js';
import { type AuditCrash, pausesThreads, possibleAuditNemeses, withBareQuorums } from './audits.js';
import { electionMsOf, SERVER_TEMPOS } from './draw-ranges.js';
import { type DrawnRun, drawFaults, runPreferencesOf } from './fresh-run.js';
import { drawLogUniform, formatMs, onlyKnownOptions, optionMsOf } from './option-space.js';
import type { RunFeasibility } from './possible-runs.js';

type Nemeses = RunOptions['nemeses'];

/** Enough to pay for a run's start and end. With more, a hunt would try fewer clusters and options. */
export const EPISODES_IN_A_RUN = 8;

/** The episodes of a large cluster are costly, and few bugs need one. */
export function episodeCountFor(run: RunOptions): number {
  return isLarge(run) ? EPISODES_IN_A_RUN / 2 : EPISODES_IN_A_RUN;
}

function isLarge({ nodes }: Pick<RunOptions, 'nodes'>): boolean {
  return nodes > 4;
}

/** The length of an episode, in elections. */
const ELECTIONS = { from: 2, to: 4 } as const;

/** The most rounds of one nemesis in an episode. Only restarts in quick succession reach it. */
const MOST_ROUNDS = 8;

/** The most rounds of a nemesis that restarts nodes. It gets `ofEpisode` if a start of all costs as much as an episode. */
const RESTARTS = { ofEpisode: 3, from: 2, to: MOST_ROUNDS } as const;

/** The longest fault and the longest pause, in elections. By then the cluster has reacted, and more time would pass idle. */
const LONGEST = { fault: 1.7, pause: 0.4 } as const;

/**
 * The load between faults: operations in the time of an election, the same where a node should come to need a snapshot,
 * bounds on their rate, and the clients.
 */
const SPARSE = {
  perElection: 2.5,
  outrunningLog: 9,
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

export interface Episode {
  readonly nemeses: Nemeses;
  /** The name of the standard scenario that it plays. */
  readonly scenario?: string | undefined;
}

interface Settings {
  /** Whether the episodes are standard scenarios, which leave less to chance. Default: false. */
  readonly isScript?: boolean;
  /** How many episodes cost as much as a start of the cluster. Default: 0. */
  readonly startCost?: number | undefined;
}

/** Draws the load and the episodes of one run. */
export class EpisodeDrawer {
  /** The run without faults. */
  readonly run: RunOptions;
  private readonly random: Random;
  private readonly electionMs: number;
  private readonly hasKeys: boolean;
  private readonly isDense: boolean;

  /** @param first a run with the faults of the first episode. It gives the cluster and the workload. */
  constructor(
    private readonly first: DrawnRun,
    private readonly possible: RunFeasibility,
    private readonly settings: Settings = {},
  ) {
    const { target } = possible;
    const { isScript } = settings;
    const { heal: _, ...withoutHeal } = first.run;
    const run = {
      ...(first.run.nemeses.some(pausesThreads) ? withoutHeal : first.run),
      timeLimitMs: Math.round(target.scale.runMs.least),
      nemeses: [],
    };
    const expectedMs = electionMsOf(target.timing ?? {}) * target.slowdownWith(run.systemOptions);
    const fewKeys = withFewKeys(run, target.workloadOf(run), target.givenOptions.workload?.options);
    this.random = new Random(run.seed).fork('episodes');
    this.electionMs = clamp(SERVER_TEMPOS, expectedMs / BASELINE_MS) * BASELINE_MS;
    this.hasKeys = fewKeys !== undefined;
    // Workloads without keys keep leases, locks or watches alive, which takes a steady load.
    this.isDense = !fewKeys || (!isScript && this.random.fork('dense').chance(DENSE.share));
    const perElection = isScript || first.hasTinyLimits ? SPARSE.outrunningLog : SPARSE.perElection;
    const load = !this.isDense && {
      rate: Math.round(10 * clamp(SPARSE.rates, (1000 * perElection) / this.electionMs)) / 10,
      concurrency: Math.round(drawLogUniform(this.random.fork('clients'), SPARSE.clients)),
      ...fewKeys,
    };
    this.run = withSufficientTimeLimit({ ...run, ...load }, target.catalogue);
  }

  /** Whether the run has what the schedule wishes for, as far as any run of the target can have that. */
  suits(schedule: Steps): boolean {
    const { target } = this.possible;
    const { outrunsLog, mayStick, hasTraitors, nodes = this.run.nodes } = runPreferencesOf(schedule);
    if (hasTraitors && !this.first.run.nemeses.some(({ name }) => name === 'byzantine')) return false;
    if (target.isVariable && outrunsLog === !this.first.hasTinyLimits) return false;
    // Healing a majority first would add a partition to each of many brief holds.
    if (this.run.heal && (mayStick === false || schedule.some(pausesThreads))) return false;
    // A race is within one node, and the operations around each hold cost all nodes.
    if (isLarge(this.run) && !target.sizes().every((nodes) => isLarge({ nodes })) && schedule.some(pausesThreads))
      return false;
    if (!this.hasKeys && schedule.some(({ options }) => options.load)) return false;
    return !target.drawsSizes || this.run.nodes === target.nearestSize(nodes);
  }

  /** The faults of the episode with this index. */
  faultsOf(schedule: Steps, index: number): Nemeses {
    const { electionMs, run } = this;
    const { target } = this.possible;
    const random = this.random.fork(`episode ${index + 1}`);
    const tempo = target.scale.tempo(random, () => electionMs).faults * target.slowdownWith(run.systemOptions);
    const isLong = this.isDense && index % DENSE.longEvery === 1;
    const lengthMs = electionMs * (isLong ? DENSE.elections : drawLogUniform(random, ELECTIONS));
    const limits = {
      lengthMs,
      faultMs: isLong ? lengthMs : LONGEST.fault * electionMs,
      pauseMs: LONGEST.pause * electionMs,
      restarts: Math.round(clamp(RESTARTS, RESTARTS.ofEpisode / (this.settings.startCost ?? 0))),
    };
    return drawFaults(target, schedule, tempo, random, run.systemOptions).nemeses.map((each) => fitted(each, limits));
  }

  /** Adds the nemeses of the episode's audit. */
  async audited(faults: Nemeses, crash: AuditCrash): Promise<Nemeses> {
    const { run, possible } = this;
    const bare =
      this.hasKeys && (await withBareQuorums(faults, run, possible, this.settings.isScript ? undefined : this.random));
    return bare || [...faults, ...(await possibleAuditNemeses(crash, run, possible))];
  }
}

/** A run, and what each of its episodes is, in the order of their numbers. */
export interface RunWithEpisodes<Own extends Episode = Episode> {
  readonly run: RunOptions;
  readonly episodes: readonly Own[];
}

/** Adds the episodes that are possible, each with an audit, and without the faults that the system does not tolerate. */
export async function withEpisodes<Own extends Episode>(
  run: RunOptions,
  episodes: readonly Own[],
  possible: RunFeasibility,
): Promise<RunWithEpisodes<Own>> {
  const tolerable = (some: readonly Episode[]) => possible.tolerable({ ...run, nemeses: nemesesOfEpisodes(some) });
  let kept = episodes.filter(({ nemeses }) => nemeses.length > 0);
  let whole = await tolerable(kept);
  if (whole?.nemeses.length !== nemesesOfEpisodes(kept).length) {
    const left: Own[] = [];
    for (const episode of kept) left.push({ ...episode, nemeses: (await tolerable([episode]))?.nemeses ?? [] });
    kept = left.filter(({ nemeses }) => nemeses.length > 0);
    whole = await tolerable(kept);
  }
  if (!whole || kept.length === 0) return { run: await possible.withEvidence(whole ?? run), episodes: [] };
  return { run: await possible.withEvidence({ ...whole, audits: true }), episodes: kept };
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
  const few = onlyKnownOptions(options, SPARSE_KEYS);
  return 'keys' in few && 'uses' in few ? { workloadOptions: { ...workloadOptions, ...few, ...chosen } } : undefined;
}

/** Gives the nemesis as many rounds as fit into an episode of this length. */
function fitted(
  { options, ...nemesis }: Nemeses[number],
  { lengthMs, faultMs, pauseMs, restarts }: Record<'lengthMs' | 'faultMs' | 'pauseMs' | 'restarts', number>,
): Nemeses[number] {
  // These keep the cluster busy for as long as they last, or are the background for other faults.
  const staysNew =
    nemesis.name === 'packet' || options.kind === 'slow' || options.shape === 'funnel' || 'follow' in options;
  const wishedMs = options.duration === 'any' ? faultMs : optionMsOf(options.duration);
  const durationMs = Math.min(wishedMs, lengthMs, staysNew ? lengthMs : faultMs);
  const intervalMs = Math.min(optionMsOf(options.interval), pauseMs);
  const most = nemesis.name === 'kill' || nemesis.name === 'power' ? restarts : MOST_ROUNDS;
  const rounds = clamp({ from: 1, to: most }, Math.round(lengthMs / (durationMs + intervalMs)));
  const pace = { duration: formatMs(durationMs), interval: formatMs(intervalMs) };
  // A step of a scripted scenario plays one round.
  return { ...nemesis, options: { ...(!('after' in options) && { rounds: String(rounds) }), ...options, ...pace } };
}

/** The nemeses of a run that plays these episodes. */
export function nemesesOfEpisodes(episodes: readonly Episode[]): Nemeses {
  return episodes.flatMap(({ nemeses }, index) =>
    nemeses.map((nemesis) => ({ ...nemesis, options: { ...nemesis.options, episode: String(index + 1) } })),
  );
}
