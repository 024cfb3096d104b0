import {
  type Checker,
  type CheckerClass,
  type CheckResult,
  markedIn,
  NOT_TESTED,
  worstVerdict,
} from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { isOperation, type RunEvent, type Value } from '../../../core/history/events.js';
import { OperationPairer, type PairedOperation } from '../../../core/history/pairing.js';
import { count } from '../../../core/kernel/count.js';
import { appendTo } from '../../../core/kernel/maps.js';
import { showTime } from '../../../core/kernel/units.js';
import { worthListing } from '../../common/listed-anomalies.js';
import { SECOND_EXECUTION_ADVICE } from '../../common/second-execution-advice.js';
import { unknownOperation } from '../../models/event-pairs.js';
import {
  type GuaranteeContext,
  INITIAL_ELEMENT_TIME,
  type KeyResult,
  type Operation,
  objectNameOf,
  operationOf,
  showShort,
} from '../../models/operation.js';
import { TxnAnswerCheck } from '../transactions/txn-answer-check.js';
import { GUARANTEES, type GuaranteeKind, type GuaranteeName } from './catalogue.js';
import { successfulReads } from './counters.js';
import { readsLists } from './final-reads.js';
import { singleOperations, snapshotRead } from './steps.js';

export interface GuaranteeOptions extends Omit<GuaranteeContext, 'key'> {
  /**
   * How to check the transactions (`txn`) of a run. `steps`: each step counts as an operation on its key. `snapshots`: each
   * transaction that only reads counts as one read that returns a map, and all other operations are ignored. Default:
   * transactions are operations of their own, which only `long-fork` knows.
   */
  readonly transactions?: 'steps' | 'snapshots';
}

/** Checks that each object keeps a guarantee that is weaker than linearizability. */
export function guarantee(name: GuaranteeName, options: GuaranteeOptions = {}): Checker {
  return new GuaranteeChecker(name, GUARANTEES[name], options);
}

class GuaranteeChecker implements Checker {
  readonly reads = 'history';
  readonly class: CheckerClass;
  private readonly pairing = new OperationPairer();
  private readonly answers = new TxnAnswerCheck();
  private readonly byKey = new Map<string, Operation[]>();
  private acknowledged = 0;
  private operations = 0;
  /** Name of an operation that such objects do not have, if the history contains one. */
  private foreign: string | undefined;

  constructor(
    readonly name: string,
    private readonly kind: GuaranteeKind,
    private readonly options: GuaranteeOptions,
  ) {
    this.class = kind.needsEnd ? 'needs-end' : 'safety';
  }

  observe(event: RunEvent): void {
    if (!isOperation(event)) return;
    const pair = this.pairing.observe(event);
    if (pair) this.keep(pair);
  }

  /** Whether all operations so far fit the guarantee. */
  get applies(): boolean {
    return this.foreign === undefined;
  }

  conclude(): CheckResult {
    for (const pair of this.pairing.pending()) this.keep(pair);
    return this.answers.addedTo(this.judged());
  }

  private judged(): CheckResult {
    if (this.acknowledged === 0) {
      return {
        ...this.undecided('No operation was acknowledged, so there is nothing to check.'),
        reason: 'thin-evidence',
      };
    }
    if (this.foreign !== undefined) return this.undecided(`The model ${this.name} has no operation "${this.foreign}".`);
    const all = [...this.byKey].map(([key, operations]) => ({ key, ...this.checkKey(key, operations) }));
    const idle = all.every((each) => each.idle) ? [] : all.filter((each) => each.idle);
    const found = idle.length === 0 ? all : all.filter((each) => !each.idle);
    const verdict = worstVerdict(found.map((each) => each.verdict));
    const alike = found.filter((each) => each.verdict === verdict);
    const isJudged = alike.some(({ caveat }) => caveat === undefined);
    const worst = alike.filter(({ caveat }) => !isJudged || caveat === undefined);
    // The summary of a key with a finding also holds for the keys without one, but not the other way round.
    const told = worst.find(({ marked }) => verdict === 'valid' && marked?.length) ?? worst[0];
    const others = worst.length > 1 ? ` (the same holds for ${worst.length} of ${all.length} keys)` : '';
    const where =
      verdict === 'unknown' && worst.length < all.length
        ? `${worst[0]?.key ? `Key ${worst[0].key}` : 'Requests without a key'}: `
        : '';
    const names = idle.slice(0, MAX_NAMED).map(({ key }) => key || '(no key)');
    const skipped =
      idle.length > 0
        ? ` ${count(idle.length, 'key')} of ${all.length} had nothing to check: ${names.join(', ')}${idle.length > MAX_NAMED ? ', …' : ''}.`
        : '';
    const untested = worst.every((each) => each.untested) && { [NOT_TESTED]: worst[0]?.untested ?? '' };
    const result = this.undecided(`${where}${told?.summary.replace(/\.$/, '')}${others}.${skipped}`);
    return {
      ...result,
      facts: { ...result.facts, ...(idle.length > 0 && { keysNotJudged: idle.length }), ...untested },
      verdict,
      ...(verdict === 'unknown' && found.every((each) => each.idle) && { reason: 'thin-evidence' }),
      ...markedIn(found),
      ...(!isJudged && { caveat: 'not-judged', lacks: told?.lacks }),
      anomalies: worthListing(
        found.flatMap(({ anomalies }) => anomalies),
        MAX_ANOMALIES,
      ),
    };
  }

  private undecided(summary: string): CheckResult {
    const facts = { operations: this.operations, acknowledged: this.acknowledged, keys: this.byKey.size };
    const unit = this.kind.operations.includes('txn') ? 'transaction' : 'operation';
    const properties = [claim(this.kind.property, this.acknowledged, unit)];
    return { checker: this.name, verdict: 'unknown', summary, anomalies: [], facts, properties };
  }

  private checkKey(key: string, operations: Operation[]): KeyResult {
    const { initial, assumed = false } = this.options;
    operations.sort((left, right) => left.call - right.call);
    const { adds } = this.kind;
    const elements = adds !== undefined && Array.isArray(initial) ? (initial as readonly Value[]) : [];
    const atFirst = {
      process: 0,
      f: adds ?? '',
      answer: null,
      call: INITIAL_ELEMENT_TIME,
      return: INITIAL_ELEMENT_TIME,
      final: false,
    };
    const first = elements.map((asked): Operation => ({ ...atFirst, asked, end: 'ok' }));
    const found = this.kind.check(first.length === 0 ? operations : [...first, ...operations], {
      ...this.options,
      key,
    });
    if (found.verdict !== 'invalid' || !this.kind.sums || readsLists(operations)) return found;
    const repeated = this.withSecondExecution(found, key, operations);
    if (initial !== undefined) return repeated;
    const sum = successfulReads(operations)[0]?.answer ?? 0;
    if (this.kind.check(operations, { key, assumed, initial: sum }).verdict === 'invalid') return repeated;
    return {
      ...repeated,
      summary: `${repeated.summary} With the initial value ${sum} the history would be correct: set it with --initial ${sum}.`,
    };
  }

  /** Says so if the sums would be right with a second execution of one addition. */
  private withSecondExecution(found: KeyResult, key: string, operations: readonly Operation[]): KeyResult {
    const provenUs = found.anomalies[0]?.toUs ?? Number.POSITIVE_INFINITY;
    const additions = operations.filter(({ f, end, call }) => f !== 'read' && end !== 'fail' && call <= provenUs);
    const latestOfEachAmount = new Map(additions.map((each) => [`${each.f} ${showShort(each.asked)}`, each]));
    const latestFirst = [...latestOfEachAmount.values()].sort((left, right) => right.call - left.call);
    // Any large addition satisfies a check of bounds, so the smallest one that does is the likeliest.
    const size = ({ asked }: Operation): number => Math.abs(Number(asked ?? 1));
    const smallestFirst = latestFirst.slice(0, MAX_REPEATED).sort((left, right) => size(left) - size(right));
    const update = smallestFirst.find((addition) => {
      const { return: _, ...copy } = addition;
      const history = operations.toSpliced(operations.indexOf(addition), 0, { ...copy, answer: null, end: 'unknown' });
      return this.kind.check(history, { ...this.options, key }).verdict === 'valid';
    });
    if (update === undefined) return found;
    const { process, f, asked, call } = update;
    const sentence = `A second execution of process ${process}'s ${f}(${asked === null ? '' : showShort(asked)}) from ${showTime(call)} would explain the history of ${objectNameOf(key, 'counter')}. ${SECOND_EXECUTION_ADVICE}`;
    const anomalies = found.anomalies.map((each) => ({ ...each, story: [...each.story, sentence] }));
    return { ...found, summary: `${found.summary} ${sentence}`, anomalies };
  }

  private keep(pair: PairedOperation): void {
    for (const [key, operation] of this.operationsOf(this.withAnsweredSteps(pair))) this.keepOne(pair, key, operation);
  }

  private withAnsweredSteps(pair: PairedOperation): PairedOperation {
    const { invoke, completion } = pair;
    const takesTransactions = this.options.transactions !== undefined || this.kind.operations.includes('txn');
    if (!takesTransactions || invoke.f !== 'txn' || completion?.kind !== 'ok') return pair;
    const value = this.answers.stepsOf(pair);
    const asked = value.map(([f, key, held]) => [f, key, f === 'r' ? null : held]);
    return { invoke: { ...invoke, value: asked }, completion: { ...completion, value } };
  }

  private operationsOf(pair: PairedOperation): readonly (readonly [key: string, operation: Operation])[] {
    switch (this.options.transactions) {
      case 'steps':
        return singleOperations(pair, this.kind.sums ? 0 : []);
      case 'snapshots':
        return snapshotRead(pair);
      default:
        return [[pair.invoke.key ?? '', operationOf(pair, this.kind.sums === true || this.kind.adds === undefined)]];
    }
  }

  private keepOne(pair: PairedOperation, key: string, operation: Operation): void {
    if (!this.kind.operations.includes(operation.f)) {
      if (!this.options.assumed) throw unknownOperation(pair, `a ${this.name}`, this.kind.operations.join(', '));
      this.foreign = operation.f;
      return;
    }
    this.operations++;
    if (operation.end === 'ok') this.acknowledged++;
    appendTo(this.byKey, key, operation);
  }
}

const MAX_ANOMALIES = 3;
const MAX_NAMED = 5;
/** How many different additions are tried as executed twice. */
const MAX_REPEATED = 16;
