import type { CampaignRecord } from '../results/store/campaign-record.js';
import type { Standard } from '../results/verdict/judge.js';
import type { RunRequest } from './run-request.js';
import type { RunSummary } from './run-summary.js';

/** Chooses the runs of a campaign. It keeps its state in the campaign's record, so that the campaign can be resumed and merged. */
export interface Strategy {
  readonly rules: Rules;
  /** The turns, in an order that does not depend on the number of threads. After `wait`, all earlier turns have been learnt. */
  turns(peek: Peek): Iterable<Turn | 'wait'> | AsyncIterable<Turn | 'wait'>;
  /** A turn begins only when the one so many places before it has been learnt. Default: no limit. */
  readonly ahead?: number;
  /** Whether each turn is learnt as soon as it is over. Where no seed repeats a run, the order gains nothing. Default: false. */
  readonly isUnordered?: boolean;
  /** The most runs of one turn. Default: 1. */
  readonly runsPerTurn?: number;
  /** Default: the runs that are left take as long as those so far. */
  readonly forecast?: Forecast;
}

/** Estimates how long a campaign will still take. Times count from its start. */
export interface Forecast {
  began(request: RunRequest, nowMs: number): void;
  /** @param wallMs undefined if the run was not made in full */
  end(request: RunRequest, wallMs: number | undefined): void;
  /** Undefined until something is known. */
  leftMs(nowMs: number): number | undefined;
  isSettled(): boolean;
}

/** Performs a run ahead of its turn, to see what happens in it. It counts only in its turn. */
export type Peek = (request: RunRequest) => Promise<RunSummary>;

/** A piece of work that depends on no other that is under way. Mostly it is one run. */
export interface Turn {
  /** Shards divide the turns by this number. Absent: the turn is this shard's. */
  readonly share?: number | undefined;
  /** Proposes the first run, and after each run the next one. Undefined ends the turn. */
  propose(before?: RunSummary): RunRequest | undefined | Promise<RunRequest | undefined>;
  /** Called in the order of the turns, when their runs have been counted. A turn of another shard has none. */
  learn(runs: readonly RunSummary[]): void;
  /** If given, a turn for which the budget has no time is left out, and a shorter one may follow. Otherwise the campaign ends. */
  readonly leaveOut?: () => void;
}

/** What follows from the record of one kind of campaign, without any plugin. */
export interface Rules {
  /** Whether the campaign has ended, and what it demands of its runs. */
  conclude(record: CampaignRecord): Standard & Pick<CampaignRecord, 'progress'>;
  /**
   * The strategy's state after the runs of all these shards.
   *
   * @param isWhole whether no shard is missing
   */
  merge?(shards: readonly CampaignRecord[], isWhole: boolean): Partial<CampaignRecord>;
  /** A further file of the campaign's folder, and its content. */
  readonly file?: { readonly name: string; of(record: CampaignRecord): object };
}

/** `propose` of a turn with one run. */
export function oneRun(request: () => RunRequest | Promise<RunRequest>): Turn['propose'] {
  return (before) => (before ? undefined : request());
}
