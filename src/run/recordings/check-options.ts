import { GUARANTEES } from '../../checkers/history/guarantees/catalogue.js';
import type { DialectOptions } from '../../checkers/importers/dialects.js';
import { MAX_DEPTH } from '../../checkers/importers/form-splitter.js';
import { FORMATS, type HistoryFormat } from '../../checkers/importers/formats.js';
import { isShallow } from '../../checkers/importers/operation-line.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../../core/contracts/isolation.js';
import type { Value } from '../../core/history/events.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { unusedInputNote } from '../../core/kernel/notes.js';
import type { Catalogue } from '../catalogue/catalogue.js';
import { isGuarantee, isTransactional, MODELS, type ModelName, modelNamed } from './history-models.js';

/** Options for checking a history. If one has no effect on this history, the result's notes say so. */
export interface CheckOptions {
  /** Model to judge the operations by. Default: the run's own checkers, or the model that the operations suggest. */
  readonly model?: ModelName;
  /** Initial value of the objects. */
  readonly initial?: Value;
  /** Isolation level that the transactions must satisfy. Default: that of the run, or strict serializability. */
  readonly isolation?: IsolationLevel;
  /** Format of the file. Default: recognized by its first lines. */
  readonly format?: HistoryFormat;
  /** How to interpret details that another tool's history does not state. */
  readonly dialect?: DialectOptions;
  readonly budgetMs: number;
  /**
   * The plugins, needed only for a run's folder. Loading them is slow, so pass a function to load them only on demand.
   */
  readonly catalogue: Catalogue | (() => Promise<Catalogue>);
}

const OPTIONS: readonly string[] = [
  'model',
  'initial',
  'isolation',
  'format',
  'dialect',
  'budgetMs',
  'catalogue',
] satisfies (keyof CheckOptions)[];

const DIALECT = {
  failedCas: { flag: '--failed-cas', values: ['mismatch', 'nothing'] },
  nilRead: { flag: '--nil-read', values: ['nothing', 'anything'] },
  independent: { flag: '--independent', values: [true, false] },
  orderBy: { flag: '--order-by', values: ['time', 'lines'] },
  quotedNumbers: { flag: '--quoted-numbers', values: ['same', 'different'] },
} as const satisfies Record<keyof DialectOptions, unknown>;

/**
 * Validates the options, which a caller in JavaScript may have misspelled.
 *
 * @returns the options that have a meaning, and notes on the others
 * @throws AssayError `bad-argument` for a value that the verdict would depend on
 */
export function knownOptions(given: CheckOptions): { readonly options: CheckOptions; readonly notes: string[] } {
  const notes = Object.keys(given)
    .filter((name) => !OPTIONS.includes(name))
    .map((name) => unusedInputNote(`the option "${name}"`, `the options are ${OPTIONS.join(', ')}`));
  const dialect = Object.entries(given.dialect ?? {}).filter(([name, value]) => {
    const known: readonly unknown[] = DIALECT[name as keyof DialectOptions]?.values ?? [];
    if (value === undefined || known.includes(value)) return value !== undefined;
    const because =
      known.length > 0 ? `it is ${known.join(' or ')}` : `a dialect has ${Object.keys(DIALECT).join(', ')}`;
    notes.push(unusedInputNote(`the option "dialect.${name}"`, because));
    return false;
  });
  const model = given.model && (modelNamed(given.model) ?? refuse('model', given.model, [...MODELS.keys()]));
  if (given.format && !Object.hasOwn(FORMATS, given.format)) refuse('format', given.format, Object.keys(FORMATS));
  if (!isShallow(given.initial ?? null, MAX_DEPTH)) {
    throw new AssayError('bad-argument', `the initial value is nested deeper than ${MAX_DEPTH} levels`);
  }
  return { options: { ...given, ...(model && { model }), dialect: Object.fromEntries(dialect) }, notes };
}

/** @throws AssayError `bad-argument` for an unknown level, which no history could violate */
export function knownLevel(level: IsolationLevel): IsolationLevel {
  return ISOLATION_LEVELS.includes(level) ? level : refuse('isolation', level, ISOLATION_LEVELS);
}

function refuse(option: string, value: string, known: readonly string[]): never {
  throw new AssayError('bad-argument', `the ${option} cannot be "${value}"`, didYouMean(String(value), known));
}

/** Notes on the options that the model or the format has no use for. */
export function unusedByModel(
  { isolation, initial, dialect }: CheckOptions,
  model: ModelName,
  format: HistoryFormat,
): string[] {
  const whyNoInitial = initial === undefined ? undefined : whyNotInitial(model, initial);
  return [
    ...(isolation && !isTransactional(model)
      ? [unusedInputNote('--isolation', `the option applies to list-append and rw-register, not to ${model}`)]
      : []),
    ...(whyNoInitial ? [unusedInputNote('--initial', whyNoInitial)] : []),
    ...(format === 'assay' || format === 'etcd-robustness' ? unusedDialect(dialect, format) : []),
  ];
}

/** Notes on the options that a run's own checkers have no use for. */
export function unusedByRun({ initial, format, dialect }: CheckOptions): string[] {
  return [
    ...(initial === undefined
      ? []
      : [unusedInputNote('--initial', "the run's workload sets the initial values, unless --model is given")]),
    ...(format && format !== 'assay' ? [unusedInputNote('--format', "a run's history has the format assay")] : []),
    ...unusedDialect(dialect, 'assay'),
  ];
}

function unusedDialect(dialect: DialectOptions = {}, format: HistoryFormat): string[] {
  return (Object.keys(dialect) as (keyof DialectOptions)[]).map((name) =>
    unusedInputNote(DIALECT[name].flag, `the option applies to Jepsen's and Elle's formats, not to ${format}`),
  );
}

function whyNotInitial(model: ModelName, initial: Value): string | undefined {
  const isList = initial === null || Array.isArray(initial);
  if (model === 'list-append') {
    const perKey = typeof initial === 'object' && Object.values(initial ?? {}).every(Array.isArray);
    return isList || perKey ? undefined : 'list-append takes a list, or a map with a list for each key';
  }
  if (model === 'echo' || model === 'unique-ids' || model === 'kafka') return `${model} has no initial value`;
  if (!isGuarantee(model) || model === 'bank-totals' || model === 'long-fork') return undefined;
  if ('sums' in GUARANTEES[model]) return undefined;
  if (!('adds' in GUARANTEES[model])) return `${model} has no initial value`;
  return isList ? undefined : `${model} takes a list of elements`;
}
