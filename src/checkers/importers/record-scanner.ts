import type { Value } from '../../core/history/events.js';
import { StringTable } from '../../core/history/string-table.js';
import type { HistoryRecord } from './record-reader.js';

const TAB = 0x09;
const CARRIAGE_RETURN = 0x0d;
const BLANK = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** Bytes that this scanner accepts in a keyword. The general reader reads keywords with other bytes. */
const IN_KEYWORD = new Uint8Array(256);
for (const letter of 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_?!*+/.') {
  IN_KEYWORD[letter.charCodeAt(0)] = 1;
}

/** Returned for a value that the scanner cannot handle, so that the general reader takes over. */
const OTHER = Symbol('other');

/**
 * A fast path for most lines of a Jepsen history: reads a map of keywords and simple values, in any order, directly
 * from the bytes. For any other line, valid or not, it returns undefined, and the general reader of EDN reads the line.
 * For every line that the fast path reads, the general reader would return the same record.
 */
export class RecordScanner {
  private bytes: Uint8Array = new Uint8Array(0);
  private at = 0;
  private readonly strings = new StringTable();
  /** Caches the function name of each keyword: ":read" gives "read". */
  private readonly names = new Map<string, string>();

  /** Reads the line from `start` up to `end`, without its newline. `line` is the line's number. */
  scan(bytes: Uint8Array, start: number, end: number, line: number): HistoryRecord | undefined {
    this.bytes = bytes;
    this.at = start;
    this.skipBlanks(end);
    if (bytes[this.at] !== OPEN_BRACE) return undefined;
    const column = this.at - start + 1;
    this.at++;
    let type: Value | undefined;
    let f: Value | undefined;
    let process: Value | undefined;
    let key: Value = null;
    let value: Value = null;
    let error: Value = null;
    let time: Value | undefined;
    let index: Value | undefined;
    while (true) {
      this.skipBlanks(end);
      const code = bytes[this.at];
      if (code === CLOSE_BRACE) break;
      const name = code === COLON ? this.keyword() : OTHER;
      if (name === OTHER) return undefined;
      this.skipBlanks(end);
      const found = this.value(end);
      if (found === OTHER) return undefined;
      switch (name) {
        case ':type':
          type = found;
          break;
        case ':f':
          f = found;
          break;
        case ':value':
          value = found;
          break;
        case ':process':
          process = found;
          break;
        case ':time':
          time = found;
          break;
        case ':index':
          index = found;
          break;
        case ':key':
          key = found;
          break;
        case ':error':
          error = found;
          break;
        default:
          return undefined;
      }
    }
    this.at++;
    this.skipBlanks(end);
    if (this.at !== end) return undefined;
    const kind =
      type === ':invoke'
        ? 'invoke'
        : type === ':ok'
          ? 'ok'
          : type === ':fail'
            ? 'fail'
            : type === ':info'
              ? 'info'
              : undefined;
    if (kind === undefined || typeof f !== 'string' || f.charCodeAt(0) !== COLON) return undefined;
    if (typeof process !== 'number' || typeof time !== 'number') return undefined;
    const record: { -readonly [Field in keyof HistoryRecord]: HistoryRecord[Field] } = {
      place: { line, column },
      type: kind,
      f: this.nameOf(f),
      process,
      value,
      timeNs: time,
    };
    if (typeof index === 'number') record.index = index;
    else if (index !== undefined) return undefined;
    if (key !== null) record.key = key;
    if (error !== null) record.error = error;
    return record;
  }

  private nameOf(keyword: string): string {
    let name = this.names.get(keyword);
    if (name === undefined) {
      name = keyword.slice(1);
      this.names.set(keyword, name);
    }
    return name;
  }

  /** Skips spaces. In EDN, commas count as spaces. */
  private skipBlanks(end: number): void {
    const { bytes } = this;
    let { at } = this;
    for (let code = bytes[at]; at < end; code = bytes[++at]) {
      if (code !== BLANK && code !== COMMA && code !== TAB && code !== CARRIAGE_RETURN) break;
    }
    this.at = at;
  }

  private value(end: number): Value | typeof OTHER {
    const code = this.bytes[this.at] as number;
    if (code === COLON) return this.keyword();
    if (code >= ZERO && code <= NINE) return this.whole();
    if (code === QUOTE) return this.text(end);
    if (code === OPEN_BRACKET) return this.list(end);
    if (code === MINUS) {
      this.at++;
      const number = this.whole();
      return typeof number === 'number' && number > 0 ? -number : OTHER;
    }
    // The only other value that the scanner accepts is `nil`.
    const { bytes, at } = this;
    if (code !== 0x6e || bytes[at + 1] !== 0x69 || bytes[at + 2] !== 0x6c) return OTHER;
    this.at += 3;
    return this.endsHere() ? null : OTHER;
  }

  /** Whether an atom ends at this position. */
  private endsHere(): boolean {
    const code = this.bytes[this.at];
    return code === BLANK || code === COMMA || code === CLOSE_BRACE || code === CLOSE_BRACKET;
  }

  private whole(): number | typeof OTHER {
    const { bytes } = this;
    const start = this.at;
    let { at } = this;
    let number = 0;
    for (let code = bytes[at] as number; code >= ZERO && code <= NINE; code = bytes[++at] as number) {
      number = 10 * number + (code - ZERO);
    }
    this.at = at;
    const digits = at - start;
    const isPlain = digits > 0 && digits <= 15 && (digits === 1 || bytes[start] !== ZERO);
    return isPlain && this.endsHere() ? number : OTHER;
  }

  private keyword(): string | typeof OTHER {
    const { bytes } = this;
    const start = this.at;
    let at = start + 1;
    let hash = COLON;
    for (let code = bytes[at] as number; IN_KEYWORD[code] === 1; code = bytes[++at] as number) {
      hash = (Math.imul(hash, 31) + code) | 0;
    }
    this.at = at;
    return at > start + 1 && this.endsHere() ? this.strings.text(bytes, start, at, hash) : OTHER;
  }

  /** Reads a string of printable ASCII without escapes. */
  private text(end: number): string | typeof OTHER {
    const { bytes } = this;
    const start = this.at + 1;
    let at = start;
    let hash = 0;
    for (let code = bytes[at] as number; code !== QUOTE; code = bytes[++at] as number) {
      if (at >= end || code < 0x20 || code > 0x7e || code === BACKSLASH) return OTHER;
      hash = (Math.imul(hash, 31) + code) | 0;
    }
    this.at = at + 1;
    return this.endsHere() ? this.strings.text(bytes, start, at, hash) : OTHER;
  }

  /** A vector of simple values or of such vectors. */
  private list(end: number, depth = 0): Value | typeof OTHER {
    const list: Value[] = [];
    this.at++;
    while (true) {
      this.skipBlanks(end);
      const code = this.bytes[this.at];
      if (code === CLOSE_BRACKET) {
        this.at++;
        return list;
      }
      if (this.at >= end || depth > 8) return OTHER;
      const value = code === OPEN_BRACKET ? this.list(end, depth + 1) : this.value(end);
      if (value === OTHER) return OTHER;
      list.push(value);
    }
  }
}
