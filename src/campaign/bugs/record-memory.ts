import { join } from 'node:path';
import { messageOf } from '../../core/kernel/errors.js';
import type { NightProgress } from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { MEMORY_FILE, readMemory, writeMemory } from '../../results/store/hunt-memory.js';
import { countRuns } from '../../results/verdict/tally.js';
import { progressOf } from './progress.js';
import { memoryAfter } from './remember-night.js';

export interface MemoryUpdate {
  readonly progress: NightProgress;
  write(): void;
}

/**
 * What a hunt makes of the memory in its folder of bugs. Undefined if it leaves the memory as it is. A failure is only a
 * warning in the hunt's record, because the memory must never cost a verdict or a bug.
 */
export function memoryUpdateOf(folder: string, record: CampaignRecord): MemoryUpdate | undefined {
  const log = record.hunt?.night;
  // A night without any verdict, as with a broken build, would make all that others have reached look lost.
  const judged = countRuns(record.tally, ({ verdict }) => verdict !== 'unknown');
  if (!log || log.isReadOnly || judged === 0) return undefined;
  const guarded = <Result>(act: () => Result): Result | undefined => {
    try {
      return act();
    } catch (error) {
      log.unwritten = `${join(folder, MEMORY_FILE)} was not updated, so the next night may repeat this one: ${messageOf(error)}`;
      return undefined;
    }
  };
  delete log.unwritten;
  return guarded(() => {
    const memory = memoryAfter(readMemory(folder).memory, record, log);
    return { progress: progressOf(memory, record, log), write: () => guarded(() => writeMemory(folder, memory)) };
  });
}
