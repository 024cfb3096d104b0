import { join } from 'node:path';
import { comparePrograms } from '../../core/kernel/program-hash.js';
import type { BugFolder } from '../../results/store/bug-folder.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { type HuntMemory, MEMORY_FILE, readMemory } from '../../results/store/hunt-memory.js';
import { emptyNightLog, type NightLog } from '../../results/store/night-log.js';
import { currentCommit } from './git.js';

/** What a night hunts. The commit counts only where Assay has no hash of the program. */
export type Hunted = Pick<HuntMemory, 'programHash' | 'harnessHash' | 'commit' | 'flags'>;

export function huntedBy(
  { hunt, search, backends }: Pick<CampaignRecord, 'hunt' | 'search' | 'backends'>,
  commit: string | undefined,
): Hunted {
  const { workload, nodes, nemeses, without, withTraitors, posixDisk } = search ?? {};
  const flags = JSON.stringify({ backend: backends[0], workload, nodes, nemeses, without, withTraitors, posixDisk });
  return { programHash: hunt?.programHash, harnessHash: hunt?.harnessHash, commit, flags };
}

/** The log with which a hunt begins. Undefined for one without a memory. */
export function beginNight(
  frame: Parameters<typeof huntedBy>[0],
  { bugs, repeated }: { readonly bugs?: BugFolder | undefined; readonly repeated?: NightLog | undefined },
): NightLog | undefined {
  const log = repeated ?? (bugs && recall(bugs));
  if (!log?.memory) return log;
  // A night may be repeated outside its checkout.
  return { ...log, memory: memoryFor(log.memory, huntedBy(frame, repeated ? log.memory.commit : currentCommit())) };
}

/** A log with the folder's memory, or with a warning. */
function recall({ path, history }: BugFolder): NightLog {
  const { memory, damage } = readMemory(path);
  if (memory) return { ...emptyNightLog(), memory };
  const isLost = history?.nights.some(({ progress }) => progress);
  const cause = damage?.replace(/\.?$/, '.') ?? (isLost ? `${join(path, MEMORY_FILE)} is missing.` : undefined);
  const warning =
    cause && `${cause} The hunt has forgotten what earlier nights tried, and starts afresh. No bug is lost.`;
  return { ...emptyNightLog(), ...(warning && { warning }) };
}

/**
 * The memory as it counts for this night. After a change of the flags, no scenario counts as played. The episodes are dropped
 * too, because one may have a fault that only `--posix-disk` allows, and that a correct system need not survive without it.
 */
export function memoryFor(memory: HuntMemory, hunted: Hunted): HuntMemory {
  if (memory.flags !== hunted.flags)
    return { ...memory, ...hunted, build: memory.build + 1, played: {}, sources: {}, episodes: [] };
  const program = comparePrograms(memory.programHash, hunted.programHash);
  const hasChanged = program === 'unknown' ? memory.commit !== hunted.commit : program === 'changed';
  return {
    ...memory,
    ...hunted,
    build: memory.build + Number(hasChanged || memory.harnessHash !== hunted.harnessHash),
  };
}
