import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';

/** A process of this machine that has not ended. */
export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** `blocked`: in an uninterruptible kernel wait that delays signals, as when `vfork` waits for the child. */
  readonly state: 'running' | 'blocked' | 'stopped';
  /** When it began, in ticks since the machine's start. Only on Linux. */
  readonly startTicks?: number;
}

export function processTable(): ProcessEntry[] {
  if (process.platform !== 'linux') return tableOfPs();
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (readProcessEntry(Number(name)) ?? []) : []));
}

/** Reads proc_pid_stat(5). Undefined if the process has ended, or this is not Linux. */
export function readProcessEntry(pid: number): ProcessEntry | undefined {
  const stat = procText(pid, 'stat');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state = '', parent, group] = fields;
  // A zombie counts as ended only if it has no other threads (`num_threads`). A process whose first thread has ended
  // looks like a zombie while its other threads still run.
  if (state === '' || ('ZX'.includes(state) && Number(fields[17]) <= 1)) return undefined;
  return { pid, parent: Number(parent), group: Number(group), state: stateOf(state), startTicks: Number(fields[19]) };
}

function stateOf(letter: string): ProcessEntry['state'] {
  if (/^[Tt]/.test(letter)) return 'stopped';
  // Treat a zombie as blocked: its state letter says nothing about its other threads.
  return /^[DUZ]/.test(letter) ? 'blocked' : 'running';
}

export function tableOfPs(): ProcessEntry[] {
  const rows = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,pgid=,stat='], { encoding: 'utf8' }).trim().split('\n');
  return rows.flatMap((row) => {
    const [pid, parent, group, state = 'Z'] = row.trim().split(/\s+/);
    if (state.startsWith('Z')) return [];
    return { pid: Number(pid), parent: Number(parent), group: Number(group), state: stateOf(state) };
  });
}

/** A file about a process. Empty if the process has ended or is another user's, or this is not Linux. */
export function procText(pid: number, file: string): string {
  return tryOrUndefined(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? '';
}

/** The target of a link in /proc/PID. Empty in the same cases as {@link procText}. */
export function procLink(pid: number, link: string): string {
  return tryOrUndefined(() => readlinkSync(`/proc/${pid}/${link}`)) ?? '';
}
