import { readFileSync } from 'node:fs';
import type { z } from 'zod';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { isNestedDeeper } from '../../core/reading/nesting-limit.js';
import { type FORMATS, refuseNewerFormat } from './formats.js';

/**
 * The nesting limit. It is far more than any record needs, and far less than would overflow the stack of the code that
 * reads it.
 */
const MAX_DEPTH = 100;

/**
 * Parses the JSON of a record or certificate, which may come from someone else.
 *
 * @throws SyntaxError if it is not JSON, or is nested more than {@link MAX_DEPTH} levels deep
 */
export function parseRecord(text: string): unknown {
  if (isNestedDeeper(text, MAX_DEPTH))
    throw new SyntaxError(`its values are nested more than ${MAX_DEPTH} levels deep`);
  return JSON.parse(text);
}

interface RecordKind {
  readonly kind: keyof typeof FORMATS;
  /** What the file is not if it does not fit the schema: "a run record". */
  readonly what: string;
  readonly wayOut: string;
}

/** @throws AssayError `bad-file` if the file is damaged, or of a newer format */
export function readRecordFile<Stored>(
  file: string,
  schema: z.ZodType<Stored>,
  { kind, what, wayOut }: RecordKind,
): Stored {
  let json: unknown;
  try {
    json = parseRecord(readFileSync(file, 'utf8'));
    return schema.parse(json);
  } catch (error) {
    refuseNewerFormat(file, json, kind);
    throw new AssayError('bad-file', `${file} is not ${what}: ${messageOf(error)}`, wayOut, { cause: error });
  }
}
