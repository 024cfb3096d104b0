import type { Deadline } from '../budget/deadline.js';
import { OutOfBudget, unlessOutOfBudget } from '../budget/out-of-budget.js';
import type { Model, Operation } from '../model.js';
import { describeViolation, essentialOperations } from './describe-violation.js';
import { GuaranteeDecider } from './guarantee-decider.js';
import { type Guarantee, SEQUENTIAL, SESSION_GUARANTEES } from './guarantees.js';
import type { WeakerModelResult } from './result.js';
import { byKey, restrictHistory, type SessionHistory, sessionsOf } from './sessions.js';
import { reduceContradiction } from './small-contradiction.js';
import type { Decision } from './version-order.js';
import { type Contradiction, hasVersions, type Versions, versionsOf } from './versions.js';

/** Number of configurations in the first round of the search. Each further round has four times as many. */
const FIRST_ROUND = 5000;
/** Number of rounds in which only sequential consistency is searched for. */
const HEAD_START = 2;
/** Memory limit of all searches together, in 32-bit words. */
const MEMORY = 1 << 26;
/** The share of the remaining time that one explanation may use. */
const EXPLAIN_SHARE = 0.2;

export type ModelAndScope = Pick<WeakerModelResult, 'model' | 'scope'>;

export const MODELS_TO_CHECK: readonly ModelAndScope[] = [
  { model: SEQUENTIAL.model, scope: 'all keys' },
  { model: SEQUENTIAL.model, scope: 'each key' },
  ...SESSION_GUARANTEES.map(({ model }): ModelAndScope => ({ model, scope: 'each key' })),
];

/** One key's operations and decisions. */
interface Key<State, Input, Output> {
  readonly name: string;
  readonly history: SessionHistory<Input, Output>;
  /** Indices of its operations in the history of all keys. */
  readonly positions: readonly number[];
  readonly versions: Versions | Contradiction | undefined;
  /** One for each model. The first is sequential consistency. */
  readonly deciders: readonly GuaranteeDecider<State, Input, Output>[];
}

const GUARANTEES: readonly Guarantee[] = [SEQUENTIAL, ...SESSION_GUARANTEES];

export class WeakerModelJudge<State, Input, Output> {
  private readonly all: SessionHistory<Input, Output>;
  private readonly keys: readonly Key<State, Input, Output>[];
  private readonly allKeysDecider: GuaranteeDecider<State, Input, Output>;
  private readonly notApplicable: string | undefined;
  private readonly callerOrders = new Map<readonly number[], readonly number[]>();

  constructor(
    private readonly model: Model<State, Input, Output>,
    private readonly operations: readonly Operation<Input, Output>[],
    private readonly deadline: Deadline,
  ) {
    const { pulse } = deadline;
    const sessions = sessionsOf(model, operations, pulse);
    this.all = sessions;
    this.keys = byKey(sessions, pulse).map((mine, index) => {
      pulse();
      const history = sessions.keys === 1 ? sessions : restrictHistory(sessions, mine);
      const versions = versionsOf(model, history, pulse);
      return {
        name: sessions.keyNames[index] as string,
        history,
        positions: mine,
        versions,
        deciders: GUARANTEES.map((guarantee) => new GuaranteeDecider(model, history, guarantee, [versions])),
      };
    });
    this.allKeysDecider = new GuaranteeDecider(
      model,
      this.all,
      SEQUENTIAL,
      this.keys.map(({ versions }) => versions),
    );
    const reads = hasVersions(model) || operations.some(({ input }) => model.readOnly?.(input, undefined));
    if (!reads) this.notApplicable = `not defined for a ${model.name}: there is no read-only operation`;
  }

  results(): WeakerModelResult[] {
    try {
      this.decideByVersions();
      this.decideCommonOrder();
      this.decideBySearch();
    } catch (error) {
      // If time runs out, go on and report the decisions made so far.
      if (!(error instanceof OutOfBudget)) throw error;
    }
    return MODELS_TO_CHECK.map((question, index) => {
      if (index === 0) return this.ofAllKeys(question);
      if (index > 1 && this.notApplicable !== undefined) {
        return { ...question, verdict: 'unknown', reason: this.notApplicable };
      }
      return this.ofEachKey(question, index - 1);
    });
  }

  private decideByVersions(): void {
    for (const key of this.keys) {
      if (this.deadline.passed()) return;
      for (const decider of key.deciders) {
        if (decider.decision === undefined) decider.byVersions(this.deadline);
        this.applyImplications(key);
      }
    }
  }

  /** Looks for one order for all keys, if the versions of every key are known. */
  private decideCommonOrder(): void {
    if (this.keys.length < 2 || this.deadline.passed() || this.violatedKey()) return;
    this.adoptCommonOrder(unlessOutOfBudget(() => this.allKeysDecider.byVersions(this.deadline.part(0.5))));
  }

  /**
   * Undecided questions take turns, with budgets that grow from round to round. Sequential consistency goes first,
   * because an order that proves it proves the rest too.
   */
  private decideBySearch(): void {
    for (let round = 0; !this.deadline.passed(); round++) {
      const searches = this.countOpen();
      if (searches === 0) return;
      const budget = FIRST_ROUND * 4 ** round;
      const memory = Math.floor(MEMORY / searches);
      for (const [index] of GUARANTEES.entries()) {
        if (index > 0 && round < HEAD_START && this.isUndecided(0)) continue;
        for (const key of this.keys) {
          const decider = key.deciders[index];
          if (decider === undefined || !this.isOpen(decider, index) || this.deadline.passed()) continue;
          decider.bySearch(index === 0 ? budget : budget / 4, this.deadline, memory);
          this.applyImplications(key);
        }
        if (index === 0 && this.isCommonOrderOpen() && !this.deadline.passed()) {
          this.adoptCommonOrder(this.allKeysDecider.bySearch(budget, this.deadline, memory));
        }
      }
    }
  }

  private isUndecided(index: number): boolean {
    return this.keys.some(({ deciders }) => deciders[index] && this.isOpen(deciders[index], index));
  }

  private isCommonOrderOpen(): boolean {
    const { decision, exhausted } = this.allKeysDecider;
    return this.keys.length > 1 && !decision && !exhausted && !this.violatedKey();
  }

  /** Number of questions on which the search still works. */
  private countOpen(): number {
    return this.keys.reduce(
      (sum, { deciders }) => sum + deciders.filter((decider, index) => this.isOpen(decider, index)).length,
      this.isCommonOrderOpen() ? 1 : 0,
    );
  }

  private isOpen(decider: GuaranteeDecider<State, Input, Output>, index: number): boolean {
    if (decider.decision || decider.exhausted || this.violates(index)) return false;
    return index === 0 || this.notApplicable === undefined;
  }

  /**
   * Derives further decisions for a key. If it is sequentially consistent, the same order satisfies all session
   * guarantees. If it violates a session guarantee, it is not sequentially consistent.
   */
  private applyImplications(key: Key<State, Input, Output>): void {
    const [sequential, ...sessions] = key.deciders as [
      GuaranteeDecider<State, Input, Output>,
      ...GuaranteeDecider<State, Input, Output>[],
    ];
    if (sequential.decision?.verdict === 'holds') {
      for (const session of sessions) session.decision ??= session.confirm(sequential.decision, this.deadline.pulse);
    }
    if (sequential.decision === undefined) {
      const violated = sessions.find(({ decision }) => decision?.verdict === 'violated');
      if (violated) sequential.confirm(violated.decision, this.deadline.pulse);
    }
  }

  /** If one order was found for all keys together, splits it by key, which proves each key sequentially consistent. */
  private adoptCommonOrder(decision: Decision | undefined): void {
    if (decision?.verdict !== 'holds') return;
    const local = new Int32Array(this.all.size);
    for (const { positions } of this.keys) {
      positions.forEach((op, index) => {
        local[op] = index;
      });
    }
    const orders: number[][] = this.keys.map(() => []);
    for (const op of decision.order) (orders[this.all.key[op] as number] as number[]).push(local[op] as number);
    this.keys.forEach((key, index) => {
      const sequential = key.deciders[0];
      if (sequential?.decision) return;
      sequential?.confirm({ verdict: 'holds', order: orders[index] as number[] }, this.deadline.pulse);
      this.applyImplications(key);
    });
  }

  private violatedKey(): Key<State, Input, Output> | undefined {
    return this.keys.find(({ deciders }) => deciders[0]?.decision?.verdict === 'violated');
  }

  private violates(index: number): boolean {
    return this.keys.some(({ deciders }) => deciders[index]?.decision?.verdict === 'violated');
  }

  private ofAllKeys(question: ModelAndScope): WeakerModelResult {
    if (this.keys.length === 1 || this.violatedKey()) return { ...this.ofEachKey(question, 0), ...question };
    const { decision, exhausted } = this.allKeysDecider;
    if (decision === undefined) {
      const empty = this.keys.length === 0;
      if (empty) return { ...question, verdict: 'holds', reason: 'there are no operations', orders: [] };
      return { ...question, verdict: 'unknown', reason: this.undecided(exhausted) };
    }
    if (decision.verdict === 'holds') {
      const order = this.toCallerIndices(this.all, decision.order);
      return {
        ...question,
        verdict: 'holds',
        reason: 'one order of all operations explains every answer',
        orders: [order],
      };
    }
    return this.violated(question, this.all, SEQUENTIAL, decision);
  }

  private ofEachKey(question: ModelAndScope, index: number): WeakerModelResult {
    const broken = this.keys.find(({ deciders }) => deciders[index]?.decision?.verdict === 'violated');
    if (broken) {
      const decision = broken.deciders[index]?.decision as Decision & { verdict: 'violated' };
      const result = this.violated(question, broken.history, GUARANTEES[index] as Guarantee, decision);
      const prefix =
        this.keys.length > 1 ? `${broken.name === '' ? 'without a key' : `key ${JSON.stringify(broken.name)}`}: ` : '';
      return { ...result, reason: `${prefix}${result.reason}`, key: broken.name };
    }
    const orders: (readonly number[])[] = [];
    let undecided = 0;
    let exhausted = false;
    for (const { deciders, history } of this.keys) {
      const decider = deciders[index];
      if (decider?.decision?.verdict === 'holds') {
        orders.push(this.toCallerIndices(history, decider.decision.order));
      } else {
        undecided++;
        if (decider?.exhausted) exhausted = true;
      }
    }
    if (undecided > 0) {
      const scope = this.keys.length > 1 ? `for ${undecided} of ${this.keys.length} keys: ` : '';
      return { ...question, verdict: 'unknown', reason: `${scope}${this.undecided(exhausted)}` };
    }
    const reason =
      this.keys.length > 1 ? 'each key has an order that explains its answers' : 'an order explains every answer';
    return { ...question, verdict: 'holds', reason, orders };
  }

  /** Translates an order to the caller's indices. Cached, because one order may answer several questions. */
  private toCallerIndices({ sources }: SessionHistory<Input, Output>, order: readonly number[]): readonly number[] {
    let told = this.callerOrders.get(order);
    if (told === undefined) {
      told = order.map((op) => sources[op] as number);
      this.callerOrders.set(order, told);
    }
    return told;
  }

  private undecided(exhausted: boolean): string {
    return `neither a valid order of the operations nor a contradiction was found within the ${exhausted ? 'memory' : 'time'} allowed`;
  }

  private violated(
    question: ModelAndScope,
    history: SessionHistory<Input, Output>,
    guarantee: Guarantee,
    decision: Decision & { readonly verdict: 'violated' },
  ): WeakerModelResult {
    const part = this.deadline.part(EXPLAIN_SHARE);
    const small = reduceContradiction(this.model, history, guarantee, decision.operations, part);
    const operations = small.operations.map((op) => history.sources[op] as number);
    const core = essentialOperations(small).map((op) => history.sources[op] as number);
    return {
      ...question,
      verdict: 'violated',
      reason: describeViolation(this.model, this.operations, core, operations.length - core.length, decision.because),
      operations,
      ...(core.length < operations.length && { core }),
      answers: small.answers.map((op) => history.sources[op] as number),
      minimal: small.minimal,
    };
  }
}
