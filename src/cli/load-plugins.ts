import { relative } from 'node:path';
import { type Catalogue, findPlugin, loadCatalogue } from '../run/catalogue/catalogue.js';
import { usersPluginsOf } from '../run/catalogue/overridden-plugins.js';
import { fileOf } from '../run/catalogue/plugin-files.js';
import type { Session } from './session.js';

/**
 * The plugins of the working folder. Tells the user which files were skipped, and which plugins replace Assay's own.
 *
 * @param choose gives the catalogue to use, such as that of a stored run
 * @param joining if defined, the only workloads and nemeses of the folder that the command will use
 */
export async function loadPlugins(
  session: Session,
  choose?: (all: Catalogue) => Promise<Catalogue>,
  joining?: readonly string[],
): Promise<Catalogue> {
  const all = await loadCatalogue(session.folder);
  for (const { error } of all.broken ?? []) session.noteOnce(`Skipped a plugin: ${error.message}`);
  const chosen = (await choose?.(all)) ?? all;
  for (const { kind, name, replacesBuiltIn } of usersPluginsOf(all)) {
    if (!replacesBuiltIn || kind === 'scenario') continue;
    const of = ({ systems, workloads, nemeses }: Catalogue) =>
      findPlugin<object>(kind, name, { system: systems, workload: workloads, nemesis: nemeses }[kind]);
    const file = relative(session.folder, fileOf(of(all)) ?? '');
    const joins = kind === 'system' || (joining?.includes(name) ?? true);
    session.noteOnce(
      joins && of(chosen) === of(all)
        ? `Your ${kind} "${name}" (${file}) replaces the built-in one with the same name.`
        : `Your ${kind} "${name}" (${file}) is not used for this result.`,
    );
  }
  return chosen;
}
