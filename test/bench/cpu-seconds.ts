import { processTable, procText } from '../../src/backends/process/tree/process-table.js';

/** Processor time that this process has used. Other programs on the machine hardly change it. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** CPU time of this process and of its children that have exited. */
export function allCpuSeconds(): number {
  return cpuSeconds() + secondsOf(process.pid).exitedChildren;
}

/** CPU time of a running process and of all its descendants, also those that have exited. Only on Linux. */
export function treeCpuSeconds(root: number, table = processTable()): number {
  const { own, exitedChildren } = secondsOf(root);
  const children = table.filter(({ parent }) => parent === root);
  return children.reduce((sum, { pid }) => sum + treeCpuSeconds(pid, table), own + exitedChildren);
}

export function descendantsOf(root: number, table = processTable()): number[] {
  return table.filter(({ parent }) => parent === root).flatMap(({ pid }) => [pid, ...descendantsOf(pid, table)]);
}

/** Reads proc_pid_stat(5). A process that is gone has used nothing. */
function secondsOf(pid: number): { own: number; exitedChildren: number } {
  const fields = procText(pid, 'stat')
    .replace(/^.*\) /s, '')
    .split(' ');
  const [user = 0, system = 0, childrenUser = 0, childrenSystem = 0] = fields.slice(11, 15).map(Number);
  return { own: (user + system) / 100, exitedChildren: (childrenUser + childrenSystem) / 100 };
}
