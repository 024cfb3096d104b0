/**
 * What step conformance (`raft-steps`) is expected to find in a run in which the bug took effect.
 * - `rule`: a rule that the run violates, possibly among others.
 * - `onlyIf`: what else must happen, after the bug took effect, for that rule to be violated.
 * - `blind`: why the specification allows every step despite the bug.
 * - `safety`: the rule of `raft-safety` that the run violates, if any.
 */
export type StepVerdict =
  | { readonly rule: string; readonly onlyIf?: string; readonly safety?: string }
  | { readonly blind: string; readonly safety?: string };

/** How to run a mutant so that its bug shows. */
export interface KillHint {
  /** The faults, as on the command line: `partition,kill`. */
  readonly nemesis: string;
  /** Options of the system that the bug needs, besides `mutant`. */
  readonly options?: Readonly<Record<string, string | number | boolean>>;
  /** Number of nodes, if the bug does not show with the default. */
  readonly nodes?: number;
  /** As on the command line: `register:reads=0.9`. */
  readonly workload?: string;
  /** Load, if the bug does not show with the default. */
  readonly load?: {
    readonly concurrency?: number;
    readonly rate?: number;
    readonly operationTimeoutMs?: number;
    readonly timeLimitMs?: number;
    /** Time within which the cluster must serve again after all faults. Default: ten seconds. */
    readonly recoveryMs?: number;
  };
  /** How many seeds to try so that at least one shows the bug. Default: 5. */
  readonly seeds?: number;
  /**
   * The check that notices the bug. Others may notice it as well.
   * - `history`: the checks of the clients' operations.
   * - `trace`: the safety properties over the nodes' traces.
   * - `steps`: step conformance.
   * - `availability`: the cluster recovers and serves.
   * - `steady-service`: the cluster serves while a minority is down.
   * - `catch-up`: no node is left behind.
   * - `membership`: membership changes finish.
   * - `at-rest`: an idle cluster keeps its leader, and answers at once.
   */
  readonly noticedBy:
    | 'history'
    | 'trace'
    | 'steps'
    | 'availability'
    | 'steady-service'
    | 'catch-up'
    | 'membership'
    | 'at-rest';
  /** If set, the reason why random faults do not expose the bug. Tests then do not expect it to be noticed. */
  readonly notYet?: string;
  readonly steps?: StepVerdict;
}

/** A hint that says what step conformance finds. */
export interface HintWithStepVerdict extends KillHint {
  readonly steps: StepVerdict;
}

/** A known bug that a node can be started with, to test whether Assay notices it. */
export interface Mutant<Hint extends KillHint = KillHint> {
  /** Value of the system's option `mutant`. */
  readonly name: string;
  /** What the implementation does wrong. */
  readonly summary: string;
  /** The product that had the bug, or the text that describes it. */
  readonly origin: string;
  /** The bug as a diff of the correct source. The report of a run shows it. */
  readonly patch?: string;
  /** A name of the bug that only the system itself uses. */
  readonly bug?: string;
  readonly kill: Hint;
}

/** A known bug of a reference protocol. Its nodes run the source with this patch (src/consensus/patches). */
export interface PatchedMutant<Hint extends KillHint = KillHint> extends Mutant<Hint> {
  readonly patch: string;
}

/** The patch of the named mutant. Undefined without a name. */
export function patchOf(mutants: readonly PatchedMutant[], name: string | undefined): string | undefined {
  return name === undefined ? undefined : mutants.find((mutant) => mutant.name === name)?.patch;
}

/**
 * The fields of the named mutant that a run's record stores. Undefined if there is no such mutant, or if it has no
 * patch.
 */
export function patchedMutant(mutants: readonly Mutant[], name: unknown): Omit<PatchedMutant, 'kill'> | undefined {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant?.patch === undefined) return undefined;
  return { name: mutant.name, summary: mutant.summary, origin: mutant.origin, patch: mutant.patch.trim() };
}
