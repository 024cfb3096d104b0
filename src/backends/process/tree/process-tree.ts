import { setTimeout as wait } from 'node:timers/promises';
import { type ProcessEntry, processTable, procLink, procText } from './process-table.js';

/** The variable that names a node's folder. All its descendants inherit it. */
export const DATA_DIR_VARIABLE = 'ASSAY_DATA_DIR';

/** How long a signal may take. A process that waits for the disk gets it late. */
const SIGNAL_MS = 10_000;

/** How the processes of a node, or of all nodes, can be told from others. */
export interface TreeMarks {
  /** The process groups that the harness started. */
  readonly groups: readonly number[];
  /** A folder that holds their data folders and the pipes of their logs. */
  readonly folder: string;
  /** No process that began earlier is one of them. */
  readonly sinceTicks?: number | undefined;
}

/**
 * The members of the groups and all their descendants. On Linux also those that have left both their group and their parent:
 * they still have the node's environment or its stderr.
 */
export function processesOf({ groups, folder, sinceTicks = 0 }: TreeMarks): ProcessEntry[] {
  const table = processTable().filter(({ startTicks = sinceTicks }) => startTicks >= sinceTicks);
  const isMarked = ({ pid, group }: ProcessEntry) =>
    groups.includes(group) ||
    procLink(pid, 'fd/2').startsWith(`${folder}/`) ||
    procText(pid, 'environ').includes(`${DATA_DIR_VARIABLE}=${folder}/`);
  const found = new Set(table.filter(isMarked));
  for (const { pid } of found) for (const entry of table) if (entry.parent === pid) found.add(entry);
  return [...found];
}

/** How many processes a tree has, and the ids of those on which a signal has not had its effect. */
export interface Signalled {
  readonly total: number;
  readonly left: readonly number[];
}

export function stopTree(marks: TreeMarks): Promise<Signalled> {
  for (const group of marks.groups) send(-group, 'SIGSTOP');
  // A blocked process stops before it runs again. It may be waiting for a child that has stopped.
  return signalUntil(marks, 'SIGSTOP', ({ state }, wasSent) => state === 'stopped' || (state === 'blocked' && wasSent));
}

export function continueTree(marks: TreeMarks): Promise<Signalled> {
  for (const group of marks.groups) send(-group, 'SIGCONT');
  return signalUntil(marks, 'SIGCONT', ({ state }, wasSent) => state === 'running' || (state === 'blocked' && wasSent));
}

export function killTree(marks: TreeMarks): Promise<Signalled> {
  // A child may be known only by its parent, so nothing dies before all are found. Stopped, none reacts to another's death.
  for (const group of marks.groups) send(-group, 'SIGSTOP');
  return signalUntil(marks, 'SIGKILL', () => false);
}

async function signalUntil(
  marks: TreeMarks,
  signal: NodeJS.Signals,
  isDone: (entry: ProcessEntry, wasSent: boolean) => boolean,
): Promise<Signalled> {
  const untilMs = performance.now() + SIGNAL_MS;
  const sent = new Set<number>();
  for (let waitMs = 2; ; waitMs = Math.min(100, 2 * waitMs)) {
    const entries = processesOf(marks);
    const left = entries.filter((entry) => !isDone(entry, sent.has(entry.pid))).map(({ pid }) => pid);
    if (left.length === 0 || performance.now() > untilMs) return { total: entries.length, left };
    for (const pid of left) {
      send(pid, signal);
      sent.add(pid);
    }
    await wait(waitMs);
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has ended or is another user's. The next look at the table tells which.
  }
}
