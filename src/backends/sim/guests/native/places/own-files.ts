// Which of the files that a node's processes map are worth a look.
import { posix } from 'node:path';

/** By the names of their programs and libraries. Their users' code is not in the file. */
const RUNTIMES: readonly (readonly [RegExp, string])[] = [
  [/^(lib)?(python|pypy)[\d.]*(\.so.*)?$/, 'Python'],
  [/^(java|libjvm\.so)$/, 'Java'],
  [/^(node|nodejs|deno|bun|libnode\.so.*)$/, 'JavaScript'],
  [/^(beam\.smp|erlexec)$/, 'Erlang'],
  [/^ruby[\d.]*$/, 'Ruby'],
  [/^(dotnet|libcoreclr\.so)$/, '.NET'],
];

/** What scripts start on their way to a server. The other tools of a system are small. */
const TOOLS = /^((ba|da|z)?sh|busybox|coreutils|[gm]?awk|perl[\d.]*|gosu|jq|curl|wget|openssl|tar|ip)$/;
const LARGEST_TOOL = 300_000;
const OF_SYSTEM = { program: /^(\/usr)?\/s?bin\//, library: /^(\/usr)?\/lib(64)?\/([\w-]+-linux-\w+\/|lib|ld-)/ };
const STANDARD_LIBRARY = /^(ld-|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|c\+\+(abi)?)[.-])/;

/** `library`: the system has installed it for any program. */
export type FileRole = 'own' | 'library';

export function runtimeOf(path: string): string | undefined {
  return RUNTIMES.find(([pattern]) => pattern.test(posix.basename(path)))?.[1];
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
