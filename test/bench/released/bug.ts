import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Violation } from './violations.js';

/** The default export of a file in `bugs/`. */
export interface BugDescription {
  /** A built-in system that takes `--release`. */
  readonly system: string;
  readonly bad: string;
  /** The release on which the aimed run passes. */
  readonly fixed: string;
  /** The first release with the fix, if that is not `fixed`. */
  readonly firstFixed?: string;
  /** The changelog entry, pull request or commit. */
  readonly source: string;
  /** Whether the search's authors knew the bug before the lot, so that it cannot be set aside. */
  readonly wasKnown?: boolean;
  /**
   * The flags of an `assay run` that shows the bug, without `--release` and `--backend`. No value has a space. A bug with
   * a schedule needs none.
   */
  readonly aimed?: string;
  /**
   * What shows that the bug's condition held, even if no harm followed. `line` is matched against a log line's words, as
   * `signOfLine` gives them. `function` is matched against the names in the coverage.
   */
  readonly trigger?: { readonly line: RegExp } | { readonly function: RegExp };
  /** Whether a violation has this bug's own evidence. Breaking the same rule is not enough. */
  isShownBy(violation: Violation): boolean;
}

export interface Bug extends BugDescription {
  readonly name: string;
  /** The file with a schedule that shows the bug. */
  readonly schedule?: string;
}

const FOLDER = fileURLToPath(new URL('bugs', import.meta.url));

export function loadBugs(): Promise<Bug[]> {
  const names = readdirSync(FOLDER).flatMap((file) => /^(.+-\d+)\.ts$/.exec(file)?.[1] ?? []);
  return Promise.all(names.sort(new Intl.Collator('en', { numeric: true }).compare).map(loadBug));
}

async function loadBug(name: string): Promise<Bug> {
  const file: { default: BugDescription } = await import(pathToFileURL(join(FOLDER, `${name}.ts`)).href);
  const schedule = join(FOLDER, `${name}.json`);
  return { ...file.default, name, ...(existsSync(schedule) && { schedule }) };
}
