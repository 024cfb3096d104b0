import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import type { ProgramOverRelease } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { BuildStepListener } from '../../core/modules/builds.js';
import { fileTextOrEmpty } from '../build/file-hashes.js';
import { findRegistryTrouble } from './registry-trouble.js';

export interface BuildJob extends Omit<ProgramOverRelease, 'folder'> {
  /** A copy of the program's sources, which the tool may change. */
  readonly folder: string;
  readonly onStep?: BuildStepListener;
}

/** A language's build tool. */
export interface BuildTool {
  readonly command: string;
  readonly manifest: string;
  readonly howToInstall: string;
  /** The folder beside a manifest in which a build by hand leaves its results. */
  readonly outputFolder?: string;
  /** The names of the environment variables that may change what it builds. */
  readonly variables: RegExp;
  /** The further variables that a source file reads during the build. */
  variablesNamedIn?(file: string): string[];
  /** The files and folders that a build needs because of this file, as absolute paths or from the file's folder. */
  pathsNamedIn(file: string): string[];
  /** What the user's own files of settings say that may change what it builds. */
  readSettings(): string[];
  /** What its output looks like. */
  readonly says: {
    /** A line of progress. Its first group is shown. */
    readonly step: RegExp;
    readonly noSuchVersion: RegExp;
    readonly tooOld: RegExp;
  };
  /** Tells where to see a package's versions. */
  howToList(name: string): string;
  /** Throws if the tool cannot build for Linux on this machine. Here, `folder` has the original sources. */
  requirePlatform?(job: BuildJob): void;
  /** Returns the path of the built file or folder. */
  build(job: BuildJob): Promise<string>;
}

const LINES_SHOWN = 12;
const LOGIN_IN_URL = /(?<=:\/\/)[^\s/@]+@/g;

/**
 * Runs the tool in the job's folder, and reports its progress.
 *
 * @returns its standard output
 * @throws AssayError `unsupported` if the tool is missing or fails
 */
export async function runTool(
  tool: BuildTool,
  job: BuildJob,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const said: string[] = [];
  function* watch(text: unknown): Generator<string> {
    const line = stripVTControlCharacters(String(text));
    const step = tool.says.step.exec(line)?.[1];
    if (step !== undefined) job.onStep?.(step);
    // Lines of JSON are for the caller.
    else if (/^\s*[^\s{]/.test(line)) said.push(line);
    yield line;
  }
  const settings = { cwd: job.folder, env, stdin: 'ignore', stdout: watch, stderr: watch, reject: false } as const;
  const { failed, code, signal, stdout } = await execa(tool.command, args, settings);
  if (!failed) return stdout;
  const what = `Assay cannot build its program over ${job.package} ${job.release}`;
  if (code === 'ENOENT')
    throw new AssayError('unsupported', `${what}, because there is no command \`${tool.command}\``, tool.howToInstall);
  if (signal) throw new AssayError('unsupported', `${what}, because ${signal} ended ${tool.command}`, 'Try again.');
  const trouble = findRegistryTrouble(tool.command, said);
  const [why, wayOut] = trouble ? [trouble.why, trouble.wayOut] : explain(tool, job, said.join('\n'));
  const firstError = Math.max(
    0,
    said.findIndex((line) => /^\[?error/i.test(line)),
  );
  const shown = said.slice(firstError, firstError + LINES_SHOWN);
  if (trouble && !shown.includes(trouble.line)) shown.push(trouble.line);
  const quoted = shown.map((line) => line.replace(LOGIN_IN_URL, ''));
  throw new AssayError('unsupported', [`${what}, because ${why}:`, ...quoted].join('\n'), wayOut);
}

/** The first group of each match in a file. */
export function namesIn(file: string, pattern: RegExp): string[] {
  return [...fileTextOrEmpty(file).matchAll(pattern)].map(([, name = '']) => name);
}

function explain(
  { command, says, howToList }: BuildTool,
  job: BuildJob,
  output: string,
): [why: string, wayOut: string] {
  if (says.tooOld.test(output))
    return ['your toolchain is too old for it', 'Update the toolchain, or choose an older --release.'];
  if (says.noSuchVersion.test(output)) {
    const why = 'the registry does not serve that version, or one of its dependencies';
    return [why, `Choose another --release. ${howToList(job.package)}`];
  }
  return [`${command} failed`, 'If the program does not compile with this release, choose another --release.'];
}
