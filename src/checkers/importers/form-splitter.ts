import { excerpt, type FilePosition, MAX_RECORD_LENGTH, malformedAt } from '../../core/reading/malformed.js';
import { MIN_SKIPPED_LINE_COST, SkippedTextLimit } from '../../core/reading/skipped-text-limit.js';

/** One record of a file: the text of a map or object, and the place where it begins. */
export interface RecordText extends FilePosition {
  readonly text: string;
}

export type Syntax = 'edn' | 'json';

/** Maximum nesting depth of a value. It lets later code recurse without overflowing the stack. */
export const MAX_DEPTH = 200;

const QUOTE = 0x22;
const NEWLINE = 0x0a;
const BACKSLASH = 0x5c;

type Inside = 'nothing' | 'text' | 'comment' | 'character';

/**
 * Splits a text into records: consecutive maps, with or without newlines between them, or the items of one vector, list
 * or array. It makes one pass and looks only at brackets, quotes and comments. The text arrives in chunks, and a record
 * may span any number of them.
 */
export class FormSplitter {
  /** The part of the current record that came in earlier chunks. */
  private begun = '';
  private beginsAt: FilePosition | undefined;
  private inside: Inside = 'nothing';
  private escaped = false;
  private depth = 0;
  /** The depth at which records begin: 1 inside a vector that wraps all records, otherwise 0. */
  private base = 0;
  private line = 1;
  /** Number of characters of the current line that came in earlier chunks. */
  private before = 0;
  private readonly filler: SkippedTextLimit;

  constructor(
    private readonly file: string,
    private readonly syntax: Syntax,
  ) {
    this.filler = new SkippedTextLimit(file);
  }

  /** The number of the next line. Undefined in the middle of a record or a line. */
  get nextLine(): number | undefined {
    return this.beginsAt === undefined && this.before === 0 && this.inside === 'nothing' ? this.line : undefined;
  }

  /** Accounts for a line whose record was parsed elsewhere, by the fast path. */
  skipLine(length: number): void {
    this.filler.keep(length);
    this.line++;
  }

  push(text: string): RecordText[] {
    const forms: RecordText[] = [];
    const edn = this.syntax === 'edn';
    /** Start of the current record in this chunk. */
    let from = 0;
    let lineStart = -this.before;
    let blanks = 0;
    let linesBetween = 0;
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at);
      switch (this.inside) {
        case 'text':
          if (this.escaped) this.escaped = false;
          else if (code === BACKSLASH) this.escaped = true;
          else if (code === QUOTE) this.inside = 'nothing';
          break;
        case 'comment':
          blanks++;
          if (code === NEWLINE) this.inside = 'nothing';
          break;
        case 'character':
          this.inside = 'nothing';
          break;
        case 'nothing':
          if (code <= 0x20 || code === 0x2c || code === 0xfeff) {
            blanks++;
            break;
          }
          if (edn && code === 0x3b) {
            blanks++;
            this.inside = 'comment';
            break;
          }
          if (code === 0x7d || code === 0x5d || code === 0x29) {
            const place = { line: this.line, column: at - lineStart + 1 };
            if (this.depth === this.base) {
              this.closeBase(place, text.slice(from, at));
              from = at + 1;
              break;
            }
            this.depth--;
            if (this.depth > this.base) break;
            forms.push({ ...(this.beginsAt as FilePosition), text: this.begun + text.slice(from, at + 1) });
            this.begun = '';
            this.beginsAt = undefined;
            from = at + 1;
            break;
          }
          if (this.depth === 0 && (code === 0x5b || code === 0x28) && this.isTag(text.slice(from, at))) {
            this.base = 1;
            this.depth = 1;
            this.begun = '';
            this.beginsAt = undefined;
            from = at + 1;
            break;
          }
          if (this.beginsAt === undefined) {
            this.beginsAt = { line: this.line, column: at - lineStart + 1 };
            from = at;
          }
          if (code === QUOTE) this.inside = 'text';
          else if (edn && code === BACKSLASH) this.inside = 'character';
          else if (code === 0x7b || code === 0x5b || code === 0x28) {
            this.depth++;
            if (this.depth - this.base > MAX_DEPTH) {
              throw this.malformed(
                { line: this.line, column: at - lineStart + 1 },
                `values are nested deeper than ${MAX_DEPTH} levels`,
              );
            }
          }
          break;
      }
      if (code === NEWLINE) {
        if (this.beginsAt === undefined) linesBetween++;
        this.line++;
        lineStart = at + 1;
      }
    }
    this.before = text.length - lineStart;
    // Count a chunk without any record as filler, even if it has brackets, as in `[] [] []`.
    const recorded = forms.length > 0 || this.beginsAt !== undefined ? text.length - blanks : 0;
    this.filler.keep(recorded);
    this.filler.skip(Math.max(text.length - recorded, MIN_SKIPPED_LINE_COST * linesBetween));
    if (this.beginsAt !== undefined) {
      if (this.begun.length + text.length > MAX_RECORD_LENGTH) {
        throw this.malformed(
          this.beginsAt,
          `the record that begins here does not end within ${MAX_RECORD_LENGTH} characters`,
        );
      }
      this.begun += text.slice(from);
    }
    return forms;
  }

  /**
   * Ends the text. `cutOff` is the place of an unfinished last record; `unclosed` is true if the vector around all
   * records is still open.
   *
   * @throws AssayError `bad-file` if other records follow the unfinished one, which then must lack a bracket or a quote
   */
  finish(): { readonly cutOff?: FilePosition; readonly unclosed: boolean } {
    const unclosed = this.base === 1;
    if (this.beginsAt === undefined) return { unclosed };
    if (/\n[ \t]*\{/.test(this.begun)) {
      throw this.malformed(this.beginsAt, `the record that begins here is never closed: ${excerpt(this.begun)}`);
    }
    return { unclosed, cutOff: this.beginsAt };
  }

  private closeBase(place: FilePosition, rest: string): void {
    if (this.base === 0) throw this.malformed(place, 'this bracket was never opened');
    if (this.beginsAt !== undefined) {
      throw this.malformed(this.beginsAt, `not an operation: ${excerpt(this.begun + rest)}`);
    }
    this.base = 0;
    this.depth = 0;
  }

  /** Whether the vector that opens here is preceded by nothing, or only by a tag, as in `#jepsen.history.History [`. */
  private isTag(text: string): boolean {
    if (this.beginsAt === undefined) return true;
    return /^#[a-zA-Z][^\s"{}[\]()]*\s*$/.test(this.begun + text);
  }

  private malformed(place: FilePosition, what: string) {
    return malformedAt(
      this.file,
      place,
      what,
      this.syntax === 'edn'
        ? 'Each operation must be a map such as {:process 0, :type :invoke, :f :read, :value nil}. Correct or remove the record, then check again.'
        : 'Each operation must be an object such as {"process":0,"type":"invoke","f":"read","value":null}. Correct or remove the record, then check again.',
    );
  }
}
