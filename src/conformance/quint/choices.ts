import type { QuintOpDef } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { LookupDefinition } from '@informalsystems/quint/dist/src/names/base.js';
import type { QuintError } from '@informalsystems/quint/dist/src/quintError.js';
import type { Value } from './values.js';

export interface ActionCall {
  readonly name: string;
  readonly definition: LookupDefinition;
  readonly args: readonly Value[];
}

/**
 * The values that a trace gives to `nondet` variables, by name. Several definitions may share a name, so the inner map
 * has an entry for the id of each definition whose type fits the value.
 */
export type NondetPicks = ReadonlyMap<string, ReadonlyMap<bigint, Value>>;

/** What a trace says about the nondeterministic choices within a step. */
export interface ChoiceHints {
  readonly picks?: NondetPicks | undefined;
  /** The event's action and arguments, which the step must call. */
  readonly call?: ActionCall | undefined;
  /** The known values of variables after the step, by their index in the state. */
  readonly after?: readonly (Value | undefined)[];
}

/** Why an action was not taken, or an invariant does not hold. Ids are those of expressions. */
export type EvaluationFailure = (
  | { readonly kind: 'guard'; readonly id: bigint; readonly operands: readonly Operand[] }
  | { readonly kind: 'empty-set'; readonly id: bigint }
  | { readonly kind: 'not-in-set'; readonly id: bigint; readonly name: string; readonly value: Value }
  | { readonly kind: 'large-set'; readonly id: bigint; readonly name: string }
  | { readonly kind: 'error'; readonly error: QuintError }
) & {
  /** False if the evaluation failed before it reached the call in {@link ChoiceHints.call}. */
  readonly isGuided: boolean;
};

interface Operand {
  readonly id: bigint;
  readonly value: Value;
}

/**
 * Enumerates all combinations of one action's choices in one state, depth first. Each evaluation of the action repeats
 * the choices of the previous one, up to the last choice that still has an untried option.
 */
export class ChoiceEnumerator {
  /** Why the current evaluation is false. */
  failure: EvaluationFailure | undefined;
  /** Names of the actions that the current evaluation has called, without their modules. */
  called = new Set<string>();
  madeCall: boolean;
  private readonly picked = new Set<string>();
  private readonly made: { readonly options: readonly unknown[]; chosen: number }[] = [];
  private depth = 0;

  /** @param most maximum size of a set whose elements are enumerated */
  constructor(
    readonly guide: ChoiceHints,
    private readonly most: number,
  ) {
    this.madeCall = guide.call === undefined;
  }

  /** Prepares the next combination. Returns false if there is none. */
  advance(): boolean {
    this.depth = 0;
    this.failure = undefined;
    this.called = new Set();
    this.madeCall = this.guide.call === undefined;
    this.picked.clear();
    for (let last = this.made.at(-1); last !== undefined; last = this.made.at(-1)) {
      if (++last.chosen < last.options.length) return true;
      this.made.pop();
    }
    return false;
  }

  choose<Option>(options: () => readonly Option[]): Option | undefined {
    const choice = this.made[this.depth] ?? { options: options(), chosen: 0 };
    this.made[this.depth++] = choice;
    return choice.options[choice.chosen] as Option | undefined;
  }

  /**
   * Chooses the value of a `nondet`: the recorded pick, else the implied value, else each element of the set in turn.
   * If there is no value, {@link failure} says why.
   *
   * @param id the id of the set's expression
   * @param implied the only value with which the step can match the event's arguments or variables
   */
  pick({ name, id: nondet }: QuintOpDef, id: bigint, set: Value, implied: Value | undefined): Value | undefined {
    const named = this.guide.picks?.get(name)?.get(nondet);
    if (named !== undefined) this.picked.add(name);
    const value = named ?? implied;
    if (value !== undefined && set.contains(value)) return value;
    const size = set.cardinality();
    const isGuided = this.madeCall;
    if (value !== undefined) this.failure = { kind: 'not-in-set', id, name, value, isGuided };
    else if (size.isLeft() || size.unwrap() > this.most) this.failure = { kind: 'large-set', id, name, isGuided };
    else if (size.unwrap() === 0n) this.failure = { kind: 'empty-set', id, isGuided };
    else return this.choose(() => [...set]);
    return undefined;
  }

  noteCall(name: string, definition: LookupDefinition, args: () => readonly Value[]): void {
    this.called.add(withoutModules(name));
    const { call } = this.guide;
    if (call?.definition.id !== definition.id) return;
    // Compare the names too: instances of one module share their definitions, and differ only in their names.
    if (!isSameName(call.name, name) && !isSameName(name, call.name)) return;
    const given = args();
    this.madeCall ||= call.args.every((arg, index) => arg.equals(given[index]));
  }

  /**
   * Records the expression `id` as the reason why the evaluation is false.
   *
   * @param passesOn whether to keep a failure from inside the expression instead, as the more specific reason
   */
  blame(id: bigint, passesOn: boolean, operands: readonly Operand[] = []): void {
    if (!passesOn || this.failure === undefined)
      this.failure = { kind: 'guard', id, operands, isGuided: this.madeCall };
  }

  /** Whether the current evaluation made the guide's call and all its picks. */
  followedGuide(): boolean {
    return this.madeCall && this.picked.size === (this.guide.picks?.size ?? 0);
  }
}

/** Whether `short` equals `full`, possibly without some leading module qualifiers: `step` matches `raft::step`. */
export function isSameName(short: string, full: string): boolean {
  return full === short || full.endsWith(`::${short}`);
}

export function withoutModules(name: string): string {
  return name.slice(name.lastIndexOf(':') + 1);
}
