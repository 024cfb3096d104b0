import type { CaveatCount } from '../../results/store/caveats.js';
import type { ChangedFile } from '../../results/store/change.js';
import type { KnownFailure } from '../../results/store/known-failures.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { FailureId } from '../../results/verdict/failure.js';
import type { StoredFailure } from './variants.js';

/** A run that a strategy proposes. It passes between threads. */
export interface RunRequest {
  /** Unique within the campaign, such as "register × partition (sim)". */
  readonly title: string;
  /** The run's position among the runs of all shards, if the strategy knows it. */
  readonly number?: number | undefined;
  readonly options: RunOptions;
  /**
   * A brief run without faults on the user's cluster, if the campaign has chosen another size. The run then does not count
   * if its cluster cannot start in that size.
   */
  readonly usualCluster?: RunOptions | undefined;
  /** Whether it is a second try at the run before it in its turn, and is judged in place of that. Default: false. */
  readonly replaces?: boolean | undefined;
  /**
   * Which runs are stored in a folder. Storing is selective because writing a report takes longer than a short run.
   *
   * `failed` stores the run if it finds a violation or the harness fails. `unless` stores it if it finds a failure that
   * is not in the list, or a new variant of one. Both also store an unknown run that may show a bug.
   *
   * A run that cannot be replayed always has a folder while it is in progress, and in a search until it is counted.
   */
  readonly keeps: 'always' | 'failed' | 'never' | { readonly unless: readonly StoredFailure[] };
  /** Whether faults that all miss the leader are too little evidence, as for a certificate. Default: they give a warning. */
  readonly mustStrikeLeader?: boolean;
  /**
   * With `--bugs`, a search also stores a run for an occurrence whose key is not among the `stored`, as long as it wants
   * such ones. `needs` are those of the open bugs.
   */
  readonly samples?:
    | {
        readonly stored: readonly string[];
        readonly needs: readonly string[];
        readonly wantsKnown: boolean;
        readonly wantsNew: boolean;
      }
    | undefined;
  /** What the campaign has excused so far. A run with another marked finding or warning is stored too, as its example. */
  readonly excused?: readonly CaveatCount[] | undefined;
  /** Whether the run is stored as an example even if it finds nothing, because a page links to it. Default: false. */
  readonly isExample?: boolean | undefined;
  /** Whether a replayable run writes its folder as it goes, so that keeping it takes no second execution. Default: false. */
  readonly isOnce?: boolean | undefined;
  /** Whether its summary has `builds`. Default: false. */
  readonly tellsBuild?: boolean | undefined;
  /** Failures that do not end the run. Only its other failures count. */
  readonly known?: readonly KnownFailure[] | undefined;
  /**
   * How a drawn run goes on after a failure, because that one may be known: with its crashed nodes restarted, or with
   * them down. Default: it ends at its first violation of safety.
   */
  readonly goesOn?: 'restarting' | 'as-it-is' | undefined;
  /**
   * The real time after which the run is cut off. If it has no violation of safety by then, it is repeated in full.
   * This spares a hunt the flood of messages that may follow a known failure.
   */
  readonly patienceMs?: number | undefined;
  /**
   * If false, slow service is excused, because the run's load and limits may be too hard even for a correct system.
   * Default: true.
   */
  readonly judgesService?: boolean | undefined;
  /**
   * True for a run that was drawn at random. It ends at a limit on its events, and at its first violation unless it
   * `goesOn`. Default: false.
   */
  readonly endsEarly?: boolean | undefined;
  /** Whether its summary has `yields`. Default: false. */
  readonly tellsYields?: boolean | undefined;
  /** If set, its summary says which functions of this change ran. */
  readonly changedFiles?: readonly ChangedFile[] | undefined;
  /** False: no checker reads the nodes' traces. Default: true. */
  readonly traces?: boolean | undefined;
  /** The real time for a second execution, which the check `determinism` compares with the first. Default: none. */
  readonly comparesForMs?: number | undefined;
  /** Whether that execution of Linux programs ends soon after their first acknowledged operation. Default: false. */
  readonly comparesPrefix?: boolean | undefined;
  /**
   * For runs on servers: whether the run needs the machine to itself, because it takes measurements or uses all
   * resources. Default: false.
   */
  readonly alone?: boolean | undefined;
  /**
   * What to observe and return to the strategy instead of the whole record. Passing the record between threads would
   * cost more than a short run.
   */
  readonly observes?: 'situations' | 'moments' | 'calibration' | 'runEvents';
  /** With `runEvents`: the failure that the run is a try of. */
  readonly tries?: FailureId | undefined;
  /** Whether the run measures the cluster. With `situations`, its first episodes then give a calibration. Default: false. */
  readonly measures?: boolean | undefined;
}
