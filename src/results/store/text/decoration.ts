import { isJepsenLog } from '../../../checkers/importers/jepsen-log.js';
import { count } from '../../../core/kernel/count.js';
import { type Prefix, prefixOf, withoutPrefix } from './log-prefixes.js';

/** A line with which records can begin: a map, a bracket around all records, or an EDN comment. */
const BEGINS = /^\s*(?:(?:#[\w.:/-]+\s*)?[[(]\s*)?(?:(?:#[\w.:/-]+\s*)?\{\s*(?:[:"#}]|$)|;|#_|$)/;
/** A whole record at the end of a line, after a logger's own text. */
const WITHIN =
  /(?:#[\w.:/-]+)?\{\s*(?::(?:type|process|index|f|time|value)\b|"(?:type|process|index|f|time|value|kind|timeUs)"\s*:).*\}\s*$/;
/** Matches terminal escape sequences, and also quoted strings, so that sequences inside a string can be left alone. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the expression looks for them.
const COLOURS = /"(?:[^"\\\n]|\\.)*"|\x1b(?:\[[0-9:;<=>?]*[ -/]*[@-~]|\][^\x07\x1b\n]*(?:\x07|\x1b\\)|[()][0-9A-Z])/g;

/**
 * Removes what surrounds the records of a text: Windows line ends, a title or a prompt above the records, and prefixes
 * that a logger or a log collector wrote before each. The first lines decide what is removed from all lines.
 */
export class DecorationStripper {
  private readonly windows: boolean;
  /** Number of lines above the first record. */
  private above = 0;
  private prefix: Prefix | undefined;
  private within = false;
  private line = 0;
  private others = 0;

  /** @param head the first lines of the text, after `blankLines` blank ones */
  constructor(head: string, blankLines: number) {
    this.windows = head.includes('\r\n') && !/(?:^|[^\r])\n/.test(head);
    const bare = withoutColours(head);
    const lines = bare.split(/\r?\n/);
    const first = lines.findIndex((line) => line.trim() !== '');
    // Remove nothing if the text begins with a record, or is a Jepsen log, whose importer finds the operations itself.
    if (first < 0 || begins(lines[first] as string) || isJepsenLog(bare)) return;
    const found = lines.findIndex((line) => {
      if (line.trim() === '') return false;
      this.prefix = prefixOf(line, begins);
      this.within = this.prefix === undefined && !begins(line) && WITHIN.test(line);
      return this.prefix !== undefined || this.within || begins(line);
    });
    this.above = found > 0 ? blankLines + found : 0;
  }

  /**
   * Removes the decoration from whole lines. A skipped line becomes an empty one, so that the others keep their
   * numbers.
   */
  remove(text: string): string {
    const bare = withoutColours(this.windows ? text.replaceAll('\r\n', '\n') : text);
    if (this.line >= this.above && this.prefix === undefined && !this.within) return bare;
    return bare
      .split('\n')
      .map((line, index) => this.record(line, this.line + index))
      .join('\n');
  }

  /** Whether later lines may have decoration other than colours. */
  get isPresent(): boolean {
    return this.windows || this.line < this.above || this.prefix !== undefined || this.within;
  }

  /** Must be called after each piece with its number of lines. */
  countLines(lines: number): void {
    this.line += lines;
  }

  notes(): string[] {
    if (this.others === 0) return [];
    return [`skipped ${count(this.others, 'line')} without an operation`];
  }

  private record(line: string, at: number): string {
    if (this.prefix !== undefined && at >= this.above) return withoutPrefix(line, this.prefix);
    const found = this.within && at >= this.above ? WITHIN.exec(line)?.index : undefined;
    if (found !== undefined) return line.slice(found);
    if (at >= this.above && !this.within) return line;
    if (line.trim() !== '') this.others++;
    return '';
  }
}

function begins(line: string): boolean {
  return line.trim() !== '' && BEGINS.test(line);
}

/** Removes terminal colours, except within quoted strings, where they belong to a value. */
function withoutColours(text: string): string {
  return text.includes('\x1b') ? text.replace(COLOURS, (found) => (found.startsWith('"') ? found : '')) : text;
}
