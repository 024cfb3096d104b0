import { basename, dirname } from 'node:path';
import type { QuintDeclaration, QuintEx, QuintModule } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { QuintType } from '@informalsystems/quint/dist/src/ir/quintTypes.js';
import type { LookupDefinition, LookupTable } from '@informalsystems/quint/dist/src/names/base.js';
import type { SourceMap } from '@informalsystems/quint/dist/src/parsing/quintParserFrontend.js';
import type { QuintError } from '@informalsystems/quint/dist/src/quintError.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { nearestNameHint } from '../follow/events.js';
import { readSource } from '../follow/read-source.js';
import { loadQuint, type QuintApi, resolutionRootsFor } from './library.js';

export interface ModuleChoice {
  /** Default: the only module of the file, or the one that has the file's name. */
  readonly main?: string | undefined;
  /** Quint expressions that replace a `const` or `pure val` of the main module, by its name. */
  readonly constants?: Readonly<Record<string, string>> | undefined;
}

const MOST_ERRORS = 5;
const WAY_TO_SOURCE = 'Give --spec the path of a Quint file.';
const LONGEST_QUOTE = 200;

/** A Quint file with the files that it imports, parsed and type-checked. */
export class QuintSpecification {
  readonly quint: QuintApi;
  /** Name of the main module. */
  readonly main: string;
  /** What the main module declares or imports, by the name that it has there. */
  readonly definitions = new Map<string, LookupDefinition>();
  /** The definition that a name or a call refers to, by the id of that expression. */
  readonly table: LookupTable;
  /** All expressions of the main module and of what it imports, by id. */
  readonly expressions = new Map<bigint, QuintEx>();
  private readonly types: ReadonlyMap<bigint, { readonly type: QuintType }>;
  private readonly texts = new Map<string, string>();
  private readonly ids: ReturnType<QuintApi['newIdGenerator']>;
  private places: SourceMap = new Map();

  /**
   * @throws AssayError `not-found`; `bad-file` with Quint's errors; `unknown-name` or `bad-argument` for a wrong option
   */
  constructor(
    readonly file: string,
    { main, constants = {} }: ModuleChoice = {},
  ) {
    const text = readSource(file, WAY_TO_SOURCE);
    this.quint = loadQuint(resolutionRootsFor(file));
    this.ids = this.quint.newIdGenerator();
    const { own, all } = this.parse(text);
    const module = mainModule(file, own, all, main);
    this.main = module.name;
    this.setConstants(module, constants);
    const named = this.quint.parsePhase3importAndNameResolution({
      modules: neededBy(module, all),
      sourceMap: this.places,
      errors: [],
    });
    const { modules, table, resolver, errors } = this.quint.parsePhase4toposort(named);
    this.requireNo(errors);
    const [typeErrors, { types }] = this.quint.analyzeModules(table, modules);
    this.requireNo(typeErrors);
    this.table = table;
    this.types = types;
    for (const [name, [definition]] of resolver.collector.definitionsByModule.get(this.main) ?? []) {
      if (definition !== undefined) this.definitions.set(name, definition);
    }
    for (const each of modules) this.quint.walkModule({ enterExpr: (ex) => this.expressions.set(ex.id, ex) }, each);
    this.requireConstants(module, own);
  }

  /** The inferred type of a definition or an expression. */
  typeOf(id: bigint): QuintType {
    return this.types.get(id)?.type ?? { kind: 'var', name: 'any' };
  }

  /** The source position of a definition or an expression: "commit.qnt, line 12". */
  placeOf(id: bigint | undefined): string {
    const place = id === undefined ? undefined : this.places.get(id);
    return place === undefined ? this.file : `${place.source}, line ${place.start.line + 1}`;
  }

  /** Quotes an expression with its position: "`votes == NODES` (commit.qnt, line 12)". */
  quote(id: bigint): string {
    return `\`${this.textOf(id)}\` (${this.placeOf(id)})`;
  }

  /** The source of an expression, on one line. */
  textOf(id: bigint): string {
    const place = this.places.get(id);
    if (place?.end === undefined) return '…';
    // Slice by code points, because Quint's positions count those, not UTF-16 units.
    const characters = [...(this.texts.get(place.source) ?? '')].slice(place.start.index, place.end.index + 1);
    const text = characters
      .join('')
      .replace(/\s\/\/.*$/gm, '')
      .replace(/\s+/g, ' ');
    return text.length > LONGEST_QUOTE ? `${text.slice(0, LONGEST_QUOTE)}…` : text;
  }

  private parse(text: string): { own: QuintModule[]; all: QuintModule[] } {
    const { quint, file } = this;
    const files = quint.fileSourceResolver();
    const parsed = this.parseFile(text, file);
    // Parse each imported file separately first, because Quint ignores syntax errors in imported files.
    const load: typeof files.load = (path) =>
      files.load(path).map(() => {
        const imported = readSource(path.normalizedPath, WAY_TO_SOURCE);
        this.parseFile(imported, path.toSourceName());
        return imported;
      });
    const path = files.lookupPath(dirname(file), basename(file));
    const resolved = quint.parsePhase2sourceResolution(this.ids, { ...files, load }, path, parsed);
    this.places = resolved.sourceMap;
    this.requireNo(resolved.errors);
    return { own: parsed.modules, all: resolved.modules };
  }

  private parseFile(text: string, file: string): ReturnType<QuintApi['parsePhase1fromText']> {
    this.texts.set(file, text);
    const parsed = quietly(() => this.quint.parsePhase1fromText(this.ids, text, file));
    this.places = parsed.sourceMap;
    this.requireNo(parsed.errors);
    return parsed;
  }

  private setConstants(module: QuintModule, constants: Readonly<Record<string, string>>): void {
    const replaceable = module.declarations.filter(
      (each) => each.kind === 'const' || (each.kind === 'def' && each.qualifier === 'pureval'),
    ) as Extract<QuintDeclaration, { kind: 'const' | 'def' }>[];
    for (const [name, expression] of Object.entries(constants)) {
      const old = replaceable.find((each) => each.name === name);
      if (old === undefined) {
        const names = replaceable.map((each) => each.name);
        const message = `--const ${name}: the module ${module.name} declares no const or pure val of this name`;
        throw new AssayError('unknown-name', message, nearestNameHint(name, names));
      }
      const source = `--const ${name}`;
      const { modules, sourceMap, errors } = quietly(() =>
        this.quint.parsePhase1fromText(this.ids, `module given { pure val ${name} = ${expression} }`, source),
      );
      const [given] = modules[0]?.declarations ?? [];
      if (errors.length > 0 || given?.kind !== 'def') {
        const wayOut = `Write the value in Quint syntax, and quote it for the shell: --const '${name}=Set("a", "b")'.`;
        throw new AssayError('bad-argument', `${source}: ${expression} is not a Quint expression`, wayOut);
      }
      for (const [id, place] of sourceMap) this.places.set(id, place);
      const { typeAnnotation } = old;
      module.declarations[module.declarations.indexOf(old)] = { ...given, ...(typeAnnotation && { typeAnnotation }) };
    }
  }

  private requireConstants(module: QuintModule, own: readonly QuintModule[]): void {
    const open = module.declarations.flatMap((each) => (each.kind === 'const' ? [each.name] : []));
    if (open.length === 0) return;
    const instances = own.filter(({ declarations }) =>
      declarations.some((each) => each.kind === 'instance' && each.protoName === module.name),
    );
    const other = instances.map(({ name }) => `--main ${name}`).join(' or ');
    throw new AssayError(
      'bad-argument',
      `${this.file}: the module ${module.name} needs a value for ${enumerated(open)}`,
      `Give ${open.map((name) => `--const ${name}=…`).join(' ')}${other && `, or choose an instance: ${other}`}.`,
    );
  }

  private requireNo(errors: readonly QuintError[]): void {
    if (errors.length === 0) return;
    const lines = errors.map(({ reference, message }) => `${this.placeOf(reference)}: ${message.trim()}`);
    const more = lines.length > MOST_ERRORS ? [`and ${count(lines.length - MOST_ERRORS, 'more error')}`] : [];
    throw new AssayError(
      'bad-file',
      [...lines.slice(0, MOST_ERRORS), ...more].join('\n'),
      `Correct the specification. \`quint typecheck ${this.file}\` shows its errors in context.`,
    );
  }
}

/** Silences Quint's parser. After some syntax errors it writes to stdout, which is reserved for results. */
function quietly<Result>(parse: () => Result): Result {
  const { debug } = console;
  console.debug = () => {};
  try {
    return parse();
  } finally {
    console.debug = debug;
  }
}

function mainModule(file: string, own: QuintModule[], all: QuintModule[], main: string | undefined): QuintModule {
  const name = main ?? (own.length === 1 ? own[0]?.name : basename(file, '.qnt'));
  const module = all.find((each) => each.name === name);
  if (module !== undefined) return module;
  const names = own.map((each) => each.name);
  if (main !== undefined)
    throw new AssayError('unknown-name', `${file} has no module "${main}"`, nearestNameHint(main, names));
  throw new AssayError('bad-argument', `${file} has the modules ${enumerated(names)}`, 'Choose one with --main.');
}

/** The main module and the modules that it imports. In `all`, each module comes after its imports. */
function neededBy(main: QuintModule, all: readonly QuintModule[]): QuintModule[] {
  const needed = new Set([main.name]);
  for (const { name, declarations } of all.toReversed()) {
    if (needed.has(name)) for (const each of declarations) if ('protoName' in each) needed.add(each.protoName);
  }
  return all.filter(({ name }) => needed.has(name));
}
