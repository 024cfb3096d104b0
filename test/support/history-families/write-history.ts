import { closeSync, openSync, writeSync } from 'node:fs';
import type { Operation } from '../../../src/checkers/linearizability-checker/index.js';
import { operationsOf } from './generate.js';
import type { Shape } from './shape.js';
import type { Subject } from './subject.js';
import { TimeQueue } from './time-queue.js';

/** Number of characters that are collected before they are written to the file. */
const BLOCK = 1 << 20;

/**
 * Writes a history of a family as Assay's `history.ndjson`, in the order of time. At equal times, calls come before
 * completions. The history is streamed: ten million operations take no more memory than ten thousand.
 *
 * @returns the number of operations
 */
export function writeHistoryFile<Input extends EventInput, Output>(
  path: string,
  subject: Subject<Input, Output>,
  shape: Shape,
  seed: number,
): number {
  const file = openSync(path, 'w');
  try {
    let block = '';
    let operations = 0;
    for (const line of linesOf(operationsOf(subject, shape, seed))) {
      block += line;
      if (line.startsWith('{"kind":"invoke"')) operations++;
      if (block.length >= BLOCK) {
        writeSync(file, block);
        block = '';
      }
    }
    writeSync(file, block);
    return operations;
  } finally {
    closeSync(file);
  }
}

interface EventInput {
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
  readonly expected?: unknown;
}

/** Yields two lines for each operation that returned and one for each that did not, with their newlines. */
export function* linesOf<Input extends EventInput, Output>(
  operations: Iterable<Operation<Input, Output>>,
): Generator<string> {
  const returns = new TimeQueue();
  /** For each process: the line of the completion that is still to come. */
  const answers = new Map<number, string>();
  const answer = () => {
    const process = returns.pop();
    const line = answers.get(process) as string;
    answers.delete(process);
    return line;
  };
  for (const { input, output, call, return: end, process = 0 } of operations) {
    while (returns.nextTime < call) yield answer();
    const asked = argumentOf(input);
    const about = `"process":${process},"f":"${input.f}"${input.key === undefined ? '' : `,"key":"${input.key}"`}`;
    yield `{"kind":"invoke","timeUs":${call},${about}${asked === undefined ? '' : `,"value":${asked}`}}\n`;
    if (end === undefined) continue;
    answers.set(process, `${completionOf(input, output, `"timeUs":${end},${about}`, asked)}\n`);
    returns.push(end, process);
  }
  while (returns.size > 0) yield answer();
}

/** JSON text of the operation's argument. That of a compare-and-set is `[expected, new]`. */
function argumentOf({ value, expected }: EventInput): string | undefined {
  if (value === undefined) return undefined;
  return expected === undefined ? textOf(value) : `[${textOf(expected)},${textOf(value)}]`;
}

/**
 * The line of an operation's completion. An update's result is omitted if it carries no information, and a refused
 * compare-and-set becomes `fail`.
 */
function completionOf(input: EventInput, output: unknown, about: string, asked: string | undefined): string {
  if (input.expected !== undefined) {
    return output === false ? `{"kind":"fail",${about},"error":"cas-mismatch"}` : `{"kind":"ok",${about}}`;
  }
  const silent = asked !== undefined && (output === null || Array.isArray(output));
  return silent ? `{"kind":"ok",${about}}` : `{"kind":"ok",${about},"value":${textOf(output)}}`;
}

/** Like `JSON.stringify`, but faster for numbers. Most of the tens of millions of values are numbers. */
function textOf(value: unknown): string {
  return typeof value === 'number' ? String(value) : JSON.stringify(value);
}
