import type { Steps } from '../../core/contracts/scenario-steps.js';
import { clamp } from '../../core/kernel/bounds.js';
import { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { combineWorkloads, type WorkloadChoice, workloadsOf } from '../../results/store/workload-choice.js';
import { withSufficientTimeLimit } from '../calibration/calibrate.js';
import { BASELINE_MS } from '../calibration/server-limits.js';
import { type AuditCrash, pausesThreads, possibleAuditNemeses, withBareQuorums } from './audits.js';
import { electionMsOf, SERVER_TEMPOS } from './draw-ranges.js';
import { type DrawnRun, drawFaults, runPreferencesOf } from './fresh-run.js';
import { drawLogUniform, formatMs, onlyKnownOptions, optionMsOf } from './option-space.js';
import type { RunFeasibility } from './possible-runs.js';
import type { TargetSystem } from './target.js';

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

/** The limits for a step with `fillsMs`. */
const WHOLE_TIMES = { faultMs: Infinity, pauseMs: Infinity, rounds: 30 } as const;

/**
 * The load between faults. Clients invoke `perElection` operations in the time of an election, and at least `outrunningLog`
 * if a node should come to need a snapshot. Each further workload adds `perWorkload` operations, and as many clients.
 */
const SPARSE = {
  perElection: 2.5,
  outrunningLog: 9,
  perWorkload: 0.5,
  rates: { from: 0.5, to: 50 },
  clients: { from: 16, to: 22 },
} as const;

/** Few keys, so that few operations meet. A key is retired early, which keeps a lost write visible. */
const SPARSE_KEYS = { keys: '2', uses: '24' } as const;

export interface Episode {
  readonly nemeses: Nemeses;
  /** The name of the standard scenario that it plays. */
  readonly scenario?: string | undefined;
}

/** Draws the load and the episodes of one run. */
export class EpisodeDrawer {
  /** The run without faults. */
  readonly run: RunOptions;
  private readonly random: Random;
  private readonly electionMs: number;
  private readonly hasKeys: boolean;

  /**
   * @param first a run with the faults of the first episode. It gives the cluster and the workloads.
   * @param isScript whether the episodes are standard scenarios, which leave less to chance
   */
  constructor(
    private readonly first: DrawnRun,
    private readonly possible: RunFeasibility,
    private readonly isScript = false,
  ) {
    const { target } = possible;
    const { heal: _, ...withoutHeal } = first.run;
    const run = {
      ...(first.run.nemeses.some(pausesThreads) ? withoutHeal : first.run),
      timeLimitMs: Math.round(target.scale.runMs.least),
      nemeses: [],
    };
    const expectedMs = electionMsOf(target.timing ?? {}) * target.slowdownWith(run.systemOptions);
    const fewKeys = withFewKeys(run, target);
    this.random = new Random(run.seed).fork('episodes');
    this.electionMs = clamp(SERVER_TEMPOS, expectedMs / BASELINE_MS) * BASELINE_MS;
    this.hasKeys = fewKeys !== undefined;
    const further = SPARSE.perWorkload * (workloadsOf(run).length - 1);
    const perElection = Math.max(
      SPARSE.perElection + further,
      isScript || first.hasTinyLimits ? SPARSE.outrunningLog : 0,
    );
    // Workloads without keys keep leases, locks or watches alive, which takes a steady load if they are alone.
    const load = fewKeys && {
      rate: Math.round(10 * clamp(SPARSE.rates, (1000 * perElection) / this.electionMs)) / 10,
      concurrency: Math.round(further + drawLogUniform(this.random.fork('clients'), SPARSE.clients)),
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
    // Thread pauses give the whole run a second processor, which adds almost half to its cost.
    if (schedule.some(pausesThreads) && !this.run.processors && !this.first.run.nemeses.some(pausesThreads))
      return false;
    // A race is within one node, and the operations around each hold cost all nodes.
    if (isLarge(this.run) && !target.sizes().every((nodes) => isLarge({ nodes })) && schedule.some(pausesThreads))
      return false;
    if (!this.hasKeys && schedule.some(needsKeys)) return false;
    return !target.drawsSizes || this.run.nodes === target.nearestSize(nodes);
  }

  /** The faults of the episode with this index. */
  faultsOf(schedule: Steps, index: number): Nemeses {
    const { electionMs, run } = this;
    const { target } = this.possible;
    const random = this.random.fork(`episode ${index + 1}`);
    const tempo = target.scale.tempo(random, () => electionMs).faults * target.slowdownWith(run.systemOptions);
    const limits = {
      lengthMs: electionMs * drawLogUniform(random, ELECTIONS),
      faultMs: LONGEST.fault * electionMs,
      pauseMs: LONGEST.pause * electionMs,
      rounds: MOST_ROUNDS,
      restarts: Math.round(clamp(RESTARTS, RESTARTS.ofEpisode / (target.startCost ?? 0))),
    };
    return drawFaults(target, schedule, tempo, random, run.systemOptions).nemeses.map((each, step) => {
      const { fillsMs } = schedule[step] ?? {};
      if (fillsMs === undefined) return fitted(each, limits);
      return fitted(each, { ...limits, ...WHOLE_TIMES, lengthMs: tempo * fillsMs });
    });
  }

  /** Adds the nemeses of the episode's audit. */
  async audited(faults: Nemeses, crash: AuditCrash): Promise<Nemeses> {
    const { run, possible } = this;
    const bare =
      this.hasKeys && (await withBareQuorums(faults, run, possible, this.isScript ? undefined : this.random));
    return bare || [...faults, ...(await possibleAuditNemeses(crash, run, possible))];
  }
}

/** Workloads without keys have a steady load, which only the loads for watches and leases may change. */
function needsKeys({ options: { load } }: Steps[number]): boolean {
  return load !== undefined && load !== 'watches' && load !== 'leases';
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

/** The options for a sparse load. Undefined if no workload of the run has keys that it retires. */
export function withFewKeys(run: WorkloadChoice, target: TargetSystem): WorkloadChoice | undefined {
  const parts = workloadsOf(run).map((part) => {
    const few = onlyKnownOptions(target.workloadOf(part).options, SPARSE_KEYS);
    return { ...part, few: 'keys' in few && 'uses' in few ? few : undefined };
  });
  if (parts.every(({ few }) => !few)) return undefined;
  const { workload, workloadOptions } = combineWorkloads(
    parts.map(({ few, ...part }) => ({ ...part, workloadOptions: { ...part.workloadOptions, ...few } })),
  );
  return { workload, workloadOptions: { ...workloadOptions, ...target.givenOptions.workload?.options } };
}

/** Gives the nemesis as many rounds as fit into an episode of this length. */
function fitted(
  { options, ...nemesis }: Nemeses[number],
  limits: Record<'lengthMs' | 'faultMs' | 'pauseMs' | 'rounds' | 'restarts', number>,
): Nemeses[number] {
  const { lengthMs, faultMs, pauseMs } = limits;
  // These keep the cluster busy for as long as they last, or are the background for other faults.
  const staysNew =
    nemesis.name === 'packet' || options.kind === 'slow' || options.shape === 'funnel' || 'follow' in options;
  const wishedMs = options.duration === 'any' ? Math.min(faultMs, lengthMs) : optionMsOf(options.duration);
  const durationMs = Math.min(wishedMs, staysNew ? Math.max(lengthMs, faultMs) : faultMs);
  const intervalMs = Math.min(optionMsOf(options.interval), pauseMs);
  const most = nemesis.name === 'kill' || nemesis.name === 'power' ? limits.restarts : limits.rounds;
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
