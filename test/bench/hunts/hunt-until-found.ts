import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { execa } from 'execa';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { campaignIn } from '../../../src/results/store/open-campaign.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import { treeCpuSeconds } from '../cpu-seconds.js';
import { measureProgram, WORKING_TREE } from '../measure-program.js';

export interface LimitedHunt {
  readonly record: CampaignRecord;
  /** Whether the hunt told a violation within the limit, and then counted one. */
  readonly isFound: boolean;
  /** Processor time of the whole command, until it told the violation or was interrupted. */
  readonly processorS: number;
}

interface Place {
  readonly cwd: string;
  /** An empty folder. */
  readonly results: string;
  readonly limitS: number;
}

const POLL_MS = 200;

/**
 * The hunt's `--budget`, as a multiple of its limit of CPU time. A budget counts real time, and must not run out first on a
 * busy machine.
 */
const SLACK = 20;

/**
 * Runs `assay hunt` with one job, and interrupts it once it tells a violation or has used the processor time.
 *
 * @param isWanted whether a violation of this rule is a find. The hunt goes on after the others.
 * @throws Error if the hunt left no record, or ended by itself
 */
export async function huntUntilFound(
  args: readonly string[],
  { cwd, results, limitS }: Place,
  isWanted: (rule: string) => boolean = () => true,
): Promise<LimitedHunt> {
  const flags = ['--jobs', '1', '--budget', `${SLACK * limitS}s`, '--results', results];
  const command = [join(WORKING_TREE, 'dist/src/cli/main.js'), 'hunt', ...args, ...flags];
  const hunt = execa(process.execPath, command, { cwd, reject: false, all: true, env: { NO_COLOR: '1' } });
  const { pid = 0 } = hunt;
  let [printed, usedS] = ['', 0];
  let toldS: number | undefined;
  // A child that has ended counts only once its parent has waited for it.
  const measure = () => Math.max(usedS, treeCpuSeconds(pid));
  hunt.stderr.on('data', (chunk: Buffer) => {
    printed += chunk;
    if (printed.match(/(?<=^invalid: )\S+(?= )/gim)?.some(isWanted)) toldS ??= measure();
  });

  const isRunning = () => hunt.exitCode === null && hunt.signalCode === null;
  while (isRunning() && toldS === undefined && usedS < limitS) {
    await delay(POLL_MS);
    usedS = measure();
  }
  const isInterrupted = isRunning() && process.kill(pid, 'SIGINT');
  const toldInTimeS = toldS;
  const { all } = await hunt;
  const record = recordIn(results);
  if (!record || !isInterrupted) throw new Error(`assay hunt ${args.join(' ')} has ended:\n${all}`);
  const [{ failures = [] }, processorS] = [record, toldInTimeS ?? usedS];
  return { record, processorS, isFound: failures.length > 0 && toldInTimeS !== undefined && processorS <= limitS };
}

/** An interrupted hunt is never valid. This resumes it for one more run, after which it ends by itself. */
export async function withVerdict(hunt: LimitedHunt, { cwd, results }: Place): Promise<LimitedHunt> {
  const flags = ['--resume', join(results, hunt.record.id), '--runs', '1', '--jobs', '1', '--results', results];
  const { output } = await measureProgram(['hunt', hunt.record.system, ...flags], cwd);
  const record = recordIn(results, hunt.record.id);
  if (!record) throw new Error(`${hunt.record.id} was not resumed:\n${output}`);
  return { ...hunt, record };
}

function recordIn(results: string, except?: string): CampaignRecord | undefined {
  const names = existsSync(results) ? readdirSync(results) : [];
  const id = names.find((name) => name.includes('-hunt-') && name !== except);
  return id === undefined ? undefined : campaignIn(new ResultsStore(results), id);
}
