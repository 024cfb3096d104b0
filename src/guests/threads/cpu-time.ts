import { readFileSync, readlinkSync } from 'node:fs';
import { tryOrUndefined } from '../../core/kernel/thrown.js';

/** The unit of CPU time in /proc: a hundredth of a second. */
const TICK_MS = 10;

/** The Linux thread id of the calling thread. 0 on other systems. */
export function ownThreadId(): number {
  return tryOrUndefined(() => Number(readlinkSync('/proc/thread-self').split('/').at(-1))) ?? 0;
}

/**
 * The CPU time of one thread of this process. Falls back to the whole process's if the system does not report it per
 * thread.
 */
export function cpuMsOf(systemId: number): number {
  if (systemId === 0) {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  }
  try {
    const fields = readFileSync(`/proc/self/task/${systemId}/stat`, 'latin1')
      .replace(/^.*\) /s, '')
      .split(' ');
    return TICK_MS * (Number(fields[11]) + Number(fields[12]));
  } catch {
    // The thread has just ended.
    return 0;
  }
}
