import { setTimeout as wait } from 'node:timers/promises';
import { type ProcessEntry, processTable, procLink, procText } from './process-table.js';

/** The variable that names a node's folder. All its descendants inherit it. */
export const DATA_DIR_VARIABLE = 'ASSAY_DATA_DIR';

/** How long a signal may need to take effect. A process that is waiting for the disk receives it late. */
const SIGNAL_MS = 10_000;

/** What identifies the processes of one node, or of all nodes. */
export interface TreeIdentity {
  /** The process groups that the harness started. */
  readonly groups: readonly number[];
  /** The folder that contains the nodes' data folders and their stderr pipes. */
  readonly folder: string;
  /** Processes that started before this time do not belong to the tree. */
  readonly sinceTicks?: number | undefined;
}

/**
 * The members of the process groups and all their descendants. On Linux this includes daemons that left both their
 * group and their parent, which are recognised by the node's environment or its stderr.
 */
export function processesOf({ groups, folder, sinceTicks = 0 }: TreeIdentity): ProcessEntry[] {
  const table = processTable().filter(({ startTicks = sinceTicks }) => startTicks >= sinceTicks);
  const isMarked = ({ pid, group }: ProcessEntry) =>
    groups.includes(group) ||
    procLink(pid, 'fd/2').startsWith(`${folder}/`) ||
    procText(pid, 'environ').includes(`${DATA_DIR_VARIABLE}=${folder}/`);
  const found = new Set(table.filter(isMarked));
  for (const { pid } of found) for (const entry of table) if (entry.parent === pid) found.add(entry);
  return [...found];
}

/** The number of processes in a tree, and the PIDs of those on which a signal has not taken effect. */
export interface SignalResult {
  readonly total: number;
  readonly left: readonly number[];
}

export function stopTree(marks: TreeIdentity): Promise<SignalResult> {
  for (const group of marks.groups) sendSignal(-group, 'SIGSTOP');
  // A blocked process counts as stopped once it has been signalled, since it will stop before it runs again. Waiting
  // longer could hang: it may be blocked on a stopped child.
  return signalUntil(marks, 'SIGSTOP', ({ state }, wasSent) => state === 'stopped' || (state === 'blocked' && wasSent));
}

export function continueTree(marks: TreeIdentity): Promise<SignalResult> {
  for (const group of marks.groups) sendSignal(-group, 'SIGCONT');
  return signalUntil(marks, 'SIGCONT', ({ state }, wasSent) => state === 'running' || (state === 'blocked' && wasSent));
}

export function killTree(marks: TreeIdentity): Promise<SignalResult> {
  // Stop first, then kill. A child may be findable only through its parent, so none may die before all are found.
  // Stopped processes also cannot react to each other's deaths.
  for (const group of marks.groups) sendSignal(-group, 'SIGSTOP');
  return signalUntil(marks, 'SIGKILL', () => false);
}

async function signalUntil(
  marks: TreeIdentity,
  signal: NodeJS.Signals,
  isDone: (entry: ProcessEntry, wasSent: boolean) => boolean,
): Promise<SignalResult> {
  const untilMs = performance.now() + SIGNAL_MS;
  const sent = new Set<number>();
  for (let waitMs = 2; ; waitMs = Math.min(100, 2 * waitMs)) {
    const entries = processesOf(marks);
    const left = entries.filter((entry) => !isDone(entry, sent.has(entry.pid))).map(({ pid }) => pid);
    if (left.length === 0 || performance.now() > untilMs) return { total: entries.length, left };
    for (const pid of left) {
      sendSignal(pid, signal);
      sent.add(pid);
    }
    await wait(waitMs);
  }
}

export function sendSignal(pid: number, signal: NodeJS.Signals | number): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has ended or belongs to another user. The next read of the process table shows which.
  }
}
