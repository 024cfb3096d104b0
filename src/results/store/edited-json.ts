import type * as Jsonc from 'jsonc-parser';
import type { z } from 'zod';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { loadPackage } from '../../core/modules/load-package.js';
import { type FORMATS, refuseNewerFormat } from './formats.js';
import { parseRecord } from './parse-record.js';

const jsonc = (): typeof Jsonc => loadPackage('jsonc-parser');

interface Words {
  /** Absent for a file without a format. */
  readonly kind?: keyof typeof FORMATS;
  /** What the file is not if it does not fit the schema: "a schedule". */
  readonly what: string;
  readonly wayOut: string;
}

/**
 * Parses a JSON file that people edit by hand.
 *
 * @throws AssayError `bad-file`, naming the line and the key
 */
export function parseEditedJson<Schema extends z.ZodType>(
  file: string,
  text: string,
  schema: Schema,
  { kind, what, wayOut }: Words,
): z.output<Schema> {
  const lineAt = (offset: number) => `line ${text.slice(0, offset).split('\n').length}`;
  refuseMergeConflict(file, text);
  let json: unknown;
  try {
    json = parseRecord(text);
  } catch (error) {
    const message = `${file} is not JSON, in ${lineAt(offsetOfError(text))}: ${messageOf(error)}`;
    throw new AssayError('bad-file', message, wayOut, { cause: error });
  }
  if (kind) refuseNewerFormat(file, json, kind);
  const { data, error } = schema.safeParse(json);
  if (!error) return data;
  // An unknown key comes first: if it is misspelt, it explains why another is missing.
  const issue = error.issues.find(({ code }) => code === 'unrecognized_keys') ?? (error.issues[0] as z.core.$ZodIssue);
  const [stranger] = issue.code === 'unrecognized_keys' ? issue.keys : [];
  const path = [...issue.path, stranger ?? []].flat() as Jsonc.JSONPath;
  const offset = offsetOfValue(text, path);
  const missing = error.issues.flatMap((other) => (other === issue ? [] : String(other.path.at(-1))));
  const hint = stranger === undefined ? '' : didYouMean(stranger, missing);
  const problem = stranger === undefined ? issue.message : 'there is no such key';
  const message = `${file} is not ${what}: ${path.join('.') || 'the file'}, in ${lineAt(offset)}: ${problem}`;
  throw new AssayError('bad-file', message, hint.startsWith('Did') ? hint : wayOut);
}

/** @throws AssayError `bad-file` if the text has the marks that git leaves at a conflict */
export function refuseMergeConflict(file: string, text: string): void {
  const offset = text.search(/^(<{7}|>{7})(\s|$)/m);
  if (offset < 0) return;
  const message = `${file} has a merge conflict, in line ${text.slice(0, offset).split('\n').length}`;
  throw new AssayError('bad-file', message, 'Resolve the conflict by keeping one side.');
}

/** Where the value at `path` begins. If it is missing, where the closest value around it does. */
function offsetOfValue(text: string, path: Jsonc.JSONPath): number {
  const { findNodeAtLocation, parseTree } = jsonc();
  const root = parseTree(text);
  const nodes = path.map((_, last) => root && findNodeAtLocation(root, path.slice(0, last + 1)));
  return nodes.findLast((node) => node !== undefined)?.offset ?? 0;
}

/** `JSON.parse` does not name the position of every error. */
function offsetOfError(text: string): number {
  const errors: Jsonc.ParseError[] = [];
  // Very deep nesting overflows the parser's stack.
  tryOrUndefined(() => jsonc().parseTree(text, errors, { disallowComments: true }));
  return errors[0]?.offset ?? 0;
}
