import { EXTERNAL_KIND, HEADER, Reader, readSections, SECTION, type Section, UnknownEncoding } from './binary.js';

/** What a module declares. */
export interface ModuleDeclarations {
  readonly sections: readonly Section[];
  /** The imports before the first one that is not a function. An imported function's index is its position here. */
  readonly imports: readonly Import[];
  readonly exports: ReadonlyMap<string, { readonly kind: number; readonly index: number }>;
  readonly memories: readonly { readonly flags: number; readonly pages: number; readonly mostPages: number }[];
  readonly globalCount: number;
  /** Such as `go1.24.2`, or `go` if Go's linker made it but did not say its version. */
  readonly goVersion: string | undefined;
}

interface Import {
  readonly module: string;
  readonly name: string;
  readonly kind: number;
  /** Such as `iI:i`, with the letters of `PARAMETERS`. Undefined if we cannot read the module's types. */
  readonly signature: string | undefined;
}

const LETTERS: Readonly<Record<number, string>> = {
  127: 'i',
  126: 'I',
  125: 'f',
  124: 'F',
  123: 'v',
  112: 'r',
  111: 'r',
};
const FUNCTION_TYPE = 0x60;
const FUNCTION_NAMES = 1;

/** @throws UnknownEncoding */
export function outlineOf(bytes: Uint8Array): ModuleDeclarations {
  const sections = readSections(bytes.subarray(HEADER.length));
  const open = (id: number) => new Reader(sections.find((section) => section.id === id)?.bytes ?? Uint8Array.of(0));
  const exports = open(SECTION.export);
  const memories = open(SECTION.memory);
  return {
    sections,
    imports: readImports(open(SECTION.import), readSignatures(open(SECTION.type))),
    exports: new Map(exports.list(() => [exports.name(), { kind: exports.byte(), index: exports.number() }] as const)),
    memories: memories.list(() => {
      const flags = memories.byte();
      return { flags, pages: memories.number(), mostPages: flags & 1 ? memories.number() : Number.POSITIVE_INFINITY };
    }),
    globalCount: open(SECTION.global).number(),
    goVersion: goVersionOf(sections),
  };
}

/** The indexes of functions by their names. Empty if the names were stripped. */
export function functionsByName({ sections }: ModuleDeclarations): Map<string, number> {
  const parts = readSections(customSection(sections, 'name') ?? new Uint8Array());
  const reader = new Reader(parts.find(({ id }) => id === FUNCTION_NAMES)?.bytes ?? Uint8Array.of(0));
  return new Map(
    reader.list(() => {
      const index = reader.number();
      return [reader.name(), index] as const;
    }),
  );
}

function readSignatures(reader: Reader): string[] {
  const fail = (): never => {
    throw new UnknownEncoding('a type');
  };
  const letters = () => reader.list(() => LETTERS[reader.byte()] ?? fail()).join('');
  try {
    return reader.list(() => (reader.byte() === FUNCTION_TYPE ? `${letters()}:${letters()}` : fail()));
  } catch {
    return [];
  }
}

function readImports(reader: Reader, signatures: readonly string[]): Import[] {
  const imports: Import[] = [];
  for (let left = reader.number(); left > 0; left--) {
    const [module, name, kind] = [reader.name(), reader.name(), reader.byte()];
    imports.push({ module, name, kind, signature: signatures[reader.number()] });
    if (kind !== EXTERNAL_KIND.function) break;
  }
  return imports;
}

function goVersionOf(sections: readonly Section[]): string | undefined {
  const producers = Buffer.from(customSection(sections, 'producers') ?? []).toString('latin1');
  if (producers.includes('Go cmd/compile')) return /go1\.\d+(\.\d+)?/.exec(producers)?.[0] ?? 'go';
  return customSection(sections, 'go:buildid') && 'go';
}

function customSection(sections: readonly Section[], name: string): Uint8Array | undefined {
  for (const { id, bytes } of sections) {
    const reader = new Reader(bytes);
    if (id === SECTION.custom && reader.name() === name) return reader.rest();
  }
  return undefined;
}
