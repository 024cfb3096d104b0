// The names of functions in Go, C, C++, Rust and Java, as programs have them and as users type them.

/** `put<int>(char const*) const` has all three. */
interface Part {
  readonly word: string;
  generics?: string;
  parameters?: string;
}

type Path = readonly Part[];

const OPERATOR = /\boperator\s*(\(\)|\[\]|<=>|->\*?|<<=?|>>=?|&&|\|\||\+\+|--|[-+*/%^&|~!=<>,]=?)(?!\w)/g;
const [OPENERS, CLOSERS] = ['<([{', '>)]}'];

/** The arguments that templates of the C++ library have by default. */
const DEFAULT_ARGUMENT = /^\s*(std::)?(allocator|char_traits|default_delete|less|hash|equal_to)</;

/**
 * The functions whose names end in `given`. `becomeLeader`, `raft.becomeLeader` and `(*raft).becomeLeader` all name
 * `go.etcd.io/etcd/raft.(*raft).becomeLeader`. Without its parameters or the arguments of its template, a name means all
 * overloads and instances. `<Disk as Store>::put` is also `Disk::put` and `Store::put`. `put#lock2` names that lock of each.
 */
export function functionsNamed(given: string, all: readonly string[]): string[] {
  const { function: own, lock } = parseLockName(given);
  const alike = all.map(parseLockName).flatMap((each) => (each.lock === lock ? each.function : []));
  return endingIn(own, alike).map((name) => (lock === undefined ? name : lockName(name, lock)));
}

/** The name of the place where a function takes a lock. Its locks are numbered from 1, in the order of its machine code. */
export function lockName(name: string, lock: number): string {
  return `${name}#lock${lock}`;
}

/** The parts of a {@link lockName}. A function's own name has no `lock`. */
export function parseLockName(name: string): { readonly function: string; readonly lock: number | undefined } {
  const found = /#lock(\d+)$/.exec(name);
  return found ? { function: name.slice(0, found.index), lock: Number(found[1]) } : { function: name, lock: undefined };
}

function endingIn(given: string, all: readonly string[]): string[] {
  const wanted = pathsOf(plainSyntax(given).replace(/^(func\s|crate::|([\w\s]*\s)?::)/, ''));
  const [hint = ''] = /operator|\w+/.exec(wanted[0]?.at(-1)?.word ?? '') ?? [];
  const candidates = all.filter((name) => name.includes(hint));
  const exact = candidates.filter((name) => name === given || withoutParameters(name) === given);
  if (exact.length > 0 || hint === '') return exact;
  const parsed = candidates.map((name) => ({ name, paths: pathsOf(plainSyntax(name)) }));
  const found = (isLoose: boolean): string[] =>
    parsed
      .filter(({ paths }) => wanted.every((end) => paths.some((path) => endsIn(path, end, isLoose))))
      .map(({ name }) => name);
  const strictly = found(false);
  return strictly.length > 0 ? strictly : found(true);
}

/**
 * The scopes of a function and its own name, without arguments: `kv`, `Store`, `put`. A method of a Rust trait has one
 * list for the type, and one for the trait.
 */
export function splitFunctionName(name: string): string[][] {
  return pathsOf(plainSyntax(name)).map((path) => path.map(({ word }) => word));
}

/** The name that the overloads of a function share. */
export function withoutParameters(name: string): string {
  const end = /\)( (const|volatile|&&?))*$/.exec(name)?.index ?? -1;
  for (let at = end, depth = 0; at > 0; at--) {
    depth += Number(name[at] === ')') - Number(name[at] === '(');
    if (depth === 0) return /\boperator$/.test(name.slice(0, at)) ? name : name.slice(0, at);
  }
  return name;
}

/** Whether the text ends inside brackets, as `put(int` does. */
export function hasOpenBracket(name: string): boolean {
  const plain = plainSyntax(name);
  return plain.split(/[<([{]/).length > plain.split(/[>)\]}]/).length;
}

/** In lower case, with a space between them: `save draft` for `saveDraft`, and `wal file` for `WALFile`. */
export function wordsOf(text: string): string {
  return (text.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).join(' ').toLowerCase();
}

/** Leaves only brackets that come in pairs, and drops what users do not type. */
function plainSyntax(name: string): string {
  return name
    .replace(OPERATOR, (_, sign: string) => `operator${[...sign].map((each) => each.charCodeAt(0)).join('_')}`)
    .replace(/\boperator\s+(?=\w)/g, 'operator_')
    .replace(/\[abi:\w+\]|\(?anonymous namespace\)?::|->/g, '')
    .replace(/::<(?!impl\b)(?=.)/g, '<')
    .replace(/\{+closure(?:#(\d+))?\}+/g, (_, number?: string) => (number ? `closure<${number}>` : 'closure'))
    .replace(/(?<=^|\.)<((?:cl)?init)>/, '$1!')
    .replace(/(?<=\w)\$(?=[A-Z])/g, '.')
    .replaceAll('%2e', '.');
}

function pathsOf(text: string): Path[] {
  let paths: Path[] = [[]];
  let part: Part | undefined;
  for (const piece of piecesOf(text)) {
    if (/^(::|[./])$/.test(piece)) part = undefined;
    else if (!part && /^[<(]/.test(piece)) {
      // A receiver: `(*T)` in Go; `<T>`, `<T as Trait>` or `<impl Trait for T>` in Rust.
      const types = splitAt(piece.slice(1, -1).replace(/^impl\b/, ''), / as | for /).flatMap(pathsOf);
      const inModule = piece.startsWith('<impl') ? paths : [];
      paths = [...inModule, ...paths.flatMap((path) => types.map((type) => [...path, ...type]))];
    } else if (!part) {
      // What comes before the last word is a type of result, a receiver's name or `&mut`.
      const next = { word: /[^\s&*]*(?=\s*$)/.exec(piece)?.[0] ?? '' };
      paths = paths.map((path) => [...path, next]);
      part = next;
    } else if (piece.startsWith('<')) part.generics = piece.slice(1, -1);
    else if (piece.startsWith('(')) part.parameters = piece.slice(1, -1).replace(/^\s*void\s*$/, '');
    else if (part.parameters !== undefined) part.parameters += piece.replace(/\w+/g, 'this_$&');
  }
  return paths;
}

/** Separators, whole groups in brackets, and the text between them. A bracket that closes nothing is dropped. */
function piecesOf(text: string): string[] {
  const pieces: string[] = [];
  let depth = 0;
  for (const [token] of text.matchAll(/::|[<([{>)\]}./]|(?:[^<([{>)\]}./:]|:(?!:))+/g)) {
    if (depth > 0) pieces[pieces.length - 1] += token;
    else if (!CLOSERS.includes(token)) pieces.push(token);
    depth = Math.max(0, depth + Number(OPENERS.includes(token)) - Number(CLOSERS.includes(token)));
  }
  return pieces;
}

/** Splits outside of brackets. */
function splitAt(text: string, separator: RegExp): string[] {
  const items = [''];
  for (const piece of piecesOf(text)) {
    const [first, ...rest] = OPENERS.includes(piece.charAt(0)) ? [piece] : piece.split(separator);
    items[items.length - 1] += first ?? '';
    items.push(...rest);
  }
  return items;
}

/** @param isLoose whether to overlook `const`, `&` and the major version of a Go module */
function endsIn(whole: Path, end: Path, isLoose: boolean): boolean {
  const path = isLoose ? whole.filter(({ word }) => !/^v\d+$/.test(word)) : whole;
  const agree = (left?: string, right?: string): boolean =>
    left === undefined || right === undefined || typesOf(left, isLoose) === typesOf(right, isLoose);
  return end.every(({ word, generics, parameters }, at) => {
    const part = path[path.length - end.length + at];
    return part?.word === word && agree(part.generics, generics) && agree(part.parameters, parameters);
  });
}

/** One spelling for a list of types: without namespaces, default arguments, or an order of `const` and its type. */
function typesOf(list: string, isLoose: boolean): string {
  const tokensOf = (piece: string): string[] =>
    piece.startsWith('<') ? [`<${typesOf(piece.slice(1, -1), isLoose)}>`] : (piece.match(/\w+|\S/g) ?? []);
  const spell = (type: string): string =>
    piecesOf(type.replace(/\w+::/g, '').replace(/basic_string<char(,[^<]*<char>\s*){0,2}>/g, 'string'))
      .flatMap(tokensOf)
      .filter((token) => !isLoose || !/^((this_)?const|&)$/.test(token))
      .sort()
      .join(' ');
  return splitAt(list, /,/)
    .filter((type, at) => at === 0 || !DEFAULT_ARGUMENT.test(type))
    .map(spell)
    .join(',');
}
