import type { IsolationLevel } from '../../core/contracts/isolation.js';
import type { ByteSource } from '../../results/store/sources/source.js';
import { ISOLATION_OPTION } from '../../systems/maelstrom/workloads/consistency-models.js';
import { readFileStart } from './file-start.js';

/** The level that a run of Maelstrom or Jepsen asked for with `--consistency-models`, if its log says so. */
export async function statedIsolation(
  log: ByteSource | undefined,
  notes: string[],
): Promise<IsolationLevel | undefined> {
  if (log === undefined) return undefined;
  const head = await readFileStart(log);
  const models = /^ :consistency-models\s+[([]([^)\]]+)/m.exec(head)?.[1]?.replaceAll(':', '').replace(/\s+/g, ' ');
  if (models === undefined) return undefined;
  const { data: level } = ISOLATION_OPTION.safeParse(models);
  notes.push(
    level === undefined
      ? `${log.name} asks for ${models}, for which Assay has no check; name a level with --isolation`
      : `checked against ${level}, which ${log.name} asks for; --isolation sets another level`,
  );
  return level;
}
