import { posix } from 'node:path';

/** The modules that a file may load. False positives do no harm, so comments and strings are searched too. */
export interface ImportSpecifiers {
  readonly specifiers: Readonly<Record<'require' | 'import', ReadonlySet<string>>>;
  /** Folders from which the file loads computed names: `./handlers` for `require('./handlers/' + name)`. */
  readonly folders: ReadonlySet<string>;
}

const GAP = String.raw`(?:\s|/\*[^*]*\*/)*`;
const LITERAL = String.raw`['"\x60]([^'"\x60\n]+)['"\x60]`;
const REQUIRE = new RegExp(String.raw`require\w*(?:\.resolve|\([\w.]*\))?\s*\(${GAP}${LITERAL}${GAP}[,)]`, 'gi');
const IMPORT = new RegExp(String.raw`\b(?:from|import(?:\.meta\.resolve)?(?:\s*\()?)${GAP}${LITERAL}`, 'g');
/** A call whose argument is no plain string, up to the end of its line. */
const COMPUTED = /(?<![\w.$])(?:require|import)\((?!\s*(?:\)|(['"`])[^'"`$\n]*\1\s*[,)]))\s*([^\n;]{1,200})/g;
const NAME_LIKE = /['"`]([\w@#./-]{2,100})['"`]/g;
const MANIFEST = /['"`]((?:\.{1,2}\/)*package\.json)['"`]/g;

export function specifiersIn(text: string): ImportSpecifiers {
  const all = (pattern: RegExp, group = 1) => [...text.matchAll(pattern)].map((match) => match[group] as string);
  const computed = all(COMPUTED, 2);
  // If the file loads a computed name, treat every string that looks like a module name as a candidate: the name may
  // come from a variable or a table.
  const names = computed.length > 0 ? all(NAME_LIKE) : [];
  // Include any `package.json` that the file names, because many programs read their version from it with `fs`.
  const manifests = all(MANIFEST).map((path) => `./${path}`);
  return {
    specifiers: {
      require: new Set([...all(REQUIRE), ...names, ...manifests]),
      import: new Set([...all(IMPORT), ...(/\bimport\(/.test(text) ? names : [])]),
    },
    folders: new Set(computed.flatMap(foldersOf)),
  };
}

function foldersOf(argument: string): string[] {
  const parts = [...argument.replace(/\$\{(__dirname|import\.meta\.dirname)\}/, '.').matchAll(/['"`]([\w./-]+)/g)];
  const path = parts.map((match) => match[1]).join('/');
  if (!path.startsWith('.') && !/dirname|import\.meta/.test(argument)) return [];
  const first = parts[0]?.[1] ?? '';
  return [path, first].flatMap((each) => [posix.join('.', each), posix.dirname(posix.join('.', `${each}x`))]);
}

/**
 * The packages that the leading `import` statements of an ES module name. Unlike {@link specifiersIn}, this has no false
 * positives.
 */
export function packagesImportedBy(text: string): string[] {
  const imports = text.matchAll(/\s+|(?:\/\/|#!).*|\/\*[\s\S]*?\*\/|import\s[\w\s{},*$]*['"]([^'"]+)['"];?/gy);
  return [...imports].flatMap(([, specifier]) => (specifier && /^@?\w/.test(specifier) ? [specifier] : []));
}
