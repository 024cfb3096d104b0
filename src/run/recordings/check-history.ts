import { dirname } from 'node:path';
import { EXECUTED_TWICE_FACT } from '../../checkers/common/second-execution-advice.js';
import { type InferredModel, inferModel } from '../../checkers/history/infer-model.js';
import { outOfMemoryResult } from '../../checkers/history/linearizability/limits.js';
import type { ImportOptions } from '../../checkers/importers/importer.js';
import { OutOfOrderError, type RecordOrder } from '../../checkers/importers/order.js';
import { UnreadableOperation } from '../../checkers/models/event-pairs.js';
import { UNRECORDED_POLLS_LABEL } from '../../checkers/models/kafka-operations.js';
import { RequestEchoCheck } from '../../checkers/models/request-echo-check.js';
import { watchNodeMemory } from '../../checkers/parallel-checker/node-memory.js';
import { worstVerdict } from '../../core/contracts/checker.js';
import type { RunEvent, Value } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { fileOfRun, HISTORY_FILE, recordedFile } from '../../core/reading/recorded-file.js';
import { type HistorySource, openHistory } from '../../results/store/history-reader.js';
import { findHistory } from '../../results/store/sources/find.js';
import type { ByteSource } from '../../results/store/sources/source.js';
import { type CheckOptions, knownLevel, knownOptions, unusedByModel, unusedByRun } from './check-options.js';
import { type CheckedHistory, noOperationsError } from './checked-history.js';
import { checkerFor, isTransactional, MODELS, MODELS_WITH_INITIAL, type ModelName } from './history-models.js';
import { PossibleInitialValue } from './initial-value.js';
import { NeverSucceeded } from './never-succeeded.js';
import { type JudgedReading, underEachReading } from './readings.js';
import { UnjudgedEvents } from './unjudged-events.js';
import { requireCheckableUnordered, timelessLevel, unorderedNote, withoutOrder } from './unordered-history.js';

/**
 * Judges a recorded history. The target is either
 * - the folder of an Assay run, or its history: judged by the run's own checkers, together with its trace; or
 * - a history in any known format (a file, several of one run, an archive, another tool's folder, `-` for standard
 *   input): judged by the given model, or by the one that its operations suggest.
 *
 * @throws AssayError `not-found` or `bad-file`, naming file and line; `bad-argument` if the operations suggest no model
 */
export async function checkFile(target: string | readonly string[], given: CheckOptions): Promise<CheckedHistory> {
  const { source: _, ...checked } = await checkWithSource(target, given);
  return checked;
}

/** A verdict, and where a report finds the events that were judged. */
type SourcedHistory = CheckedHistory & { readonly source: HistorySource };

/** As {@link checkFile}, for a caller that goes on to draw the history. */
export async function checkWithSource(
  target: string | readonly string[],
  given: CheckOptions,
): Promise<SourcedHistory> {
  const { options, notes } = knownOptions(given);
  const targets = (typeof target === 'string' ? [target] : target).map(recordedFile);
  const recorded = targets.length === 1 ? fileOfRun(targets[0] as string, HISTORY_FILE) : undefined;
  if (options.model === undefined && recorded !== undefined) {
    const { checkRecordedRun } = await import('./check-recorded-run.js');
    const checked = await checkRecordedRun(recorded, options);
    const source = { kind: 'run', folder: dirname(recorded) } as const;
    return { ...checked, source, notes: [...notes, ...checked.notes, ...unusedByRun(options)] };
  }
  const checked = await checkFound(await find(targets, options.format), options);
  const whole = (await withAllAnswers(checked, targets, options)) ?? checked;
  return { ...whole, notes: [...notes, ...whole.notes] };
}

/** The files of a history, and notes on the files that were skipped. */
interface Found {
  readonly files: readonly ByteSource[];
  readonly notes: string[];
}

async function find(targets: readonly string[], format: CheckOptions['format']): Promise<Found> {
  const notes: string[] = [];
  return { files: await findHistory(targets, { ...(format && { format }), note: (text) => notes.push(text) }), notes };
}

/** Checks the run's `history.txt` if its `history.edn` lacks answers. Undefined if that is not needed, or does not help. */
async function withAllAnswers(
  checked: CheckedHistory,
  targets: readonly string[],
  options: CheckOptions,
): Promise<SourcedHistory | undefined> {
  const unrecorded = checked.checks[0]?.facts[UNRECORDED_POLLS_LABEL];
  if (unrecorded === undefined || checked.verdict === 'invalid' || options.format || targets.includes('-'))
    return undefined;
  const found = await find(targets, 'jepsen-log');
  if (found.files.length > 1 || found.files[0]?.name === checked.file) return undefined;
  found.notes.unshift(
    `${checked.file} lacks the answers of ${count(Number(unrecorded), 'poll')}, so Assay read ${found.files[0]?.name} instead`,
  );
  const other = await checkFound(found, options).catch((error: unknown) => {
    if (error instanceof AssayError) return undefined;
    throw error;
  });
  // Accept the other file only if it has as many operations: a truncated one would hide the end of the run.
  return other?.operations === checked.operations ? other : undefined;
}

async function checkFound({ files, notes }: Found, options: CheckOptions): Promise<SourcedHistory> {
  if (files.some(({ name }) => fileOfRun(name, HISTORY_FILE) !== undefined)) {
    notes.push(
      "the run's own checkers and its trace were not used; to use them, pass only the run's folder, without --model",
    );
  }
  try {
    let initial: Value | undefined;
    const checked = await underEachReading(async (otherwise) => {
      const reading = await checkInOrder(files, {
        ...options,
        otherwise,
        ...(otherwise.includes('initial') && initial !== undefined && { initial }),
      });
      initial ??= reading.possibleInitial;
      return reading;
    });
    return { ...checked, notes: [...notes, ...checked.notes] };
  } catch (error) {
    if (!(error instanceof UnreadableOperation)) throw error;
    // Read the files again to get an error that names the line. The first error knows only the operation's time.
    const { timeUs, what, wayOut } = error;
    await checkInOrder(files, { ...options, otherwise: ['nilRead'], refused: { timeUs, what, wayOut } });
    throw error;
  }
}

/**
 * Checks the events in the order of the lines. If their timestamps contradict that order, checks them again, sorted by
 * time.
 */
async function checkInOrder(files: readonly ByteSource[], options: ReadOptions): Promise<Reading> {
  try {
    return await checkOperations(files, options, 'written');
  } catch (error) {
    if (!(error instanceof OutOfOrderError)) throw error;
    return checkOperations(files, options, 'times');
  }
}

type ReadOptions = CheckOptions & Pick<ImportOptions, 'refused' | 'otherwise'>;

interface Reading extends JudgedReading<SourcedHistory> {
  /** The initial value under the other reading of that convention. */
  readonly possibleInitial: Value | undefined;
}

/** Models of numbers that clients add to. */
const SUMS: readonly ModelName[] = ['counter', 'bounded-counter', 'final-reads', 'monotonic'];

/** Number of events from which the model is guessed. */
const SAMPLE_SIZE = 10_000;

async function checkOperations(
  files: readonly ByteSource[],
  options: ReadOptions,
  order: RecordOrder,
): Promise<Reading> {
  const [{ name } = { name: '' }, ...others] = files;
  const file = others.length === 0 ? name : `${name} and ${count(others.length, 'other')}`;
  const open = () =>
    openHistory(files, {
      order,
      ...(options.format && { format: options.format }),
      ...(options.refused && { refused: options.refused }),
      ...(options.otherwise && { otherwise: options.otherwise }),
      ...(options.initial !== undefined && { initial: options.initial }),
      ...options.dialect,
    });
  const history = await open();
  const batches = history.batches[Symbol.asyncIterator]();
  const sample: RunEvent[][] = [];
  let sampled = 0;
  while (sampled < SAMPLE_SIZE) {
    const next = await batches.next();
    if (next.done) break;
    sample.push(next.value);
    sampled += next.value.length;
  }
  const notes: string[] = [];
  const evidence = inferModel(sample.flat());
  if (evidence.functions.length === 0) throw noOperationsError(file, history.format, history.notes());
  const model = options.model ?? evidence.model;
  if (model === undefined) throw noEvidentModel(file, evidence);
  const initial = options.initial === undefined && model === evidence.model ? evidence.initial : options.initial;
  if (options.initial === undefined && initial !== undefined) {
    notes.push(
      `assumed that keys initially hold ${JSON.stringify(initial)}, because reads returned it; --initial sets another value`,
    );
  }
  const isolation = isTransactional(model) ? await isolationFor(files, options, notes) : undefined;
  const unordered = history.unordered();
  if (unordered) {
    requireCheckableUnordered(file, model);
    notes.push(unorderedNote(model));
  }
  const level = unordered ? timelessLevel(isolation) : isolation;
  const checker = await checkerFor(model, {
    functions: evidence.functions,
    assumed: options.model === undefined,
    ...(initial !== undefined && { initial }),
    ...(level && { isolation: level }),
    unordered: unordered !== undefined,
  });
  const requests = new RequestEchoCheck(SUMS.includes(model));
  const unjudged = new UnjudgedEvents(model);
  const neverSucceeded = new NeverSucceeded();
  const start = initial === undefined && MODELS_WITH_INITIAL.has(model) ? new PossibleInitialValue() : undefined;
  let operations = 0;
  const observe = (events: readonly RunEvent[]) => {
    for (const event of events) {
      if (event.kind === 'invoke') operations++;
      if (event.kind !== 'trace') checker.observe(event);
      requests.observe(event);
      unjudged.observe(event);
      neverSucceeded.observe(event);
      start?.observe(event);
    }
  };
  for (const events of sample.splice(0)) observe(events);
  const memory = watchNodeMemory();
  let next = await batches.next();
  for (; !next.done && !memory.isFull(); next = await batches.next()) observe(next.value);
  const judged = next.done
    ? requests.qualified(await checker.conclude(options.budgetMs))
    : outOfMemoryResult(checker.name, count(operations, 'operation'));
  const concluded = unordered ? withoutOrder(judged, unordered, checker.judgedAs ?? model, isolation) : judged;
  notes.unshift(...history.notes());
  const isUnexplained = concluded.verdict === 'invalid' && !(EXECUTED_TWICE_FACT in concluded.facts);
  if (isUnexplained && start) {
    notes.push(`--initial was not given: assumed that ${model} initially holds ${model === 'counter' ? 0 : 'nothing'}`);
  }
  if (model === 'bank' && concluded.checker === 'bank-totals') {
    notes.push(
      'only the totals were checked: to check the order of the transfers, pass the starting balances with --initial',
    );
  }
  const answers = requests.conclude();
  const service = next.done ? await neverSucceeded.conclude(options.model ? undefined : files[0]) : { notes: [] };
  notes.push(...answers.notes, ...service.notes, ...unjudged.notes(), ...unusedByModel(options, model, history.format));
  // A linearization of operations that only count as concurrent would prove nothing.
  const details = unordered && concluded.verdict !== 'invalid' ? undefined : checker.details?.();
  const checks = [concluded, ...(checker.further?.() ?? []), answers.check, service.check].filter(
    (check) => check !== undefined,
  );
  const checked: SourcedHistory = {
    file,
    verdict: worstVerdict(checks.map(({ verdict }) => verdict)),
    format: history.format,
    model: checker.judgedAs ?? model,
    checks,
    operations,
    ...(details && { linearizability: details }),
    notes,
    source: { kind: 'files', open },
  };
  const conventions = [...history.openConventions(), start?.convention() ?? []].flat();
  return { checked, open: conventions, possibleInitial: start?.value };
}

async function isolationFor([first]: readonly ByteSource[], { isolation }: CheckOptions, notes: string[]) {
  if (isolation) return knownLevel(isolation);
  return first?.log && (await import('./stated-isolation.js')).statedIsolation(first.log, notes);
}

function noEvidentModel(file: string, { because, functions }: InferredModel): AssayError {
  const names = [...MODELS.keys()];
  return new AssayError(
    'bad-argument',
    `cannot tell which model the operations of ${file} (${functions.slice(0, 8).join(', ')}) belong to: ${because}`,
    `Name the model with --model: ${names.slice(0, -1).join(', ')} or ${names.at(-1)}.`,
  );
}
