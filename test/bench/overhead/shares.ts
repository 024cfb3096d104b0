/** Who uses the processor during a command. */
export const CONSUMERS = {
  servers: "the servers' own code",
  kernel: 'the kernel, in the servers',
  supervisors: 'supervisors',
  workers: "Assay's worker threads",
  main: "Assay's main thread",
  helpers: "V8's helper threads",
  clients: 'the second Node, for a client with sockets',
  tools: 'compilers and other tools',
} as const;

export type Consumer = keyof typeof CONSUMERS;

/** The arguments of `perf` that print what {@link secondsByConsumer} reads. */
export const PERF_SCRIPT = ['script', '--show-task-events', '-F', 'pid,tid,period,ip,dso'];

/** The kernel keeps 15 characters of a name. */
const SUPERVISOR = 'assay-superviso';

/**
 * Adds up the samples of a command of Assay.
 *
 * @param clients the ids of the clients' processes. Their names do not tell them from servers in Node.
 */
export function secondsByConsumer(script: string, clients: ReadonlySet<number>): Map<Consumer, number> {
  const processes = new Map<string, Consumer>();
  const seconds = new Map<Consumer, number>();
  const add = (consumer: Consumer, more: number) => seconds.set(consumer, (seconds.get(consumer) ?? 0) + more);
  const threads = new Map<string, { seconds: number; runsJavaScript: boolean }>();
  for (const line of script.split('\n')) {
    const [, child, parent = ''] = /PERF_RECORD_FORK\((\d+):\1\):\((\d+):/.exec(line) ?? [];
    if (child) processes.set(child, processes.get(parent) ?? 'tools');
    const [, name, started] = /PERF_RECORD_COMM exec: (.*):(\d+)\/\d+$/.exec(line) ?? [];
    if (started) processes.set(started, afterExec(processes.get(started), name, clients.has(Number(started))));
    const [, pid = '', tid, periodNs, file = ''] = /^\s*(\d+)\/(\d+)\s+(\d+)\s+\w+ \((.*)\)$/.exec(line) ?? [];
    if (!tid) continue;
    const [consumer, sampleS] = [processes.get(pid) ?? 'tools', Number(periodNs) / 1e9];
    if (consumer === 'main' && tid !== pid) {
      const thread = threads.get(tid) ?? { seconds: 0, runsJavaScript: false };
      thread.seconds += sampleS;
      thread.runsJavaScript ||= /perf-\d+\.map$/.test(file);
      threads.set(tid, thread);
    } else add(consumer === 'servers' && file.startsWith('[kernel') ? 'kernel' : consumer, sampleS);
  }
  for (const thread of threads.values()) add(thread.runsJavaScript ? 'workers' : 'helpers', thread.seconds);
  return seconds;
}

function afterExec(before: Consumer | undefined, name: string | undefined, runsClients: boolean): Consumer {
  if (before === undefined) return 'main';
  if (name === SUPERVISOR) return 'supervisors';
  if (before === 'supervisors') return runsClients ? 'clients' : 'servers';
  return before === 'main' ? 'tools' : before;
}
