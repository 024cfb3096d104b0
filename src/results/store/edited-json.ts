import type { z } from 'zod';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { parseRecord } from './parse-record.js';

const TOKEN = /"(?:\\.|[^"\\\n])*"|-?\d[\d.eE+-]*|true|false|null|\S/g;

interface Words {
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
  { what, wayOut }: Words,
): z.output<Schema> {
  const lineAt = (offset: number) => `line ${text.slice(0, offset).split('\n').length}`;
  refuseMergeConflict(file, text);
  let json: unknown;
  try {
    json = parseRecord(text);
  } catch (error) {
    const message = `${file} is not JSON, in ${lineAt(offsetOfError(text, messageOf(error)))}: ${messageOf(error)}`;
    throw new AssayError('bad-file', message, wayOut, { cause: error });
  }
  const { data, error } = schema.safeParse(json);
  if (!error) return data;
  // An unknown key comes first: if it is misspelt, it explains why another is missing.
  const issue = error.issues.find(({ code }) => code === 'unrecognized_keys') ?? (error.issues[0] as z.core.$ZodIssue);
  const [stranger] = issue.code === 'unrecognized_keys' ? issue.keys : [];
  const path = [...issue.path, stranger ?? []].flat().map(String);
  const offsets = offsetsOf(text);
  const offset = path.reduce((found, _, last) => offsets.get(path.slice(0, last + 1).join('.')) ?? found, 0);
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

/** Where each value of valid JSON begins, by its path: `failures.0.rule`. */
function offsetsOf(text: string): Map<string, number> {
  const offsets = new Map<string, number>();
  const path: (string | number)[] = [];
  let isKey = false;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const last = path.at(-1);
    if (token === '}' || token === ']') path.pop();
    else if (token === ',' && typeof last === 'number') path[path.length - 1] = last + 1;
    else if (isKey) path[path.length - 1] = JSON.parse(token);
    else if (token !== ':' && token !== ',') offsets.set(path.join('.'), index);
    if (token === '{' || token === '[') path.push(token === '[' ? 0 : '');
    isKey = token === '{' || (token === ',' && typeof last === 'string');
  }
  return offsets;
}

/** Node names the position of most errors. For the others, it is the first sign that JSON does not allow there. */
function offsetOfError(text: string, message: string): number {
  const position = /at position (\d+)/.exec(message)?.[1];
  if (position !== undefined) return Number(position);
  let before = '';
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (/^[^\d{}[\],:]$/.test(token) || (/^[,:]$/.test(before) && /^[,\]}]$/.test(token))) return index;
    before = token;
  }
  return text.trimEnd().length;
}
