import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { count } from '../core/kernel/count.js';
import { getOrAdd } from '../core/kernel/maps.js';
import { shellQuote } from '../core/kernel/quote.js';
import { ARCHIVE_PARTS } from '../guests/archive/host.js';
import { folderContains } from '../guests/linux/project.js';
import { colours } from '../results/report/terminal-colours.js';
import type { RunRecord } from '../results/store/run-record.js';
import { showSize } from '../run/archive/manifest.js';
import { packRun } from '../run/archive/pack.js';
import type { PackedFile } from '../run/archive/write-archive.js';
import type { Catalogue } from '../run/catalogue/catalogue.js';
import { optionsToRepeat } from '../run/record/relocated.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

/** Folders of installed software, whose files are counted. Any other file might be private, and is named. */
const INSTALLED =
  /^(.*\/(node_modules\/(@[^/]+\/)?[^/]+|lib\/python[\d.]+)|\/usr\/(lib\w*|share)\/[^/]+|\/usr\/s?bin|\/lib\w*)\//;

/** Packs a run that was just played, and lists what went in. */
export async function performPack(
  played: RunRecord,
  file: string,
  catalogue: Catalogue,
  session: Session,
): Promise<void> {
  const { record, project, files, variables } = await withProgress(session, (signal, view) => {
    view.show(`packing ${file}`);
    return packRun(optionsToRepeat(played), file, { catalogue, signal, repeats: played.cutOff });
  });
  const groups = new Map<string, PackedFile[]>();
  for (const each of files) getOrAdd(groups, groupOf(each, project), () => []).push(each);
  session.print(`\nPacked ${count(files.length, 'file')} into ${file} (${showSize(statSync(file).size)}):`);
  for (const [name, group] of [...groups].sort(([one], [other]) => (one < other ? -1 : 1))) {
    const size = showSize(group.reduce((sum, { bytes }) => sum + bytes, 0));
    session.print(`${size.padStart(11)}  ${name}${group.length > 1 ? ` (${count(group.length, 'file')})` : ''}`);
  }
  if (variables.length > 0)
    session.print(`The archive contains the values of the images' environment variables: ${variables.join(', ')}`);
  if (record.facts.program?.includes('in lock-step'))
    session.print(
      colours.yellow(
        'The archive may be incomplete, because Assay does not see which files a node in lock-step opens. If the node needs files that are not listed here, copy them to the other machine.',
      ),
    );
  if (record.streamHash !== (played.fieldsHash ?? played.streamHash))
    session.print(
      colours.yellow(`The run in the archive had different events from this replay. Its verdict is ${record.verdict}.`),
    );
  session.print(`On another machine: npx --no assay replay ${shellQuote(posix.basename(file))} --trust`);
}

function groupOf({ part, path }: PackedFile, project: string): string {
  if (part === ARCHIVE_PARTS.run) return "the run's options and history";
  const shown = INSTALLED.exec(path)?.[0] ?? path;
  if (part !== ARCHIVE_PARTS.machine) return `image ${posix.basename(part).slice(0, 12)}: ${shown}`;
  return folderContains(project, shown) ? `./${posix.relative(project, shown)}` : shown;
}
