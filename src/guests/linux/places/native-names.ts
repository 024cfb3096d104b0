// Gives each function of C, C++ or Rust a name of its own.
import { posix } from 'node:path';
import type { FunctionBody, SourceFunction } from './body.js';
import { demangler } from './symbols.js';

/** What compilers append to the name of a copy or a part of a function. */
const VARIANT = /\.(cold|part|isra|constprop|lto_priv|llvm|localalias)\b.*/;
const STRING =
  /std::(__\w+::)?basic_string<char, std::(__\w+::)?char_traits<char>, std::(__\w+::)?allocator<char> > ?/g;

export function isRustSymbol(name: string): boolean {
  return /^_R|^_ZN.*17h[\da-f]{16}E/.test(name);
}

/**
 * Names functions as their source does. Those that share a name also get their parameters, `put(int)`, or else the place
 * where they are declared, `init(log.c:12)`.
 */
export function functionNamer(
  bodies: readonly FunctionBody[],
  symbols: readonly FunctionBody[],
): (declared: SourceFunction) => string {
  const symbolOf = symbolFinder(bodies, symbols);
  const all = bodies.flatMap((body): SourceFunction[] => [body, ...(body.inlined ?? [])]);
  const demangled = demangler(all.map(symbolOf));
  const plain = new Map<string, string>();
  const plainOf = (symbol: string): string =>
    plain.get(symbol) ?? (plain.set(symbol, demangled(symbol).replace(VARIANT, '')).get(symbol) as string);

  // Rust has no overloads, and the instances of a generic function may share a name.
  const identityOf = (declared: SourceFunction): string => {
    const symbol = symbolOf(declared);
    if (symbol.startsWith('_Z')) return isRustSymbol(symbol) ? '' : symbol;
    const { file, line } = declared;
    return file && line && !file.endsWith('.rs') ? `(${posix.basename(file)}:${line})` : '';
  };
  const namesakes = new Map<string, Set<string>>();
  for (const declared of all) {
    const [name, identity] = [plainOf(symbolOf(declared)), identityOf(declared)];
    if (identity !== '') namesakes.set(name, (namesakes.get(name) ?? new Set<string>()).add(identity));
  }

  const shared = [...namesakes].filter(([, identities]) => identities.size > 1);
  const withParameters = demangler(
    shared.flatMap(([, identities]) => [...identities]),
    true,
  );
  const names = new Map<string, string>();
  for (const [name, identities] of shared) {
    const suffixes = [...identities].map((identity) => [identity, suffixOf(withParameters(identity), name)] as const);
    // The copies of a constructor have different symbols, and the same parameters.
    if (new Set(suffixes.map(([, suffix]) => suffix)).size === 1) continue;
    for (const [identity, suffix] of suffixes) names.set(`${name} ${identity}`, name + suffix);
  }
  return (declared) => {
    const name = plainOf(symbolOf(declared));
    const isShared = (namesakes.get(name)?.size ?? 0) > 1;
    return (isShared && names.get(`${name} ${identityOf(declared)}`)) || name;
  };
}

/** DWARF leaves out the symbol of a function that only its own unit can call. Its body has it, unless all is inlined. */
function symbolFinder(
  bodies: readonly FunctionBody[],
  symbols: readonly FunctionBody[],
): (declared: SourceFunction) => string {
  const keyOf = ({ name, file, line }: SourceFunction): string => `${name} ${file}:${line}`;
  const mangled = new Map(symbols.filter(({ name }) => /^_[ZR]/.test(name)).map((each) => [each.address, each.name]));
  const found = new Map<string | SourceFunction, string>();
  for (const body of bodies) {
    const symbol = body.name.startsWith('_') ? undefined : mangled.get(body.address);
    const [word = ''] = /\w+$/.exec(symbol ? body.name.replace(/<[^<>]*>(?=::)/g, '').replace(/<.*/, '') : '') ?? [];
    // The linker may have folded another function into this one.
    if (!symbol?.includes(word)) continue;
    found.set(body, symbol);
    // Without a line, two functions of one name cannot be told apart.
    found.set(keyOf(body), body.line === undefined && found.has(keyOf(body)) ? '' : symbol);
  }
  return (declared) =>
    (found.size > 0 && !declared.name.startsWith('_') && (found.get(declared) ?? found.get(keyOf(declared)))) ||
    declared.name;
}

/** What follows the name in a signature, which for a template begins with the type of its result. */
function suffixOf(signature: string, name: string): string {
  const at = signature.indexOf(`${name}(`);
  const suffix = at < 0 ? signature.slice(Math.max(0, signature.indexOf('('))) : signature.slice(at + name.length);
  return suffix
    .replace(/ \[clone .*/, '')
    .replace(STRING, 'std::string ')
    .replace(/(?<=std::string) (?!const)/g, '');
}
