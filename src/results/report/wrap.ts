import { printable } from '../../core/kernel/printable.js';

/** A hanging indent: `head`, then the text, with further lines aligned below the text's start. */
export function hangingIndent(head: string, text: string, columns: number): string {
  return head + wrap(text, columns - head.length).replaceAll('\n', `\n${' '.repeat(head.length)}`);
}

/**
 * Breaks lines at spaces so that none is longer than `columns`, unless a single word is. Existing line breaks and
 * indentation stay, because the text may quote a server's log.
 */
export function wrap(text: string, columns: number): string {
  return text
    .split(/\r?\n/)
    .map((line) => wrapLine(printable(line.trimEnd().replaceAll('\t', '    ')), columns))
    .join('\n');
}

function wrapLine(text: string, columns: number): string {
  const indent = /^ */.exec(text)?.[0] ?? '';
  const lines: string[] = [];
  let line = '';
  for (const word of text.slice(indent.length).split(' ')) {
    if (line !== '' && indent.length + line.length + 1 + word.length > columns) {
      lines.push(line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return [...lines, line].map((each) => indent + each).join('\n');
}

/** As {@link hangingIndent}, but the text is cut after `most` lines. */
export function clippedLines(head: string, text: string, columns: number, most = Number.POSITIVE_INFINITY): string[] {
  const lines = hangingIndent(head, text, columns).split('\n');
  if (lines.length <= most) return lines;
  const last = lines[most - 1] ?? '';
  return [...lines.slice(0, most - 1), `${last.length < columns - 1 ? last : last.replace(/ \S*$/, '')} …`];
}
