import {
  describeGuarantee,
  GUARANTEE_NAMES,
  type GuaranteeName,
  guaranteeNamed,
} from '../../checkers/history/guarantees/catalogue.js';
import { guarantee } from '../../checkers/history/guarantees/checker.js';
import { echoes } from '../../checkers/history/guarantees/echo.js';
import { uniqueIds } from '../../checkers/history/guarantees/unique-ids.js';
import { UnstatedGuaranteeChecker } from '../../checkers/history/guarantees/unstated-guarantee.js';
import { type ModelName, POSSIBLE_GUARANTEES } from '../../checkers/history/infer-model.js';
import { kafkaLogs } from '../../checkers/history/kafka/checker.js';
import { type CheckFunction, linearizability } from '../../checkers/history/linearizability/checker.js';
import type { LinearizabilityDetails } from '../../checkers/history/linearizability/details.js';
import type { TransactionModel } from '../../checkers/history/transactions/transaction.js';
import { describeObject, OBJECT_NAMES, objectNamed } from '../../checkers/models/linearizable-objects.js';
import type { Checker, CheckResult } from '../../core/contracts/checker.js';
import type { IsolationLevel } from '../../core/contracts/isolation.js';
import type { Value } from '../../core/history/events.js';

export type { ModelName };

/** Models by which a history can be judged: name and description. */
export const MODELS: ReadonlyMap<ModelName, string> = new Map<ModelName, string>([
  ...OBJECT_NAMES.map((name) => [name, describeObject(name)] as const),
  ...GUARANTEE_NAMES.map((name) => [name, describeGuarantee(name)] as const),
  ['list-append', "transactions that append to lists and read them (Elle's list-append)"],
  ['rw-register', "transactions of writes and reads (Elle's rw-register)"],
  ['echo', 'each echo returns the value that was sent'],
  ['unique-ids', 'no two generate operations return the same id'],
  ['kafka', 'logs with send and poll, where no message is lost, skipped or reordered'],
]);

/** Finds a model by its name, or by a name that another tool uses for it. */
export function modelNamed(name: string): ModelName | undefined {
  return objectNamed(name) ?? guaranteeNamed(name) ?? [...MODELS.keys()].find((model) => model === name);
}

/** Models whose verdict depends on the initial value. */
export const MODELS_WITH_INITIAL: ReadonlySet<ModelName> = new Set<ModelName>([
  'cas-register',
  'key-value',
  'counter',
  'bank',
  'rw-register',
]);

export interface ModelSettings {
  /** Functions (`f`) of the history's first operations. */
  readonly functions: readonly string[];
  /** Whether the model was guessed. If so, the system may promise only a weaker guarantee. */
  readonly assumed: boolean;
  readonly initial?: Value;
  readonly isolation?: IsolationLevel;
  /** Whether the history has completions alone. */
  readonly unordered?: boolean;
}

export interface ModelChecker extends Checker {
  /** Details of the linearizability check, after `conclude`; undefined for other models. */
  details?(): LinearizabilityDetails | undefined;
  /** Verdicts on other parts of the history, after `conclude`. */
  further?(): readonly CheckResult[];
  /** The weaker model by which the verdict was reached, after `conclude`; undefined if it was the given model. */
  readonly judgedAs?: ModelName;
}

/** @throws AssayError `bad-argument` for an initial value that the model cannot have */
export async function checkerFor(model: ModelName, use: ModelSettings): Promise<ModelChecker> {
  const unstated = use.assumed ? POSSIBLE_GUARANTEES[model] : undefined;
  if (unstated === undefined) return exactCheckerFor(model, use);
  const candidates = unstated.guarantees.map(async (name) => ({ name, checker: await exactCheckerFor(name, use) }));
  return new UnstatedGuaranteeChecker(unstated, await Promise.all(candidates));
}

async function exactCheckerFor(model: ModelName, use: ModelSettings): Promise<ModelChecker> {
  const { functions, assumed, initial, isolation, unordered = false } = use;
  const start = initial === undefined ? {} : { initial };
  if (isTransactional(model)) {
    const { transactions } = await import('../../checkers/history/transactions/index.js');
    return transactions({ model, unordered, ...start, ...(isolation && { isolation }) });
  }
  if (model === 'echo') return echoes();
  if (model === 'unique-ids') return uniqueIds();
  if (model === 'kafka') return kafkaLogs();
  if (isGuarantee(model)) return guarantee(model, { ...start, assumed, everyFinalRead: true });
  // Without the initial balances, only the total of all accounts can be judged.
  if (model === 'bank' && initial === undefined && !functions.includes('open')) return guarantee('bank-totals');
  return linearizability({ model, unordered, judge: judgeOnAllCores, isOfFile: true, ...start });
}

export function isTransactional(model: ModelName): model is TransactionModel {
  return model === 'list-append' || model === 'rw-register';
}

export function isGuarantee(model: ModelName): model is GuaranteeName {
  return GUARANTEE_NAMES.some((name) => name === model);
}

const judgeOnAllCores: CheckFunction = async (model, operations, options) => {
  const { checkInParallel, checkHere, isBuiltIn } = await import('../../checkers/parallel-checker/index.js');
  return isBuiltIn(model) ? checkInParallel(model, operations, options) : checkHere(model, operations, options);
};
