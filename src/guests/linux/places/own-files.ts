// Which of the files that a node's processes map are worth a look.
import { posix } from 'node:path';
import { Elf } from './elf.js';

/**
 * Their users' code is not in the file. A file is a runtime's if it has such a name, and one of these texts: a symbol, a
 * library or a variable. Neither is enough, because a server may be called `node`, or embed Python.
 */
const RUNTIMES: readonly (readonly [language: string, name: RegExp, texts: readonly string[]])[] = [
  ['Python', /^(lib)?(python|pypy)[\d.]*(\.so.*)?$/, ['Py_Main', 'Py_BytesMain', 'PYTHONHOME', 'pypy']],
  ['Java', /^(java|libjvm\.so)$/, ['JLI_Launch', 'JNI_CreateJavaVM']],
  ['JavaScript', /^(node|nodejs|deno|bun|libnode\.so.*)$/, ['napi_create_function', 'libnode.so', 'NODE_OPTIONS']],
  ['Erlang', /^(beam\.smp|erlexec)$/, ['enif_alloc', 'ERL_FLAGS']],
  ['Ruby', /^ruby[\d.]*$/, ['ruby_init', 'RUBYOPT']],
  ['.NET', /^(dotnet|libcoreclr\.so)$/, ['hostfxr', 'coreclr_initialize']],
];

/** What scripts start on their way to a server. The other tools of a system are small. */
const TOOLS = /^((ba|da|z)?sh|busybox|coreutils|[gm]?awk|perl[\d.]*|gosu|jq|curl|wget|openssl|tar|ip)$/;
const LARGEST_TOOL = 300_000;
const OF_SYSTEM = { program: /^(\/usr)?\/s?bin\//, library: /^(\/usr)?\/lib(64)?\/([\w-]+-linux-\w+\/|lib|ld-)/ };
const STANDARD_LIBRARY = /^(ld-|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|c\+\+(abi)?)[.-])/;

/** `library`: the system has installed it for any program. */
export type FileRole = 'own' | 'library';

/**
 * The language whose runtime the file is part of.
 *
 * @param onMachine where to read the file. If it cannot be read, its name decides.
 */
export function runtimeOf(path: string, onMachine: string | undefined): string | undefined {
  const [language, , texts = []] = RUNTIMES.find(([, name]) => name.test(posix.basename(path))) ?? [];
  const elf = language && onMachine ? Elf.open(onMachine) : undefined;
  if (!elf || elf.sections.length === 0) return language;
  const hasText = (section: string): boolean => {
    const bytes = elf.bytesOf(section);
    return texts.some((text) => bytes.includes(text));
  };
  return ['.dynstr', '.rodata'].some(hasText) ? language : undefined;
}

/**
 * Undefined for a tool, and for the standard library of a language.
 *
 * @param isStarted whether it is the program that the adapter names
 */
export function roleOf(path: string, bytes: number, isStarted: boolean): FileRole | undefined {
  const name = posix.basename(path);
  if (STANDARD_LIBRARY.test(name) && isShared(name)) return undefined;
  if (isShared(name)) return OF_SYSTEM.library.test(path) ? 'library' : 'own';
  return !TOOLS.test(name) && (isStarted || !OF_SYSTEM.program.test(path) || bytes > LARGEST_TOOL) ? 'own' : undefined;
}

function isShared(name: string): boolean {
  return /\.so(\.|$)/.test(name);
}
