import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { procText } from '../../../src/backends/process/tree/process-table.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { descendantsOf } from '../cpu-seconds.js';
import { type Consumer, PERF_SCRIPT, secondsByConsumer } from './shares.js';

export interface Command {
  /** A built checkout. */
  readonly root: string;
  readonly args: readonly string[];
  readonly cwd: string;
}

export interface Measured {
  readonly verdict: string;
  readonly processorS: number;
  readonly realS: number;
  /** Only if the command was sampled. */
  readonly seconds: ReadonlyMap<Consumer, number> | undefined;
  /** The resident memory of all its processes, twice a second. */
  readonly megabytes: readonly number[];
  readonly run: RunRecord | undefined;
  readonly search: CampaignRecord['search'];
}

const POLL_MS = 500;
const VERDICTS = ['valid', 'invalid', 'unknown'];
const STORING = ['run', 'hunt', 'certify', 'explore', 'replay'];

/**
 * Runs the command under `perf`, which also counts processes that nobody waits for.
 *
 * @param folder an empty one, for the results
 * @param samples whether to find out who uses the time. That makes each context switch dearer.
 * @throws Error if the command gives no verdict
 */
export async function measureCommand(
  { root, args, cwd }: Command,
  folder: string,
  samples: boolean,
): Promise<Measured> {
  const [data, results] = [join(folder, 'perf'), join(folder, 'results')];
  const perf = samples ? 'record -q -N -B -e cpu-clock -F 250' : 'stat -x ; -e task-clock';
  const stores = STORING.includes(args[0] ?? '') && !args.includes('--results');
  const assay = [join(root, 'dist/src/cli/main.js'), ...args, ...(stores ? ['--results', results] : [])];
  const running = execa('perf', [...perf.split(' '), '-o', data, process.execPath, ...assay], {
    cwd,
    reject: false,
    all: true,
    env: { LC_NUMERIC: 'C' },
  });
  const clients = new Set<number>();
  const megabytes: number[] = [];
  const poll = setInterval(() => {
    const pids = descendantsOf(running.pid ?? -1);
    for (const pid of pids) if (procText(pid, 'cmdline').includes('guests/clients/')) clients.add(pid);
    megabytes.push(pids.reduce((sum, pid) => sum + residentMegabytes(pid), 0));
  }, POLL_MS);
  const { exitCode = -1, all, durationMs } = await running.finally(() => clearInterval(poll));
  const verdict = VERDICTS[exitCode];
  if (!verdict) throw new Error(`assay ${args.join(' ')} exits with ${exitCode} in ${root}:\n${all}`);
  const seconds = samples
    ? secondsByConsumer((await execa('perf', [...PERF_SCRIPT, '-i', data])).stdout, clients)
    : undefined;
  const processorS = seconds
    ? [...seconds.values()].reduce((sum, each) => sum + each, 0)
    : Number(/^([\d.]+);msec/m.exec(readFileSync(data, 'utf8'))?.[1]) / 1000;
  const campaign = recordIn<CampaignRecord>(results, 'campaign.json');
  const run = campaign ? undefined : recordIn<RunRecord>(results, 'run.json');
  return { verdict, processorS, realS: durationMs / 1000, seconds, megabytes, run, search: campaign?.search };
}

function residentMegabytes(pid: number): number {
  return Number(/^VmRSS:\s*(\d+)/m.exec(procText(pid, 'status'))?.[1] ?? 0) / 1024;
}

function recordIn<Stored>(results: string, name: string): Stored | undefined {
  const files = (existsSync(results) ? readdirSync(results) : []).map((id) => join(results, id, name));
  const file = files.find((each) => existsSync(each));
  return file && JSON.parse(readFileSync(file, 'utf8'));
}
