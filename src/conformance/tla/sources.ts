import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { encodingOf, textOf } from '../../core/reading/encoding.js';
import { bytesOf } from '../follow/read-source.js';
import type { Location } from './requests.js';

const LONGEST_QUOTE = 200;
const TAB = 8;

/** Replaces text by spaces, so that what follows keeps its line and column. */
export function blanked(text: string): string {
  return text.replace(/[^\n\t]/g, ' ');
}

/** Blanks the comments of a module or a configuration. Comments in parentheses nest. */
export function withoutComments(text: string): string {
  let depth = 0;
  let result = '';
  const outside = /"(?:[^"\\\n]|\\.)*"|\\\*.*|\(\*|[^"\\(]+|[\s\S]/y;
  const inside = /\(\*|\*\)|[^(*]+|[\s\S]/y;
  while (result.length < text.length) {
    const pattern = depth > 0 ? inside : outside;
    pattern.lastIndex = result.length;
    const [token] = pattern.exec(text) as RegExpExecArray;
    if (token === '(*') depth++;
    result += depth > 0 || token.startsWith('\\*') ? blanked(token) : token;
    if (token === '*)' && depth > 0) depth--;
  }
  return result;
}

/** The text of a module, and of the modules beside it that it uses. */
export class Sources {
  /** The name of the main module. */
  readonly root: string;
  readonly folder: string;
  /** The whole text of each module that is in UTF-16, which TLC cannot read. */
  readonly recoded = new Map<string, string>();
  /** The place of a PlusCal algorithm that has no translation. */
  untranslated: { readonly file: string; readonly line: number } | undefined;
  private readonly texts = new Map<string, string>();

  /** @throws AssayError `not-found` or `bad-file` */
  constructor(readonly file: string) {
    this.root = basename(file, '.tla');
    this.folder = dirname(file);
    this.add(this.root);
  }

  /** All modules, without comments. */
  get text(): string {
    return [...this.texts.values()].join('\n');
  }

  /** The definition of an operator without parameters, up to the next definition. */
  definitionOf(name: string): string | undefined {
    const start = `(?<![\\w!])${name.replace(/\W/g, '')}\\s*(?:==|≜)(?!=)`;
    return new RegExp(`${start}([^]*?)(?=\\n\\S[^\\n]*(?:==|≜)|$)`).exec(this.text)?.[1];
  }

  /** The first definition without parameters in the main module that has this text. */
  definitionWith(text: string): string | undefined {
    const names = [...(this.texts.get(this.root) ?? '').matchAll(/^(\w+)\s*==/gm)].map(([, name = '']) => name);
    return names.find((name) => this.definitionOf(name)?.includes(text));
  }

  mentions(name: string): boolean {
    return this.text.split(/\W+/).includes(name);
  }

  /** The file of a module, or its name if it is one of TLC's. */
  fileOf(module: string): string {
    return this.texts.has(module) ? join(this.folder, `${module}.tla`) : `module ${module}`;
  }

  /** Quotes an expression with its position: "`x < 3` (My.tla, line 12)". */
  quote(location: Location): string {
    return `\`${this.textOf(location)}\` (${this.fileOf(location.module)}, line ${location.span[0]})`;
  }

  /** The source of an expression, on one line. */
  textOf({ module, span: [firstLine, firstColumn, lastLine, lastColumn] }: Location): string {
    const lines = (this.texts.get(module) ?? '').split('\n').slice(firstLine - 1, lastLine);
    const parts = lines.map((line, index) =>
      expanded(line).slice(index === 0 ? firstColumn - 1 : 0, index === lines.length - 1 ? lastColumn : undefined),
    );
    const text = parts.join(' ').replace(/\s+/g, ' ').trim();
    return text === '' || text.length > LONGEST_QUOTE ? `${text.slice(0, LONGEST_QUOTE)}…` : text;
  }

  private add(module: string): void {
    const file = join(this.folder, `${module}.tla`);
    const bytes = bytesOf(file, 'Give the path of a TLA+ module.');
    const whole = textOf(bytes, file).replaceAll('\r\n', '\n');
    if (encodingOf(bytes) !== 'utf-8') this.recoded.set(module, whole);
    // TLA+ ignores what stands before the module, and after its end.
    const start = startOf(module, whole, file);
    const algorithm = whole.search(/--(fair\s+)?algorithm\b/);
    if (algorithm >= 0 && !/BEGIN TRANSLATION.*\n\s*(?!\s|.*END TRANSLATION)/.test(whole)) {
      this.untranslated ??= { file, line: lineAt(whole, algorithm) };
    }
    const text = withoutComments(blanked(whole.slice(0, start)) + whole.slice(start)).replace(/(?<=={4})[^=]*$/, '');
    this.texts.set(module, text);
    for (const [, names = ''] of text.matchAll(/\b(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)/g)) {
      for (const name of names.split(/\W+/)) {
        if (!this.texts.has(name) && existsSync(join(this.folder, `${name}.tla`))) this.add(name);
      }
    }
  }
}

/** @throws AssayError `bad-file` if the text does not have the module of this name */
function startOf(module: string, text: string, file: string): number {
  const header = /-{4,}\s*MODULE\b/.exec(text);
  if (header === null) {
    throw new AssayError('bad-file', `${file} has no module`, `Begin it with ---- MODULE ${module} ----.`);
  }
  const name = /\w+/.exec(withoutComments(text.slice(header.index + header[0].length)))?.[0];
  if (name === module) return header.index;
  const problem = `${file}, line ${lineAt(text, header.index)}: the file name and the module name differ: the module is called ${name}`;
  throw new AssayError('bad-file', problem, `Rename the file to ${name}.tla, or give the module the file's name.`);
}

/** The number, from 1, of the line that has this index. */
export function lineAt(text: string, index: number): number {
  return text.slice(0, index).split('\n').length;
}

/** TLC counts columns with tabs expanded. */
function expanded(line: string): string {
  return line.split('\t').reduce((start, part) => start + ' '.repeat(TAB - (start.length % TAB)) + part);
}
