import { RAFT_STEPS } from '../../../core/contracts/raft-steps.js';
import { episodeNumbers, episodeOf } from '../../../results/store/run-record.js';
import type { Progress } from '../../../run/record/progress.js';
import { shareDone } from '../../loop/speed.js';
import type { RunRequest } from '../../runs/run-request.js';
import type { RunSummary } from '../../runs/run-summary.js';
import type { EpisodeKind, HuntPace } from './hunt-estimate.js';

/**
 * What the parts of a server's hunt are taken to cost until they are measured, in episodes of the first run. `end` is
 * all that follows a run's last episode. The figures come from hunts of etcd, NATS and openraft.
 */
const COSTS = { usual: 4, steered: 2, end: 4, laterRun: 6 } as const;

/** The same for the sweep. It is `brief` if the program's own code is too large or cannot be seen, which the first run shows. */
const SWEEP_COSTS = { full: 35, brief: 8, unknown: 20 } as const;

/** The expected cost of a usual episode weighs as much as this many measured ones, because the earliest are the cheapest. */
const EXPECTED_WEIGHT = 3;

/** A sweep that has not ended is taken to last at least this many times as long as it has so far. */
const UNENDED_SWEEP = 1.5;

/** The goals of a hunt lie within its first runs, so later ones are not measured. */
const MOST_RUNS = 64;

interface MeasuredRun {
  readonly beganMs: number;
  readonly kinds: readonly EpisodeKind[];
  /** When each episode began. */
  readonly startsMs: number[];
  /** When the load ended, and whether its last episode was played in full. */
  load?: { readonly endedMs: number; readonly isWhole: boolean };
  share: number;
  endedMs?: number;
  isCutOff?: boolean;
  /** The time of its repetition. Few runs beside the first have one. */
  repeatMs?: number;
}

/** Measures how long the runs and episodes of a hunt take, including those that are in progress or were cut off. */
export class PaceMeter {
  private readonly runs = new Map<string, MeasuredRun>();
  private width = 1;
  private sweep: keyof typeof SWEEP_COSTS = 'unknown';

  /** The episodes of the run that measures the cluster. Empty if this command does not make that run. */
  get firstRun(): readonly EpisodeKind[] {
    return [...this.runs.values()].find(({ kinds }) => kinds[0] === 'first')?.kinds ?? [];
  }

  began({ title, options, measures }: RunRequest, nowMs: number): void {
    if (this.runs.size >= MOST_RUNS) return;
    const isSweep = (episode: number) =>
      options.nemeses.some((each) => episodeOf(each) === episode && each.options.at === 'own-code');
    const usual = options.nemeses[0]?.name === RAFT_STEPS ? 'steered' : 'usual';
    const kinds = episodeNumbers(options).map((episode) => (measures ? 'first' : isSweep(episode) ? 'sweep' : usual));
    this.runs.set(title, { beganMs: nowMs, kinds, startsMs: [], share: 0 });
    this.width = Math.max(this.width, [...this.runs.values()].filter(({ endedMs }) => endedMs === undefined).length);
  }

  advanced({ title }: RunRequest, progress: Progress, nowMs: number): void {
    const run = this.runs.get(title);
    // A run that is repeated begins again.
    if (!run || run.load) return;
    const { phase, steps } = progress;
    run.share = Math.max(run.share, shareDone(progress));
    while (run.startsMs.length < Math.min(run.kinds.length, steps?.begun ?? 0)) run.startsMs.push(nowMs);
    if (phase !== 'load' && run.startsMs.length > 0) run.load = { endedMs: nowMs, isWhole: phase === 'heal' };
  }

  ended({ title }: RunRequest, { stoppedBy, canBeSwept, spentMs }: RunSummary, nowMs: number): void {
    if (!stoppedBy) this.sweep = canBeSwept ? 'full' : 'brief';
    const run = this.runs.get(title);
    if (run) Object.assign(run, { endedMs: nowMs, isCutOff: stoppedBy !== undefined, repeatMs: spentMs?.repeats });
  }

  /** Undefined until an episode has ended, or in a hunt without episodes until the load of a run has begun. */
  pace(nowMs: number, outlastsBudget: boolean): HuntPace | undefined {
    // Any hunt may have runs of cases.
    const hasEpisodes = [...this.runs.values()].some(({ kinds }) => kinds.some((kind) => kind !== 'steered'));
    return hasEpisodes ? this.paceOfEpisodes(nowMs) : this.paceOfRuns(nowMs, outlastsBudget);
  }

  private paceOfRuns(nowMs: number, outlastsBudget: boolean): HuntPace | undefined {
    const runs = [...this.runs.values()];
    const tookMs = ({ beganMs, endedMs = nowMs, repeatMs = 0 }: MeasuredRun): number => endedMs - beganMs - repeatMs;
    const isWhole = ({ endedMs, isCutOff }: MeasuredRun): boolean => endedMs !== undefined && !isCutOff;
    const wholeMs = meanOf(runs.filter(isWhole).map(tookMs)) ?? Number.POSITIVE_INFINITY;
    // The share of its load says too little of a run that has spent most of its time on starting.
    const done = sumOf(runs.map((run) => (isWhole(run) ? 1 : Math.min(1, Math.max(run.share, tookMs(run) / wholeMs)))));
    const [first] = runs;
    if (!first || done === 0) return undefined;
    const setupMs = first.beganMs + (first.repeatMs ?? 0);
    return { kind: 'runs', setupMs, runMs: sumOf(runs.map(tookMs)) / done, width: this.width, outlastsBudget };
  }

  private paceOfEpisodes(nowMs: number): HuntPace | undefined {
    const runs = [...this.runs.values()];
    const episodes = runs.flatMap((run) => episodesOf(run, nowMs));
    const timesOf = (wanted: EpisodeKind) =>
      episodes.flatMap(({ kind, ms, isWhole }) => (isWhole && kind === wanted ? ms : []));
    const [first, usual, sweeps] = [timesOf('first'), timesOf('usual'), timesOf('sweep')];
    const unitMs = meanOf(first) ?? meanOf(usual.map((ms) => ms / COSTS.usual));
    const [earliest, ...later] = runs;
    if (unitMs === undefined || !earliest) return undefined;
    const unended = episodes.flatMap(({ kind, ms }) => (kind === 'sweep' ? UNENDED_SWEEP * ms : []));
    const startMs = (earliest.startsMs[0] ?? earliest.endedMs ?? nowMs) - earliest.beganMs;
    return {
      kind: 'episodes',
      setupMs: earliest.beganMs,
      episodeMs: {
        first: unitMs,
        steered: meanOf(timesOf('steered')) ?? COSTS.steered * unitMs,
        usual: (sumOf(usual) + EXPECTED_WEIGHT * COSTS.usual * unitMs) / (usual.length + EXPECTED_WEIGHT),
        sweep: meanOf(sweeps) ?? Math.max(SWEEP_COSTS[this.sweep] * unitMs, ...unended),
      },
      firstRunMs: besideEpisodesMs(earliest) ?? startMs + COSTS.end * unitMs,
      laterRunMs: meanOf(later.flatMap((run) => besideEpisodesMs(run) ?? [])) ?? COSTS.laterRun * unitMs,
    };
  }
}

function episodesOf({ kinds, startsMs, load, endedMs }: MeasuredRun, nowMs: number) {
  return startsMs.map((startMs, index) => {
    const nextMs = startsMs[index + 1];
    const ms = (nextMs ?? load?.endedMs ?? endedMs ?? nowMs) - startMs;
    return { kind: kinds[index], ms, isWhole: nextMs !== undefined || load?.isWhole === true };
  });
}

/** Undefined unless the run has ended by itself. */
function besideEpisodesMs({ beganMs, startsMs: [startMs], load, endedMs, isCutOff }: MeasuredRun): number | undefined {
  if (startMs === undefined || !load || endedMs === undefined || isCutOff) return undefined;
  return endedMs - beganMs - (load.endedMs - startMs);
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0);
}

function meanOf(numbers: readonly number[]): number | undefined {
  return numbers.length > 0 ? sumOf(numbers) / numbers.length : undefined;
}
