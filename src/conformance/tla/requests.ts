import type { PrintedState } from '../follow/stories.js';

/** What Assay can ask the bridge, and what it answers. `bridge/Bridge.java` is the other side. */
export interface Requests {
  /** Loads a module and the configuration of the same name. */
  load: [Module & { readonly folders: readonly string[] }, ModelDescription];
  unload: [Module, unknown];
  /** Forgets the states of the last trace. */
  begin: [Module & Settings, unknown];
  take: [Module & Move, { readonly candidates: readonly CandidateState[] } | { readonly undecided: Undecided }];
  explainRefusal: [Module & Move, Refusal];
  explainViolation: [Module & { readonly id: number }, Violation];
  describeState: [Module & { readonly id: number }, { readonly state: PrintedState; readonly path: Path }];
  /** A call of `RandomElement` or its like in what TLC has evaluated since `begin`. */
  draws: [Module, { readonly random?: Location }];
  /**
   * Runs TLC's model checker. It reports its progress twice a second, and at the first state beyond `maxStates`. With
   * `toldSteps`, it watches a module that reads a trace.
   */
  run: [
    RunLimits & { readonly folders: readonly string[]; readonly args: readonly string[] },
    { readonly scope?: CheckedScope },
  ];
  outcome: [object, Outcome];
}

export interface RunLimits {
  readonly maxStates?: number | undefined;
  readonly toldSteps?: number;
}

export interface Progress {
  readonly depth: number;
  readonly generated: number;
  readonly distinct: number;
  readonly open: number;
}

/** What TLC's model checker has looked at. */
export interface CheckedScope {
  readonly hasBehaviours: boolean;
  /** The states that the initial predicate allows, also outside of the constraints. */
  readonly firstStates: number;
  /** The steps within the constraints, and the others. */
  readonly steps: number;
  readonly cutSteps: number;
  readonly assumptions: number;
  readonly checksDeadlock: boolean;
  readonly hasLiveness: boolean;
  /** The properties without a temporal operator. */
  readonly ofFirstStates: readonly string[];
  /** A call of `RandomElement` or its like. */
  readonly random?: Location;
}

interface Module {
  readonly module: string;
}

/** The names that events can use, and what is checked. */
export interface ModelDescription {
  readonly variables: readonly string[];
  /** The next-state relation, if the specification's formula has it by name. */
  readonly next?: string;
  /** The alternatives of that relation. */
  readonly actions: readonly string[];
  /** The parameters of every action that it can call. */
  readonly parameters: Readonly<Record<string, readonly string[]>>;
  /** The variables that its existential quantifiers bind. */
  readonly picks: readonly string[];
  readonly invariants: readonly string[];
  readonly hasLiveness: boolean;
  readonly falseAssumption?: Location;
}

export interface Settings {
  readonly maxStates: number;
  readonly unrecorded: readonly string[];
  readonly maxUnrecorded: number;
  /** Whether to try unrecorded steps only before an event that is refused without them. */
  readonly isFrugal: boolean;
  /** How many steps to a state are kept for a story. */
  readonly toldSteps: number;
}

interface Move {
  /** The ids of the candidates. None for the first state. */
  readonly from: readonly number[];
  readonly step: StepRequest;
  /** Whether no later request needs these candidates, if the step can be taken. */
  readonly forgets: boolean;
}

export interface StepRequest {
  /** The event's number, by which paths refer to it. */
  readonly event: number;
  /** The action's full names. None if any step fits. */
  readonly action: readonly string[];
  /** The recorded arguments, by their places. */
  readonly args: Readonly<Record<number, unknown>>;
  readonly picks: Readonly<Record<string, unknown>>;
  readonly observed: readonly {
    readonly path: string;
    readonly variable: number;
    readonly keys: readonly string[];
    readonly value: unknown;
  }[];
}

/** A state in which the specification may be after the events so far. */
export interface CandidateState {
  readonly id: number;
  readonly fingerprint: string;
  /** Whether some path to this state satisfies all invariants, and whether some path does not. */
  readonly isClean: boolean;
  readonly mayViolate: boolean;
  /** The actions of the last event, and of the unrecorded steps before it. */
  readonly actions: readonly string[];
}

/** Empty if there were too many states. */
export interface Undecided {
  readonly unassigned?: string;
  /** Set if the initial predicate allows no state. */
  readonly hasNoState?: true;
  readonly invariant?: string;
  readonly error?: { readonly message: string; readonly at?: Location };
}

export interface Location {
  readonly module: string;
  /** Line and column of the first and of the last character, from 1. */
  readonly span: readonly [number, number, number, number];
}

export type Failure = { readonly at: Location; readonly chosen: readonly string[] } & (
  | { readonly kind: 'guard'; readonly operands: readonly { readonly at: Location; readonly value: string }[] }
  | { readonly kind: 'empty-set' }
  | { readonly kind: 'not-in-set'; readonly name: string; readonly recorded: readonly [unknown] }
  | { readonly kind: 'contradiction'; readonly name: string; readonly recorded: readonly [arg: unknown, pick: unknown] }
);

export type MismatchReason =
  | { readonly kind: 'failed'; readonly failure: Failure; readonly hasCalled: boolean }
  | { readonly kind: 'differs'; readonly differences: readonly Difference[] };

/** Of a part that only one side has, the other value is absent. Of a set or a bag, it has the elements that differ. */
export type Difference = { readonly path: string } & (
  | { readonly recorded?: unknown; readonly specified?: string }
  | { readonly onlyRecorded: readonly unknown[]; readonly onlySpecified: readonly string[] }
);

export interface Refusal {
  readonly reasons: readonly MismatchReason[];
  readonly before: PrintedState;
}

export interface Path {
  /** `event` is -1 for an unrecorded step. `call` is absent if the action has no name. */
  readonly steps: readonly { readonly event: number; readonly call?: string; readonly changes: readonly string[] }[];
  readonly earlier: number;
}

export interface Violation {
  readonly invariant: string;
  readonly reasons: readonly MismatchReason[];
  readonly event: number;
  readonly state: PrintedState;
  readonly path: Path;
}

/** How far a module got that reads the trace by itself. */
export interface Outcome {
  readonly invariants?: readonly string[];
  /** An invariant that TLC cannot evaluate after an event. */
  readonly undecided?: Undecided & { readonly event: number };
  /** A violation on one of the paths that come furthest, and whether each of those has one. */
  readonly violation?: Violation;
  readonly isViolated?: boolean;
  /** Whether TLC failed only when all paths that were left had a violation. */
  readonly isSettled?: boolean;
  /** The events as the module has them, and the number of the first that no behaviour explains. Absent if not found. */
  readonly log?: readonly unknown[];
  readonly reached?: number;
  /** The number of the event with which the module begins. */
  readonly first?: number;
  readonly refusal?: Refusal;
}
