import { extname, relative, sep } from 'node:path';
import type { ProgramOverRelease } from '../../core/contracts/system.js';
import { localPath } from '../../core/reading/local-path.js';
import { fileTextOrEmpty, hashOfFiles, hashOfValue } from '../build/file-hashes.js';
import { type Sources, sourcesOf } from './sources.js';
import type { BuildTool } from './tool.js';
import { toolIn } from './tools.js';

/** Documentation, and the hidden folders of editors and other tools. */
const SELDOM_CODE = /\.md$|(^|[\\/])\.(?!\.|cargo[\\/]|mvn[\\/])[^\\/]+[\\/]/;

/** The directives of Go and Rust that put a file into a program. */
const EMBEDDING = /^\/\/go:embed .*|\binclude_\w+!\([^;]*?\)/gm;

/** Says whether two builds have the same code. It is the same on every machine, and results store it. */
export function hashOfRelease(program: ProgramOverRelease): string {
  const folder = localPath(program.folder);
  const tool = toolIn(folder);
  const files = tool ? sourcesOf(folder, tool).copied : [];
  const texts = files.filter((file) => /\.(go|rs)$/.test(file)).map(fileTextOrEmpty);
  const embedded = new Set(
    texts.flatMap((text) => text.match(EMBEDDING) ?? []).flatMap((line) => line.split(/[\s"/:]/)),
  );
  const isCode = (path: string): boolean =>
    !SELDOM_CODE.test(path) ||
    path.includes(`${sep}resources${sep}`) ||
    [...path.split(sep), `*${extname(path)}`].some((name) => name !== '..' && embedded.has(name));
  const code = files.filter((file) => isCode(relative(folder, file)));
  return hashOfValue([program.package, program.release, hashOfFiles(folder, code)]);
}

/** Covers all files that a build may read, and the variables and settings that may change its result. */
export function hashOfInputs(program: ProgramOverRelease, tool: BuildTool, { copied, inPlace }: Sources): string {
  const files = [...copied, ...inPlace];
  const named = new Set(files.flatMap((file) => tool.variablesNamedIn?.(file) ?? []));
  const variables = Object.keys(process.env)
    .filter((name) => tool.variables.test(name) || named.has(name))
    .sort()
    .map((name) => [name, process.env[name]]);
  const contents = hashOfFiles(localPath(program.folder), files);
  return hashOfValue([program.package, program.release, contents, variables, tool.readSettings()]);
}
