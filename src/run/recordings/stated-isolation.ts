import type { IsolationLevel } from '../../core/contracts/isolation.js';
import type { Source } from '../../results/store/sources/source.js';
import { ISOLATION } from '../../systems/maelstrom/workloads/consistency-models.js';
import { readFileStart } from './beginning.js';

/** The level that a run of Maelstrom or Jepsen asked for with `--consistency-models`, if its log says so. */
export async function statedIsolation(log: Source | undefined, notes: string[]): Promise<IsolationLevel | undefined> {
  if (log === undefined) return undefined;
  const head = await readFileStart(log);
  const models = /^ :consistency-models\s+[([]([^)\]]+)/m.exec(head)?.[1]?.replaceAll(':', '').replace(/\s+/g, ' ');
  if (models === undefined) return undefined;
  const { data: level } = ISOLATION.safeParse(models);
  notes.push(
    level === undefined
      ? `${log.name} asks for ${models}, for which Assay has no check; name a level with --isolation`
      : `checked against ${level}, which ${log.name} asks for; --isolation sets another level`,
  );
  return level;
}
