import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createImporter, detectFormat } from '../../../../src/checkers/importers/formats.js';
import { OutOfOrderError, type RecordOrder } from '../../../../src/checkers/importers/order.js';
import type { Model, Operation } from '../../../../src/checkers/linearizability-checker/index.js';
import { objectNamed, withObjectModel } from '../../../../src/checkers/models/linearizable-objects.js';
import type { OperationEvent, Value } from '../../../../src/core/history/events.js';
import { OperationPairer, type PairedOperation } from '../../../../src/core/history/pairing.js';

/** Folder of published histories with known verdicts: next to the repository, or `ASSAY_CORPUS`. */
export const CORPUS = resolve(process.env.ASSAY_CORPUS ?? '../shared/histories');

export const CORPUS_MISSING = existsSync(join(CORPUS, 'expected.json'))
  ? undefined
  : `no published histories at ${CORPUS}; set ASSAY_CORPUS to their folder`;

export interface Expected {
  readonly model: string;
  readonly initial: Value;
  readonly valid: boolean;
}

export function expectations(): [file: string, expected: Expected][] {
  return Object.entries(JSON.parse(readFileSync(join(CORPUS, 'expected.json'), 'utf8')) as Record<string, Expected>);
}

/** Reads a published history as operations of its model, and passes both to `use`. */
export function withPublished<Result>(
  file: string,
  { model, initial }: Omit<Expected, 'valid'>,
  use: <State, Input, Output>(model: Model<State, Input, Output>, history: Operation<Input, Output>[]) => Result,
): Result {
  const name = objectNamed(model);
  if (name === undefined) throw new Error(`${file} wants the model ${model}, which is not there`);
  return withObjectModel(name, initial, ({ model: judge, interpret }) => {
    const history = pairs(file).flatMap((pair) => {
      const operation = interpret(pair);
      // Failed operations did not happen, except compare-and-sets that found another value.
      return pair.completion?.kind === 'fail' && operation.output !== false ? [] : [operation];
    });
    return use(judge, history);
  });
}

function pairs(file: string): PairedOperation[] {
  const text = readFileSync(join(CORPUS, file), 'utf8');
  const format = detectFormat(text, file);
  if (format === 'assay') throw new Error(`${file} is none of another tool`);
  const read = (order: RecordOrder) => {
    // The published verdicts are those of Knossos's conventions, unless the format has its own.
    const reader = createImporter(format, file, { order, otherwise: ['nilRead', 'failedCas'] });
    return [...reader.push(text), ...reader.finish()] as OperationEvent[];
  };
  const pairing = new OperationPairer();
  const events = inItsOrder(read);
  return [...events.flatMap((event) => pairing.observe(event) ?? []), ...pairing.pending()].sort(
    (left, right) => left.invoke.timeUs - right.invoke.timeUs,
  );
}

/** Reads a history in its written order, or ordered by time if its times go backwards, as `assay check` does. */
function inItsOrder<Read>(read: (order: RecordOrder) => Read): Read {
  try {
    return read('written');
  } catch (error) {
    if (!(error instanceof OutOfOrderError)) throw error;
    return read('times');
  }
}
