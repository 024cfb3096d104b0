import { OUT_OF_MEMORY, OUT_OF_STACK } from './bridge.js';
import type { GeneratedModel } from './model.js';

/** A message of TLC in its `-tool` format. */
export interface Message {
  readonly code: number;
  readonly severity: 'error' | 'warning' | 'none';
  readonly text: string;
}

/** The codes of TLC's class `EC` that Assay tells apart. */
export const CODES = {
  outOfMemory: [1001, 1002, 1003],
  outOfStack: [1005],
  falseAssumption: [2104],
  invariant: [2107, 2108, 2110, 2112],
  deadlock: [2114],
  temporal: [2116],
  assertion: [2132],
  postcondition: [2404],
  /** These only introduce a behaviour or a stack of calls. */
  headings: [2103, 2121, 2264],
  state: [2216, 2217],
  backToState: [2122],
  stuttering: [2218],
  parsed: [2219],
  searching: [2189],
  success: [2193],
  depth: [2194],
  totals: [2199, 2200],
  livenessWithSymmetry: [2279],
} as const satisfies Record<string, readonly number[]>;

const MARKS = /@!@!@(?:STARTMSG (\d+):(\d+)|ENDMSG \d+) @!@!@/;
const SEVERITIES: Readonly<Record<string, Message['severity']>> = { 1: 'error', 2: 'error', 3: 'warning' };
export const NOISE_LINE = /^(Parsing file|Semantic processing of|Linting of|Starting|TLC2 Version|Running |\s*$)/;
/** The parser's warnings have no marks. Each begins with its place or with "!!", and ends before a heading. */
const PARSER_WARNING = /^(!! WARNING: |In module \w+$|Unknown location$|(?=line \d+, col \d+ to .* of module \w+$))/;
const PARSER_HEADING = /^(Parsing file|Semantic |Linting of|Warnings \(|\*\*\* )/;

/** Splits what TLC prints into its messages. */
export class TlcOutput {
  readonly messages: Message[] = [];
  /** The parser's lines, which stand outside of messages. */
  readonly loose: string[] = [];
  private readonly open: (Omit<Message, 'text'> & { lines: string[] })[] = [];
  private isParsed = false;

  read(printed: string): void {
    for (const line of printed.replace(/\r?\n$/, '').split(/\r?\n/)) {
      const [mark, code, severity] = MARKS.exec(line) ?? [];
      const before = mark === undefined ? line : line.slice(0, line.indexOf(mark));
      if (before !== '') (this.open.at(-1)?.lines ?? (this.isParsed ? [] : this.loose)).push(before);
      if (code !== undefined)
        this.open.push({ code: Number(code), severity: SEVERITIES[`${severity}`] ?? 'none', lines: [] });
      else if (mark !== undefined) this.close();
    }
  }

  first(kind: keyof typeof CODES): Message | undefined {
    return this.messages.find((message) => isMessageOfKind(message, kind));
  }

  /** The first error that says what went wrong. */
  get error(): Message | undefined {
    return this.messages.find((message) => message.severity === 'error' && !isMessageOfKind(message, 'headings'));
  }

  /** Says that TLC lacked memory or stack, if it did. */
  get shortage(): string | undefined {
    const isSaid = (pattern: RegExp) =>
      this.messages.some(({ severity, text }) => severity === 'error' && pattern.test(text));
    if (this.first('outOfMemory') || isSaid(/OutOfMemoryError|Java heap space|GC overhead/)) return OUT_OF_MEMORY;
    return this.first('outOfStack') || isSaid(/StackOverflowError/) ? OUT_OF_STACK : undefined;
  }

  /** The warnings of the parser, and then those of TLC. */
  get warnings(): Message[] {
    const items: string[][] = [];
    let item: string[] | undefined;
    for (const line of this.loose) {
      if (PARSER_WARNING.test(line)) {
        item = [line.replace(PARSER_WARNING, '').replace(/^line .*/, '$&:')];
        items.push(item);
      } else if (PARSER_HEADING.test(line)) item = undefined;
      else item?.push(line.replace(/^Warning: /, ''));
    }
    const ofParser = items.map((lines) => ({ code: 0, severity: 'warning' as const, text: lines.join('\n') }));
    return [...ofParser, ...this.messages.filter(({ severity }) => severity === 'warning')];
  }

  private close(): void {
    const { lines, ...head } = this.open.pop() ?? { code: 0, severity: 'none' as const, lines: [] };
    const message = { ...head, text: lines.join('\n') };
    // A message may be quoted in another.
    this.open.at(-1)?.lines.push(message.text);
    this.messages.push(message);
    this.isParsed ||= isMessageOfKind(message, 'parsed') || isMessageOfKind(message, 'searching');
  }
}

export function isMessageOfKind({ code }: Message, kind: keyof typeof CODES): boolean {
  return (CODES[kind] as readonly number[]).includes(code);
}

/** A message of TLC on one line, with files in place of modules. */
export function describeTlcMessage(text: string, { sources }: GeneratedModel): string {
  return text
    .replace(/@!@!@.*?@!@!@/g, '')
    .replace(
      /^(TLC threw an unexpected exception|This was probably caused|See the User Output|The exception was a).*$/gm,
      '',
    )
    .replace(
      /line (\d+), col (\d+) to line \d+, col \d+ of module (\w+)/g,
      (_, line, column, module) => `${sources.fileOf(module)}, line ${line}, column ${column}`,
    )
    .replace(/\s+/g, ' ')
    .replace(/^[\s:]+|\s+$/g, '');
}
