import type { QuintApp, QuintEx, QuintLet, QuintName } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { QuintType } from '@informalsystems/quint/dist/src/ir/quintTypes.js';
import type { LookupDefinition } from '@informalsystems/quint/dist/src/names/base.js';
import type { QuintError } from '@informalsystems/quint/dist/src/quintError.js';
import type { Builder, EvalFunction } from '@informalsystems/quint/dist/src/runtime/impl/builder.js';
import type { Context, Register } from '@informalsystems/quint/dist/src/runtime/impl/Context.js';
import { messageOf } from '../../core/kernel/errors.js';
import { type ActionCall, ChoiceEnumerator, type ChoiceHints, type EvaluationFailure } from './choices.js';
import { fastEvaluation } from './fast-evaluation.js';
import type { QuintSpecification } from './specification.js';
import type { State } from './states.js';
import { StaticAnalysis } from './syntax.js';
import type { Value } from './values.js';

type Result = ReturnType<EvalFunction>;

export interface Variable {
  /**
   * The qualified name, as in ITF. A variable of a module instance is prefixed with module names: `main::ring::token`.
   */
  readonly name: string;
  readonly type: QuintType;
}

/** The result of one combination of choices. */
export type Outcome =
  /** The action was taken. `after` is undefined for each variable that it did not assign. */
  | { readonly kind: 'taken'; readonly after: readonly (Value | undefined)[]; readonly called: ReadonlySet<string> }
  | { readonly kind: 'failed'; readonly failure: EvaluationFailure }
  /** This combination of choices does not make the call or the picks that the trace recorded (see {@link ChoiceHints}). */
  | { readonly kind: 'elsewhere' };

const COMPARISONS = ['eq', 'neq', 'ilt', 'ilte', 'igt', 'igte', 'in', 'contains', 'subseteq'];

/**
 * Wraps Quint's evaluator, so that choices can be enumerated and failures explained. It replaces `any` and `nondet`,
 * which choose at random, and `all` and `and`, which do not say which condition was false. Quint itself still computes
 * all values.
 */
export class Evaluator {
  readonly variables: readonly Variable[];
  private readonly registers: readonly { readonly id: bigint; readonly now: Register; readonly next: Register }[];
  private readonly builder: Builder;
  private readonly context: Context;
  private readonly built = new Map<LookupDefinition, EvalFunction>();
  private readonly syntax: StaticAnalysis;
  private readonly yes: Result;
  private readonly no: Result;
  private readonly unassigned: Result;
  private choices = new ChoiceEnumerator({}, 0);
  /** Body of the action that is being taken. */
  private action: QuintEx | undefined;

  /** @param init the action whose variables make up a state */
  constructor(
    private readonly specification: QuintSpecification,
    init: LookupDefinition,
  ) {
    const { quint, table } = specification;
    const builder = new quint.Builder(table, false);
    this.builder = builder;
    this.syntax = new StaticAnalysis(table);
    this.context = new quint.Context(quint.noExecutionListener as Context['recorder'], () => 0n, builder.varStorage);
    // Install our {@link Memo} everywhere: the builder has one memo for the main module, and one for each module
    // instance.
    const newMemo = () => new Memo((id) => this.replacement(id));
    builder.memo = newMemo();
    builder.memoByInstance = new Memo(newMemo);
    this.yes = quint.buildExpr(builder, { id: -1n, kind: 'bool', value: true })(this.context);
    this.no = this.yes.map(() => quint.rv.mkBool(false));
    this.unassigned = this.yes.map(() => undefined as never);
    this.build(init);
    const { vars, nextVars } = builder.varStorage;
    const sorted = [...vars].sort(([, one], [, other]) => (one.name < other.name ? -1 : 1));
    // Extract the definition ids. Each key is the id of the variable's definition, followed by `#` and its instances.
    const ids = sorted.map(([key]) => BigInt(key.split('#')[0] as string));
    this.registers = sorted.map(([key, now], index) => ({
      id: ids[index] as bigint,
      now,
      next: nextVars.get(key) as Register,
    }));
    this.variables = sorted.map(([, { name }], index) => ({ name, type: specification.typeOf(ids[index] as bigint) }));
  }

  /** Evaluates an action once for each combination of its choices. A `nondet` may have at most `most` options. */
  *outcomes(state: State, { definition, args }: ActionCall, guide: ChoiceHints, most: number): Generator<Outcome> {
    const action = this.build(definition);
    const choices = new ChoiceEnumerator(guide, most);
    this.choices = choices;
    this.action = definition.kind === 'def' ? definition.expr : undefined;
    this.enter(state);
    do {
      for (const { next } of this.registers) next.value = this.unassigned;
      const failure = this.failureOf(action, definition, args);
      if (failure !== undefined) yield { kind: 'failed', failure };
      else if (!choices.followedGuide()) yield { kind: 'elsewhere' };
      else
        yield { kind: 'taken', after: this.registers.map(({ next }) => next.value.unwrap()), called: choices.called };
    } while (choices.advance());
  }

  /** Why an invariant does not hold in a state. Undefined if it holds. */
  violation(state: State, invariant: LookupDefinition): EvaluationFailure | undefined {
    const holds = this.build(invariant);
    this.choices = new ChoiceEnumerator({}, 0);
    this.enter(state);
    return this.failureOf(holds, invariant, []);
  }

  private build(definition: LookupDefinition): EvalFunction {
    const built = this.built.get(definition) ?? this.specification.quint.buildDef(this.builder, definition);
    this.built.set(definition, built);
    return built;
  }

  private enter(state: State): void {
    for (const [index, value] of state.entries()) {
      (this.registers[index] as { now: Register }).now.value = this.yes.map(() => value);
    }
    for (const cached of this.builder.varStorage.cachesToClear) cached.value = undefined;
  }

  private failureOf(
    built: EvalFunction,
    definition: LookupDefinition,
    args: readonly Value[],
  ): EvaluationFailure | undefined {
    const { choices, context } = this;
    const body = definition.kind === 'def' ? definition.expr : undefined;
    const failed = (error: QuintError): EvaluationFailure => ({ kind: 'error', error, isGuided: choices.madeCall });
    try {
      let result = built(context);
      if (body?.kind === 'lambda') result = result.chain((operator) => operator.toArrow()(context, [...args]));
      if (result.isLeft()) return failed(result.value);
      if (result.unwrap().toBool()) return undefined;
    } catch (error) {
      return failed({ code: 'QNT501', message: messageOf(error) });
    }
    if (body !== undefined) choices.blame(body.kind === 'lambda' ? body.expr.id : body.id, this.syntax.passesOn(body));
    return choices.failure;
  }

  /** Assay's replacement for Quint's evaluation of an expression; undefined to use Quint's. */
  private replacement(id: bigint): EvalFunction | undefined {
    const ex = this.specification.expressions.get(id);
    if (ex?.kind === 'let') return ex.opdef.qualifier === 'nondet' ? this.nondet(ex) : undefined;
    if (ex?.kind !== 'app' && ex?.kind !== 'name') return undefined;
    const definition = this.specification.table.get(id);
    if (definition?.kind === 'def' && definition.qualifier === 'action') return this.call(ex, definition);
    if (ex.kind === 'name') return undefined;
    if (ex.opcode === 'actionAll' || ex.opcode === 'and') return this.all(ex);
    // Replace `any` only if it assigns or picks something. Otherwise it is a plain disjunction, which may even be
    // negated.
    if (ex.opcode === 'actionAny' && this.syntax.isAction(ex)) return this.any(ex);

    // Skip `q::debug`, which would print to stdout.
    if (ex.opcode === 'q::debug') return this.expression(ex.args.at(-1) as QuintEx);
    return fastEvaluation(ex, this.specification.quint, (operand) => this.expression(operand));
  }

  private expression(ex: QuintEx): EvalFunction {
    return this.specification.quint.buildExpr(this.builder, ex);
  }

  private any(ex: QuintApp): EvalFunction {
    const branches = ex.args.map((branch) => ({ branch, take: this.guard(branch, true) }));
    const options = () => {
      const { call } = this.choices.guide;
      if (call === undefined || this.requiredCalls(ex).length === 0) return branches;
      return branches.filter(({ branch }) => this.syntax.callsOf(call.definition, branch).length > 0);
    };
    return (context) => this.choices.choose(options)?.take(context) ?? this.no;
  }

  private all({ opcode, args }: QuintApp): EvalFunction {
    const conjuncts = args.map((conjunct) => this.guard(conjunct, opcode === 'actionAll'));
    return (context) => {
      for (const conjunct of conjuncts) {
        const result = conjunct(context);
        if (result.isLeft() || !result.unwrap().toBool()) return result;
      }
      return this.yes;
    };
  }

  /** Evaluates a condition, and records it as the cause of failure if it is false. */
  private guard(ex: QuintEx, withOperands: boolean): EvalFunction {
    const holds = this.expression(ex);
    const passesOn = this.syntax.passesOn(ex);
    const compared = withOperands && ex.kind === 'app' && COMPARISONS.includes(ex.opcode) ? ex.args : [];
    const operands = compared
      .filter(({ kind }) => kind === 'name' || kind === 'app')
      .map((operand) => ({ id: operand.id, value: this.expression(operand) }));
    return (context) => {
      this.choices.failure = undefined;
      const result = holds(context);
      if (result.isRight() && !result.value.toBool()) {
        const values = operands.map(({ id, value }) => ({ id, value: value(context).unwrap() }));
        this.choices.blame(ex.id, passesOn, values);
      }
      return result;
    };
  }

  private nondet({ opdef, expr }: QuintLet): EvalFunction | undefined {
    const choice = opdef.expr as QuintApp;
    if (choice.opcode !== 'oneOf') return undefined;
    let picked = this.no;
    this.builder.memo.set(opdef.id, () => picked);
    const from = choice.args[0] as QuintEx;
    const set = this.expression(from);
    const body = this.guard(expr, true);
    const assigned = this.syntax.assignedTo(opdef.id, expr);
    return (context) =>
      set(context).chain((elements) => {
        const { call, after } = this.choices.guide;
        const argument = this.syntax.argumentFor(opdef.id, this.requiredCalls(expr));
        const implied = [call?.args[argument ?? -1], ...assigned.map((id) => after?.[this.indexOf(id) ?? -1])];
        const value = this.choices.pick(
          opdef,
          from.id,
          elements,
          implied.find((each) => each !== undefined),
        );
        if (value === undefined) return this.no;
        picked = this.yes.map(() => value);
        return body(context);
      });
  }

  /** Calls an action as Quint does, and reports the call to {@link ChoiceEnumerator}. */
  private call(ex: QuintApp | QuintName, definition: LookupDefinition): EvalFunction {
    const taken = this.expression(ex);
    const name = ex.kind === 'app' ? ex.opcode : ex.name;
    const args = ex.kind === 'app' ? ex.args.map((arg) => this.expression(arg)) : [];
    return (context) => {
      this.choices.noteCall(name, definition, () => args.map((arg) => arg(context).unwrap()));
      return taken(context);
    };
  }

  /**
   * Returns the calls of the event's action inside `ex`, if the step has no such call outside `ex`. The evaluation must
   * then reach one of them, so other branches can be pruned. Otherwise returns an empty list.
   */
  private requiredCalls(ex: QuintEx): readonly QuintEx[] {
    const { call } = this.choices.guide;
    if (call === undefined || this.action === undefined) return [];
    const calls = this.syntax.callsOf(call.definition, ex);
    return calls.length === this.syntax.callsOf(call.definition, this.action).length ? calls : [];
  }

  /** A variable's index in a state; undefined if several instances have the variable. */
  private indexOf(id: bigint): number | undefined {
    const index = this.registers.findIndex((register) => register.id === id);
    return index >= 0 && index === this.registers.findLastIndex((register) => register.id === id) ? index : undefined;
  }
}

/**
 * A memo that injects our replacements. Quint's builder looks in its memo before it builds anything, and this memo
 * tries `make` first.
 */
class Memo<Built> extends Map<bigint, Built> {
  private readonly asked = new Set<bigint>();

  constructor(private readonly make: (id: bigint) => Built | undefined) {
    super();
  }

  override has(id: bigint): boolean {
    // Call `make` only once per id, because it may ask Quint to build the same id.
    if (!this.asked.has(id)) {
      this.asked.add(id);
      const made = this.make(id);
      if (made !== undefined) this.set(id, made);
    }
    return super.has(id);
  }
}
