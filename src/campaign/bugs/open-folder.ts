import type { System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type BugFolder, readBugFolder } from '../../results/store/bug-folder.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';

interface Names {
  readonly name: string;
  readonly formerNames?: System['formerNames'] | undefined;
}

/** @throws AssayError if the folder is damaged, or has the bugs of another system */
export async function openBugFolder(path: string, system: Names): Promise<BugFolder> {
  return withSystemRenamed(system, await readBugFolder(path));
}

/**
 * The folder with the system's present name in place of its former ones.
 *
 * @throws AssayError `bad-argument` if it has the bugs of another system
 */
export function withSystemRenamed<Folder extends BugFolder>({ name, formerNames = [] }: Names, folder: Folder): Folder {
  const { path, history, schedules } = folder;
  const others = [history, ...schedules.values()].flatMap((each) => (each && each.system !== name ? each.system : []));
  const foreign = others.find((each) => !formerNames.includes(each));
  if (foreign !== undefined)
    throw new AssayError(
      'bad-argument',
      `${path} has the bugs of ${foreign}, not of ${name}`,
      `Use a separate --bugs folder for each system. ${adviceOnRenaming(foreign)}`,
    );
  if (others.length === 0) return folder;
  const renamed = ({ usersPlugins = [], ...run }: ScheduledRun): ScheduledRun => ({
    ...run,
    system: name,
    usersPlugins: [{ kind: 'system', name }, ...usersPlugins.filter(({ kind }) => kind !== 'system')],
  });
  return {
    ...folder,
    isRenamed: true,
    history: history && { ...history, system: name },
    schedules: new Map([...schedules].map(([file, run]) => [file, renamed(run)])),
  };
}

export function adviceOnRenaming(formerName: string): string {
  return `If you have renamed the adapter, add \`formerNames: ['${formerName}']\` to it.`;
}
