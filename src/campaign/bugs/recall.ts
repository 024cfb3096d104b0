import { join } from 'node:path';
import { comparePrograms } from '../../core/kernel/program-hash.js';
import type { BugFolder } from '../../results/store/bug-folder.js';
import { type HuntMemory, MEMORY_FILE, readMemory } from '../../results/store/hunt-memory.js';
import { emptyNightLog, type NightLog } from '../../results/store/night-log.js';

/** What tells one build of the program from another. The commit counts only where Assay has no hash of the program. */
export type Build = Pick<HuntMemory, 'programHash' | 'commit'>;

/** The log with which a night begins: it has the folder's memory, or a warning. */
export function recall({ path, history }: BugFolder, build: Build): NightLog {
  const { memory, damage } = readMemory(path);
  if (memory) return { ...emptyNightLog(), memory: forBuild(memory, build) };
  const isLost = history?.nights.some(({ progress }) => progress);
  const cause = damage?.replace(/\.?$/, '.') ?? (isLost ? `${join(path, MEMORY_FILE)} is missing.` : undefined);
  const warning =
    cause && `${cause} The hunt has forgotten what earlier nights tried, and starts afresh. No bug is lost.`;
  return { ...emptyNightLog(), ...(warning && { warning }) };
}

/** The memory as it counts for this build. */
export function forBuild(memory: HuntMemory, { programHash, commit }: Build): HuntMemory {
  const program = comparePrograms(memory.programHash, programHash);
  const hasChanged = program === 'unknown' ? memory.commit !== commit : program === 'changed';
  return { ...memory, build: memory.build + Number(hasChanged), programHash, commit };
}
