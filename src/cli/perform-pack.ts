import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { count } from '../core/kernel/count.js';
import { getOrAdd } from '../core/kernel/maps.js';
import { shellQuote } from '../core/kernel/quote.js';
import { INSTALLED } from '../core/secrets/secret-files.js';
import { ARCHIVE_PARTS } from '../guests/archive/host.js';
import { checkoutAround, folderContains } from '../guests/linux/project.js';
import { colours } from '../results/report/terminal-colours.js';
import type { RunRecord } from '../results/store/run-record.js';
import type { Catalogue } from '../run/catalogue/catalogue.js';
import { shownFile } from '../run/diagnosis/archive/left-out.js';
import { type LeftOut, showSize, UNTRACKED } from '../run/diagnosis/archive/manifest.js';
import { packRun } from '../run/diagnosis/archive/pack.js';
import type { PackedFile } from '../run/diagnosis/archive/write-archive.js';
import type { PackFlags } from './flags/secrets-flags.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

/** Packs a run that was just played, and lists what went in and what was left out. */
export async function performPack(
  played: RunRecord,
  { file, packFile = [], packSecret = [] }: PackFlags & { readonly file: string },
  catalogue: Catalogue,
  session: Session,
): Promise<void> {
  const named = { files: packFile, secrets: packSecret };
  const { record, project, files, variables, leftOut, unmatched, gitErrors } = await withProgress(
    session,
    (signal, view) => {
      view.show(`packing ${file}`);
      return packRun(played.options, file, { catalogue, signal, repeats: played.cutOff, named });
    },
  );
  const groups = new Map<string, PackedFile[]>();
  for (const each of files) getOrAdd(groups, groupOf(each, project), () => []).push(each);
  session.print(`\nPacked ${count(files.length, 'file')} into ${file} (${showSize(statSync(file).size)}):`);
  for (const [name, group] of [...groups].sort(([one], [other]) => (one < other ? -1 : 1))) {
    const size = showSize(group.reduce((sum, { bytes }) => sum + bytes, 0));
    session.print(`${size.padStart(11)}  ${name}${group.length > 1 ? ` (${count(group.length, 'file')})` : ''}`);
  }
  if (variables.length > 0)
    session.print(`The archive contains the values of the images' environment variables: ${variables.join(', ')}`);
  for (const line of describeLeftOut(leftOut, project)) session.print(line);
  for (const text of gitErrors) session.note(text);
  for (const name of unmatched.files) session.noteUnused(`--pack-file ${name}`, 'the run reads no file there');
  for (const name of unmatched.secrets)
    session.noteUnused(`--pack-secret ${name}`, 'the run uses no secret of that name');
  if (record.facts.program?.includes('in lock-step'))
    session.print(
      colours.yellow(
        'The archive may be incomplete, because Assay does not see which files a node in lock-step opens. If the node needs files that are not listed here, copy them to the other machine.',
      ),
    );
  if (record.streamHash !== played.streamHash)
    session.print(
      colours.yellow(`The run in the archive had different events from this replay. Its verdict is ${record.verdict}.`),
    );
  const variablesToSet = leftOut.variables.map((name) => `${name}=… `).join('');
  const folder = leftOut.files.some(({ isNeeded }) => isNeeded) ? ' --secrets FOLDER' : '';
  session.print(
    `On another machine: ${variablesToSet}npx --no assay replay ${shellQuote(posix.basename(file))} --trust${folder}`,
  );
}

/** Installed software is counted by package. Any other file is named. */
function groupOf({ part, path }: PackedFile, project: string): string {
  if (part === ARCHIVE_PARTS.run) return "the run's options and history";
  return shownFile(part, INSTALLED.exec(path)?.[0] ?? path, project);
}

function describeLeftOut({ files, variables }: LeftOut, project: string): string[] {
  const lineOf = ({ part, path, kind, isNeeded }: LeftOut['files'][number]): string => {
    const remarks = [...(kind === UNTRACKED ? [] : [kind]), ...(isNeeded ? [] : ['the replay does not need it'])];
    return `${shownFile(part, path, project)}${remarks.length > 0 ? ` (${remarks.join('; ')})` : ''}`;
  };
  const section = (title: string, lines: readonly string[], wayOut: string): string[] =>
    lines.length === 0 ? [] : [title, ...lines.toSorted().map((line) => `  ${line}`), wayOut];
  const untracked = files.filter(({ kind }) => kind === UNTRACKED);
  const { part, path = '' } = untracked.find(({ isNeeded }) => isNeeded) ?? untracked[0] ?? {};
  const isNearby = part === ARCHIVE_PARTS.machine && folderContains(project, path);
  const example = `--pack-file ${shellQuote(isNearby ? posix.relative(process.cwd(), path) : path)}`;
  const hasGit = checkoutAround(project) !== undefined;
  return [
    ...section(
      `Left out, because they are not code, and ${hasGit ? 'git does not track them' : 'the project is not in git'}:`,
      untracked.map(lineOf),
      `To pack a file that has no secret, ${hasGit ? 'add it to git, or ' : ''}name it or its folder: ${example}`,
    ),
    ...section(
      'Left out, because they look like secrets:',
      [
        ...files.filter(({ kind }) => kind !== UNTRACKED).map(lineOf),
        ...variables.map((name) => `the variable ${name}`),
      ],
      'To pack a file or a variable of an image anyway, name it with --pack-secret.',
    ),
  ];
}
