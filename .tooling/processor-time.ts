import { readFileSync } from 'node:fs';

/** Processor time that a process has used, in milliseconds; `undefined` if the system does not report it. */
export function processorTime(pid: number | undefined): number | undefined {
  try {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /, '')
      .split(' ')
      .slice(11);
    return 10 * (Number(user) + Number(system));
  } catch {
    return undefined;
  }
}
