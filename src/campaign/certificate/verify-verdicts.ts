import { join } from 'node:path';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { HISTORY_FILE, RunFolder, TRACE_FILE } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { UsersPlugin } from '../../results/store/users-plugins.js';
import { type Catalogue, traitsOf } from '../../run/catalogue/catalogue.js';
import { catalogueForRun, storedOptions, usersPluginsOf } from '../../run/catalogue/overridden-plugins.js';
import { LONGER_CHECK } from '../../run/context/run-limiter.js';
import { executeRun } from '../../run/execution/execute-run.js';
import { REVISION } from '../../run/record/revision.js';
import { checkFile } from '../../run/recordings/check-history.js';
import type { VerificationFindings } from './findings.js';
import type { CertifiedRun } from './schema.js';

export interface JudgingOptions {
  /** The plugins that may run. A run that needs another one is not judged again. */
  readonly catalogue: Catalogue;
  readonly signal: AbortSignal;
  readonly budgetMs: number;
  readonly onProgress?: (text: string) => void;
}

/**
 * Judges the stored histories of these runs again, and with `repeats` also repeats the simulated ones.
 *
 * @returns the ids of the runs that were not judged again for lack of a plugin
 */
export async function checkVerdicts(
  runs: readonly CertifiedRun[],
  results: string,
  options: JudgingOptions & { readonly repeats: boolean },
  remarks: VerificationFindings,
): Promise<string[]> {
  const { catalogue, signal, onProgress, repeats } = options;
  const same = { judged: 0, repeated: 0 };
  let repeated = 0;
  const withoutPlugins: CertifiedRun[] = [];
  const lacking = new Set<string>();
  let withoutTrace = 0;
  let inconclusive = 0;
  for (const [index, run] of runs.entries()) {
    signal.throwIfAborted();
    onProgress?.(`checking ${index + 1} of ${runs.length}: ${rewordForUsers(run.title)}`);
    const folder = new RunFolder(join(results, run.id));
    try {
      const record = await folder.readRecord();
      if (record.verdict !== run.verdict) {
        remarks.changes.push(`${run.id} is ${record.verdict}, but the certificate has ${run.verdict}.`);
        continue;
      }
      // Replay only on a replayable backend, so that a record cannot make the verifier start containers.
      const isWished = repeats && traitsOf(record.options.backend, catalogue).replayable;
      const isRepeated = isWished && run.events !== undefined;
      if (isWished && !isRepeated) {
        remarks.leftOut.push(
          `${run.id} was not repeated: the certificate does not promise that its seed gives the same events.`,
        );
      }
      const absent = absentPlugins(record, catalogue, isRepeated);
      if (absent.length > 0) {
        withoutPlugins.push(run);
        for (const plugin of absent) lacking.add(plugin);
        continue;
      }
      if (lacksTrace(run, record) && !isRepeated) withoutTrace++;
      // Do not judge an unknown run again: the history may not show the reason, such as a failure of the harness.
      if (run.verdict === 'unknown') inconclusive++;
      else if (await hasSameVerdict(run, record, folder, options, remarks)) same.judged++;
      if (!isRepeated) continue;
      repeated++;
      if (await hasSameEvents(run, record, options, remarks)) same.repeated++;
    } catch (error) {
      if (!(error instanceof AssayError) || signal.aborted) throw error;
      remarks.unchecked.push(`${run.id} cannot be checked again: ${error.message}.`);
    }
  }

  if (same.judged > 0) {
    remarks.proved.push(`${count(same.judged, 'history', 'histories')} checked again, with the same verdicts.`);
  }
  if (same.repeated > 0) {
    remarks.proved.push(
      `${grouped(same.repeated)} of ${count(repeated, 'simulated run')} repeated, with the same events and verdicts.`,
    );
  }
  // If the user asked for a replay, a run that could not be replayed counts as unchecked, not as passed.
  if (lacking.size > 0) (repeats ? remarks.unchecked : remarks.leftOut).push(notJudged(withoutPlugins, [...lacking]));
  if (inconclusive > 0) {
    remarks.leftOut.push(
      `${count(inconclusive, 'history was', 'histories were')} not checked again, because the verdict was unknown.`,
    );
  }
  if (withoutTrace > 0) {
    remarks.leftOut.push(
      `The nodes' traces of ${count(withoutTrace, 'run')} were not stored, so the nodes' steps were not checked again. With --depth replay, Assay repeats these runs and compares all events.`,
    );
  }
  return withoutPlugins.map(({ id }) => id);
}

/** Names the user's plugins that a run needs and the catalogue lacks, such as "the system tiny-store". */
function absentPlugins(record: RunRecord, catalogue: Catalogue, isRepeated: boolean): string[] {
  const named = ({ kind, name }: UsersPlugin) => `the ${kind} ${name}`;
  const present = usersPluginsOf(catalogue).map(named);
  // Nemeses are needed only to replay the run, not to judge its history.
  const needed = (storedOptions(record).usersPlugins ?? []).filter(({ kind }) => isRepeated || kind !== 'nemesis');
  return needed.map(named).filter((plugin) => !present.includes(plugin));
}

/** How many runs a sentence names at most. */
const MAX_TITLES = 3;

function notJudged(runs: readonly CertifiedRun[], plugins: readonly string[]): string {
  const titles = runs.slice(0, MAX_TITLES).map(({ title }) => rewordForUsers(title));
  const more = runs.length > MAX_TITLES ? `; ${grouped(runs.length - MAX_TITLES)} more, which --json lists` : '';
  return (
    `${count(runs.length, 'history was', 'histories were')} not checked again (${titles.join('; ')}${more}). ` +
    `Checking requires the code of ${enumerated(plugins)}, and no plugin runs unless you name its file with --plugins.`
  );
}

function lacksTrace({ files }: CertifiedRun, { counts }: RunRecord): boolean {
  return counts.traceEvents > 0 && !Object.keys(files).some((name) => name.startsWith(TRACE_FILE));
}

async function hasSameVerdict(
  run: CertifiedRun,
  record: RunRecord,
  folder: RunFolder,
  { catalogue, budgetMs }: JudgingOptions,
  { changes, unchecked }: VerificationFindings,
): Promise<boolean> {
  const history = Object.keys(run.files).find((name) => name.startsWith(HISTORY_FILE)) ?? HISTORY_FILE;
  const { verdict } = await checkFile(folder.file(history), { catalogue, budgetMs: LONGER_CHECK * budgetMs });
  if (verdict === run.verdict) return true;
  if (verdict === 'unknown' || (lacksTrace(run, record) && verdict === 'valid')) {
    unchecked.push(`${run.id} was ${run.verdict}, but checking its history again gives no verdict.`);
  } else changes.push(`${run.id} was certified as ${run.verdict}, but its history is ${verdict}.`);
  return false;
}

/**
 * Replays a run and compares the hash of its events. With the same Assay and plugins every event is the same, so this
 * also verifies a deleted trace.
 */
async function hasSameEvents(
  { id, verdict, events }: CertifiedRun,
  record: RunRecord,
  { catalogue: all, signal }: JudgingOptions,
  { unchecked }: VerificationFindings,
): Promise<boolean> {
  const catalogue = await catalogueForRun(record, all);
  const limits = { repeats: record.cutOff, checkBudgetFactor: verdict === 'unknown' ? 1 : LONGER_CHECK };
  const { mustStrikeLeader = false } = record;
  const environment = { catalogue, signal, limits, mustStrikeLeader, hashed: true, onProgress: () => {} };
  const again = await executeRun(record.options, environment);
  if (again.streamHash === events && again.verdict === verdict) return true;
  const why =
    record.revision === REVISION
      ? 'The stored run may have been changed. The version of Assay, Node or a plugin may differ. Or a plugin may use real time or unseeded randomness.'
      : `The simulator has changed since then. To repeat the run, use the version of Assay that made it.`;
  unchecked.push(`${id} gave different events when it was repeated. ${why}`);
  return false;
}
