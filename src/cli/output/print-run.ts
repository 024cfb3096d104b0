import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { traitsByName } from '../../core/contracts/traits.js';
import { MAX_OTHER_FINDINGS, renderVerdict } from '../../results/report/terminal.js';
import { renderUnusual } from '../../results/report/unusual-text.js';
import { REPORT_FILE, type RunFolder } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { readUnusual } from '../../results/store/unusual-file.js';
import { CLIENT_CHECK } from '../../results/verdict/client-failures.js';
import { failureIn, mainFindingOf, nameOf } from '../../results/verdict/failure.js';
import { worstFindingsFirst } from '../../results/verdict/findings.js';
import { NOT_READY_CODE } from '../../results/verdict/slow-service.js';
import { docsHintForChecks } from '../docs/hints.js';
import type { Session } from '../session.js';
import { shortPath } from './print-checks.js';
import { debugLine, pathArgument } from './run-commands.js';

/** Prints a run's verdict, the path of its report and the command that repeats it. */
export function printRun(record: RunRecord, folder: RunFolder | undefined, session: Session): void {
  session.print(
    renderVerdict(record, { columns: Math.min(100, process.stdout.columns ?? 100), verbose: session.verbose }),
  );
  const unusual = folder && readUnusual(folder);
  if (unusual) session.print(`\n${renderUnusual(unusual)}\n`);
  if (record.options.avoids && record.facts.notTested) session.print(`Not tested: ${record.facts.notTested}`);
  if (record.facts.notUsed !== undefined) session.print(`Not used: ${record.facts.notUsed}`);
  const refused = record.facts.refusedSinceServing;
  if (refused !== undefined && hasNeverServed(record)) session.print(`The simulator refused: ${refused}`);
  const pointer = docsHintForChecks(record.checks);
  if (pointer !== undefined) session.print(pointer);
  if (folder && existsSync(folder.file(REPORT_FILE))) session.print(`Report: ${shortPath(folder.file(REPORT_FILE))}`);
  const consent = record.archive ? ' --trust' : '';
  session.print(
    `Replay: ${record.archive && folder ? `npx --no assay replay ${pathArgument(folder.path)}` : record.replay}${consent}`,
  );
  if (folder && record.verdict === 'invalid' && traitsByName(record.options.backend).replayable)
    for (const line of debugLines(record, dirname(folder.path))) session.print(line + consent);
  if (record.facts.replayDoubt !== undefined) session.print(`A replay may differ: ${record.facts.replayDoubt}.`);
  if (record.error?.wayOut !== undefined) session.note(record.error.wayOut);
}

/** A line for each failure that the verdict tells, the one of its story first. */
function debugLines(record: RunRecord, results: string): string[] {
  const [main, findings] = [mainFindingOf(record), worstFindingsFirst(record)];
  const told = record.options.schedule?.shows ? main : findings[0];
  if (!main || !told) return [debugLine(results, record.id)];
  const failures = new Map([told, ...findings].map(failureIn).map((failure) => [nameOf(failure), failure]));
  return [...failures.values()]
    .slice(0, 1 + MAX_OTHER_FINDINGS)
    .map((failure, index) =>
      debugLine(results, record.id, index === 0 && told.anomaly === main.anomaly ? undefined : failure),
    );
}

/** Only then are the simulator's refusals a lead. A crash names those that may have caused it, and other errors have their advice. */
function hasNeverServed({ verdict, error, counts, checks }: RunRecord): boolean {
  const isOfClient = checks.some((check) => check.checker === CLIENT_CHECK && check.verdict === 'unknown');
  return verdict === 'unknown' && (error ? error.code === NOT_READY_CODE : counts.ok === 0 && !isOfClient);
}
