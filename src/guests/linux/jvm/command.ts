import { posix } from 'node:path';
import type { NodeFileView } from './node-view.js';

/** A process that has just executed a program. */
export interface ExecEvent {
  readonly program: string;
  readonly folder: string;
  /** Without the program's name. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** What a JVM is told to run. All paths are absolute, as the node sees them. */
export interface JavaCommand {
  /** The folder of the runtime. */
  readonly home: string;
  /** Such as 17. It is 0 if the runtime does not say. */
  readonly version: number;
  readonly isOpenJ9: boolean;
  /** Those of the JVM, also from variables and files. A later one overrides an earlier one. */
  readonly options: readonly string[];
  /** With wildcards expanded. */
  readonly classPath: readonly string[];
  readonly modulePath: readonly string[];
  /** Undefined with `-jar`. With `--module`, it is `MODULE/CLASS` or `MODULE`. */
  readonly mainClass: string | undefined;
}

type Files = Pick<NodeFileView, 'textOf' | 'namesIn'>;

const TAKES_NEXT_WORD =
  /^(-(cp|classpath|p|d)|--((class|module|upgrade-module)-path|add-(modules|exports|opens|reads)|(patch|describe)-module|limit-modules|enable-native-access|source))$/;
const CLASS_PATH = /^(?:-cp|-classpath|--class-path|-Djava\.class\.path)=(.*)/s;
const MODULE_PATH = /^(?:-p|--module-path)=(.*)/s;
const ONLY_PRINTS = /^--?(version|help|h|\?|list-modules)$/;

/** Reads a command line as the launcher does. Undefined if it runs no Java program, as with `java -version`. */
export function javaCommandOf({ program, folder, args, env }: ExecEvent, files: Files): JavaCommand | undefined {
  if (posix.basename(program) !== 'java') return undefined;
  // A `..` may follow a symbolic link, so it stays.
  const absolute = (path: string): string => (path.startsWith('/') ? path : `${folder}/${path}`);
  const wordsIn = (path: string): string[] => wordsOf(files.textOf(absolute(path)));
  const words = [...wordsOf(env.JDK_JAVA_OPTIONS), ...args];
  const own: string[] = [];
  const next = (): string | undefined => {
    if (/^@[^@]/.test(words[0] ?? '')) words.unshift(...wordsIn((words.shift() as string).slice(1)));
    return words.shift();
  };
  let word = next();
  for (; word?.startsWith('-'); word = next()) {
    if (word.startsWith('--module=')) words.unshift('--module', word.slice('--module='.length));
    else own.push(TAKES_NEXT_WORD.test(word) ? `${word}=${next()}` : word);
  }
  if (word === undefined || own.some((option) => ONLY_PRINTS.test(option))) return undefined;

  const options = [...wordsOf(env.JAVA_TOOL_OPTIONS), ...own, ...wordsOf(env._JAVA_OPTIONS)].flatMap((option) => {
    const [, kind, file = ''] = /^-XX:(VMOptionsFile|Flags)=(.*)/s.exec(option) ?? [];
    return kind ? wordsIn(file).map((each) => (kind === 'Flags' ? `-XX:${each}` : each)) : option;
  });
  const isJar = own.includes('-jar');
  const list = options.flatMap((option) => CLASS_PATH.exec(option)?.[1] ?? []).at(-1) ?? env.CLASSPATH ?? '.';
  const classPath = (isJar ? [word] : list.split(':')).map(absolute).flatMap((entry) => expanded(entry, files));
  const modules = options.flatMap((option) => MODULE_PATH.exec(option)?.[1] ?? []).at(-1);
  const modulePath = modules?.split(':').map(absolute) ?? [];
  const home = posix.join(program, '../..');
  const release = files.textOf(`${home}/release`);
  const version = Number(/^JAVA_VERSION="(?:1\.)?(\d+)/m.exec(release)?.[1] ?? 0);
  const isOpenJ9 = /openj9/i.test(release) || files.namesIn(`${home}/lib`).some((name) => name.startsWith('j9'));
  return { home, version, isOpenJ9, options, classPath, modulePath, mainClass: isJar ? undefined : word };
}

function expanded(entry: string, files: Files): string[] {
  if (!entry.endsWith('/*')) return [entry];
  const folder = entry.slice(0, -1);
  return files.namesIn(folder).flatMap((name) => (/\.(jar|JAR)$/.test(name) ? folder + name : []));
}

function wordsOf(text = ''): string[] {
  const words = text.replace(/\\\r?\n\s*/g, '').match(/#.*|(?:[^\s'"]|'[^']*'|"[^"]*")+/g) ?? [];
  return words.filter((word) => !word.startsWith('#')).map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
}
