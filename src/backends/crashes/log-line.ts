import { stripVTControlCharacters } from 'node:util';

/** One line of a server's log. */
export interface LogLine {
  /** Time at which the line was read, in milliseconds of the wall clock of the node's machine. */
  readonly wallMs: number;
  /** The line as the server wrote it, without its newline. */
  readonly text: string;
}

/** The line without colours and control characters, safe to print on a terminal. */
export function plainText({ text }: Pick<LogLine, 'text'>): string {
  return stripVTControlCharacters(text).replace(/[^\P{Cc}\t]/gu, '');
}
