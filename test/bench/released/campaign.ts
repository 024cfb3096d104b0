import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { execa } from 'execa';
import { tryOrUndefined } from '../../../src/core/kernel/thrown.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { openCampaign } from '../../../src/results/store/open-campaign.js';
import {
  REPORT_FILE,
  ResultsStore,
  RUN_RECORD_FILE,
  RunFolder,
  writeFileAtomically,
} from '../../../src/results/store/results.js';
import { treeCpuSeconds } from '../cpu-seconds.js';
import { measureProgram } from '../measure-program.js';
import { allShown } from './all-shown.js';
import type { Bug } from './bug.js';

export interface CampaignRequest {
  readonly mode: 'hunt' | 'certify';
  readonly system: string;
  readonly release: string;
  readonly seed: number;
  readonly limitS: number;
  readonly without?: string | undefined;
  readonly checkout: string;
  /** The campaign is interrupted once it has reported all these bugs. Default: only the limit ends it. */
  readonly until?: readonly Bug[] | undefined;
  /** For a hunt that ends by its own `--budget`, as a night does. It needs a core for itself. */
  readonly night?: { readonly name: string; readonly flags: readonly string[] };
}

export interface MeasuredCampaign {
  /** Its results are in the subfolder `results`. */
  readonly folder: string;
  readonly record: CampaignRecord;
  readonly cpuS: number;
  /** The invalid runs that it stored within its limit, the earliest first. */
  readonly reports: readonly { readonly run: RunFolder; readonly cpuS: number }[];
}

interface Times {
  cpuS: number;
  /** By the id of the run. */
  readonly reportedS: Record<string, number>;
}

/** Written last, so it also marks a campaign as complete. */
const TIMES_FILE = 'times.json';
const POLL_MS = 500;
/**
 * The hunt's `--budget`, as a multiple of its limit of CPU time. A budget counts real time, and must not run out first on a
 * busy machine. But a hunt of a library fits its runs to the budget, so a larger multiple would change what is measured.
 */
const SLACK = 4;

/**
 * Performs a campaign in a folder of its own under `results`, unless that folder has it already.
 *
 * @throws Error if the release cannot be built, or Assay fails
 */
export async function measureCampaign(request: CampaignRequest, results: string): Promise<MeasuredCampaign> {
  const { mode, system, release, seed, limitS, without, night, until } = request;
  const limit = Number.isFinite(limitS) ? `-${limitS}s` : '';
  // A campaign that ended early says nothing about other bugs.
  const end = until ? `-until-${until.map(({ name }) => name.slice(system.length + 1)).join('-')}` : '';
  const folder = join(
    results,
    `${mode}-${system}-${release}-seed-${seed}${limit}${end}${without ? `-without-${without}` : ''}${night ? `-${night.name}` : ''}`,
  );
  const file = join(folder, TIMES_FILE);
  if (!existsSync(file)) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    await build(request, folder);
    writeFileAtomically(file, JSON.stringify(await perform(request, folder)));
  }
  const { cpuS, reportedS }: Times = JSON.parse(readFileSync(file, 'utf8'));
  const { record } = await openCampaign(new ResultsStore(join(folder, 'results')), 'latest');
  const reports = Object.entries(reportedS).map(([id, atS]) => ({
    run: new RunFolder(join(folder, 'reports', id)),
    cpuS: atS,
  }));
  return { folder, record, cpuS, reports };
}

/** A short run fills the caches, so that no campaign pays for a build. */
async function build({ system, release, checkout }: CampaignRequest, folder: string): Promise<void> {
  const flags = ['--backend', 'sim', '--nemesis', 'none', '--time-limit', '5s', '--rate', '2', '--results', 'build'];
  const { exitCode = 255, output } = await measureProgram(
    ['run', system, '--release', release, ...flags],
    folder,
    checkout,
  );
  if (exitCode > 2) throw new Error(`${system} ${release} does not run:\n${output}`);
  rmSync(join(folder, 'build'), { recursive: true, force: true });
}

async function perform(
  { mode, system, release, seed, limitS, without, checkout, night, until }: CampaignRequest,
  folder: string,
): Promise<Times> {
  const own =
    mode === 'hunt'
      ? ['--budget', `${night ? limitS : SLACK * limitS}s`, ...(night?.flags ?? [])]
      : ['--profile', 'quick'];
  if (without) own.push('--without', without);
  const flags = ['--release', release, '--backend', 'sim', '--seed', `${seed}`, '--jobs', '1', '--results', 'results'];
  const command = [join(checkout, 'dist/src/cli/main.js'), mode, system, ...flags, ...own];
  const assay = execa(process.execPath, command, { cwd: folder, reject: false, all: true, env: { NO_COLOR: '1' } });
  const { pid } = assay;
  if (pid === undefined) throw new Error((await assay).message);
  const isRunning = (): boolean => assay.exitCode === null && assay.signalCode === null;
  const times: Times = { cpuS: 0, reportedS: {} };
  const seen = new Set<string>();
  const isEnough = until && allShown(until);
  let hasEnough = false;
  while (isRunning() && !hasEnough && (night || times.cpuS < limitS)) {
    await delay(POLL_MS);
    // A child that has ended counts only once its parent has waited for it.
    times.cpuS = Math.max(times.cpuS, treeCpuSeconds(pid));
    for (const id of copyNewReports(folder, seen)) {
      times.reportedS[id] = times.cpuS;
      if (await isEnough?.(new RunFolder(join(folder, 'reports', id)))) hasEnough = true;
    }
  }
  const isInterrupted = isRunning() && process.kill(pid, 'SIGINT');
  const { all, exitCode = 255 } = await assay;
  writeFileSync(join(folder, 'output.txt'), all);
  if (!isInterrupted && exitCode > 2) throw new Error(`Assay failed. See ${join(folder, 'output.txt')}`);
  if (!isInterrupted && mode === 'hunt' && !night)
    throw new Error(`The hunt ended after only ${times.cpuS.toFixed(0)} CPU s. Is the machine too busy? See ${folder}`);
  return times;
}

/** Copies the invalid runs that are not in `seen`, because a hunt deletes a run once it has a smaller one. */
function copyNewReports(folder: string, seen: Set<string>): string[] {
  const store = new ResultsStore(join(folder, 'results'));
  const copyIfInvalid = (id: string): boolean => {
    // A run gets its report after its verdict and its logs.
    if (!existsSync(join(store.path, id, REPORT_FILE))) return false;
    const isInvalid = JSON.parse(readFileSync(join(store.path, id, RUN_RECORD_FILE), 'utf8')).verdict === 'invalid';
    const copy = join(folder, 'reports', id);
    rmSync(copy, { recursive: true, force: true });
    // The nodes' data can be large, and is no evidence.
    if (isInvalid)
      cpSync(join(store.path, id), copy, { recursive: true, filter: (path) => !/\/nodes\/\w+$/.test(path) });
    seen.add(id);
    return isInvalid;
  };
  // A run whose files change during the copy is tried again at the next poll.
  return store.names().filter((id) => !seen.has(id) && tryOrUndefined(() => copyIfInvalid(id)));
}
