// What users are shown: the documents that the package ships, the manual's examples, and the templates.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../support/program.js';

/** The texts of the files in these folders, by path. */
function textsIn(folders: readonly string[], pattern: RegExp): Map<string, string> {
  const paths = folders.flatMap((folder) =>
    readdirSync(join(PACKAGE_ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  );
  const chosen = paths.filter((path) => pattern.test(path) && !path.includes('node_modules'));
  return new Map(chosen.map((path) => [path, readFileSync(join(PACKAGE_ROOT, path), 'utf8')]));
}

function codeIn(markdown: string): string {
  return (markdown.match(/```.*?```|`[^`]+`|^ {4}[^\n]*/gms) ?? []).join('\n');
}

const documents = new Map([
  ['README.md', readFileSync(join(PACKAGE_ROOT, 'README.md'), 'utf8')],
  // The READMEs of the two checkers are the manuals of their modules.
  ...textsIn(['src/manual', 'src/checkers/linearizability-checker', 'src/checkers/parallel-checker'], /\.md$/),
]);

/** The code in each document, by its path. */
export const DOCUMENTED_CODE: ReadonlyMap<string, string> = new Map(
  [...documents].map(([path, text]) => [path, codeIn(text)]),
);

/** The same, with the examples and the templates. */
export const SHOWN_CODE: ReadonlyMap<string, string> = new Map([
  ...DOCUMENTED_CODE,
  ...textsIn(['src/manual/examples', 'src/cli/templates'], /\.m?[jt]s$/),
]);
