// This file writes JSON directly as UTF-8 bytes, because a simulated run records several hundred thousand small events
// a second. `JSON.stringify` and converting its strings to UTF-8 take about twice as long.

const QUOTE = 0x22;
const COMMA = 0x2c;
const ZERO = 0x30;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/**
 * Returned instead of a position if the value is not plain data or is nested too deeply. The fallback is then
 * `JSON.stringify`.
 */
const GIVEN_UP = -1;
/** Stops the recursion if a value contains itself. */
const MAX_DEPTH = 32;
const BILLION = 1e9;

/**
 * The output buffer. Writes past the end of a typed array do nothing, so only the final position needs a bounds check.
 */
const bytes = new Uint8Array(65_536);
/** `beginnings[n]` is a view of the first n bytes. Reusing these saves an allocation for each short line. */
const beginnings = Array.from({ length: 512 }, (_, length) => bytes.subarray(0, length));
const encoder = new TextEncoder();
const view = new DataView(bytes.buffer);

/**
 * A node in a trie of field names: one name, reached through the names that precede it in an object. Events have few
 * distinct sequences of names, so each is encoded only once.
 */
interface Field {
  readonly name: string;
  /** The bytes of `"name":`, packed four to a number. */
  readonly words: readonly number[];
  readonly length: number;
  /** The fields that have followed this one. */
  readonly next: Field[];
}

/** Limits on the cached fields, because some objects use data as keys. */
const MOST_FIELDS = 4096;
const MOST_NEXT = 32;
const LONGEST_NAME = 64;
const NO_FIELD: Field = { name: '', words: [], length: 0, next: [] };
let fields = 0;

/**
 * `JSON.stringify(value)` in UTF-8. The next call overwrites the result.
 *
 * @throws TypeError as `JSON.stringify` does, for a cycle or a bigint
 */
export function jsonBytes(value: object): Uint8Array {
  const end = writeValue(value, 0, 0);
  if (end === GIVEN_UP || end > bytes.length) return encoder.encode(JSON.stringify(value));
  return beginnings[end] ?? bytes.subarray(0, end);
}

// Each function below writes at `start` and returns the position after its last byte.

function writeValue(value: unknown, start: number, depth: number): number {
  if (typeof value === 'string') return writeString(value, start);
  if (typeof value === 'number') return writeNumber(value, start);
  if (typeof value === 'boolean') return writeAscii(value ? 'true' : 'false', start);
  if (value === null) return writeAscii('null', start);
  if (typeof value !== 'object' || depth > MAX_DEPTH || 'toJSON' in value) return GIVEN_UP;
  if (Array.isArray(value)) return writeList(value, start, depth + 1);
  if (Object.getPrototypeOf(value) !== Object.prototype) return GIVEN_UP;
  return writeObject(value as Readonly<Record<string, unknown>>, start, depth + 1);
}

function writeList(list: readonly unknown[], start: number, depth: number): number {
  let at = start;
  bytes[at++] = OPEN_LIST;
  for (let index = 0; index < list.length; index++) {
    if (index > 0) bytes[at++] = COMMA;
    at = writeValue(list[index], at, depth);
    if (at === GIVEN_UP) return GIVEN_UP;
  }
  bytes[at++] = CLOSE_LIST;
  return at;
}

function writeObject(object: Readonly<Record<string, unknown>>, start: number, depth: number): number {
  let at = start;
  let field: Field | undefined = NO_FIELD;
  bytes[at++] = OPEN_OBJECT;
  for (const name in object) {
    const value = object[name];
    if (value === undefined) continue;
    if (at > start + 1) bytes[at++] = COMMA;
    field &&= fieldAfter(field, name);
    if (field !== undefined && at + field.length + 4 < bytes.length) {
      const { words } = field;
      for (let word = 0; word < words.length; word++) view.setInt32(at + 4 * word, words[word] as number, true);
      at += field.length;
    } else {
      at = writeString(name, at);
      bytes[at++] = COLON;
    }
    if (typeof value === 'string') at = writeString(value, at);
    else if (typeof value === 'number') at = writeNumber(value, at);
    else at = writeValue(value, at, depth);
    if (at === GIVEN_UP) return GIVEN_UP;
  }
  bytes[at++] = CLOSE_OBJECT;
  return at;
}

/**
 * Finds or adds the cached field that follows the given one under this name. Undefined if the cache's limits leave no
 * room for it.
 */
function fieldAfter({ next }: Field, name: string): Field | undefined {
  for (let index = 0; index < next.length; index++) {
    const field = next[index] as Field;
    if (field.name === name) return field;
  }
  if (fields === MOST_FIELDS || next.length === MOST_NEXT || name.length > LONGEST_NAME) return undefined;
  fields++;
  return next[next.push(newField(name)) - 1];
}

function newField(name: string): Field {
  const text = `${JSON.stringify(name)}:`;
  const { length } = encoder.encode(text);
  const padded = new DataView(encoder.encode(`${text}   `).buffer);
  const words = Array.from({ length: Math.ceil(length / 4) }, (_, word) => padded.getInt32(4 * word, true));
  return { name, words, length, next: [] };
}

function writeString(text: string, start: number): number {
  let at = start;
  bytes[at++] = QUOTE;
  const { length } = text;
  for (let index = 0; index < length; index++) {
    // Call the method through the prototype. With `text.charCodeAt`, V8 would look it up for each character, because
    // the strings here have many internal types.
    const code = String.prototype.charCodeAt.call(text, index);
    if (code < 0x20 || code > 0x7e || code === QUOTE || code === BACKSLASH) return writeEscaped(text, start);
    bytes[at++] = code;
  }
  bytes[at++] = QUOTE;
  return at;
}

/**
 * Writes a string that needs escapes or is not ASCII. If it does not fit, returns a position past the end of the
 * buffer.
 */
function writeEscaped(text: string, start: number): number {
  const json = JSON.stringify(text);
  const { read, written } = encoder.encodeInto(json, bytes.subarray(start));
  return read === json.length ? start + written : bytes.length + 1;
}

function writeNumber(value: number, start: number): number {
  if (value < 0 || !Number.isSafeInteger(value)) return writeAscii(JSON.stringify(value), start);
  if (value < BILLION) return writeDigits(value | 0, 1, start);
  // Split into two halves, so that the arithmetic on digits stays within 32 bits.
  const low = value % BILLION;
  return writeDigits(low | 0, 9, writeDigits(((value - low) / BILLION) | 0, 1, start));
}

/** Writes a whole number below a billion, with leading zeros up to `minDigits`. */
function writeDigits(value: number, minDigits: number, start: number): number {
  let digits = 1;
  for (let power = 10; power <= value; power *= 10) digits++;
  const end = start + Math.max(digits, minDigits);
  for (let at = end - 1, rest = value; at >= start; at--) {
    const next = (rest / 10) | 0;
    bytes[at] = ZERO + rest - next * 10;
    rest = next;
  }
  return end;
}

function writeAscii(text: string, start: number): number {
  for (let index = 0; index < text.length; index++) bytes[start + index] = text.charCodeAt(index);
  return start + text.length;
}
