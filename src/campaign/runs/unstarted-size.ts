// A campaign chooses sizes of cluster that the user never asked for. A system that cannot start in one has broken no promise.

import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { ASSERTIONS_CHECK } from '../../checkers/nodes/assertions/checker.js';
import { CRASHES_CHECK } from '../../checkers/nodes/crashes/crashes.js';
import { count } from '../../core/kernel/count.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { verdictSentences } from '../../results/verdict/findings.js';
import { UNTESTED_SIZE } from '../../results/words/describe-sizes.js';
import type { RunEnvironment } from '../../run/context/environment.js';
import { performTrial } from '../../run/execution/trial.js';
import type { RunRequest } from './run-request.js';
import { type RunSummary, summaryOfUnstarted } from './run-summary.js';

/** A cluster that cannot start may fail these checks. If it fails any other, it has started, even if it served nobody. */
const FAILED_BY_NO_START: readonly string[] = [CRASHES_CHECK, ASSERTIONS_CHECK, ...LIVENESS_CHECKS];

/** Whether the size that the campaign chose may be why the run served nobody. */
export function maySizeBeAtFault({ usualCluster, options }: RunRequest, { counts, checks }: RunRecord): boolean {
  if (usualCluster === undefined || usualCluster.nodes === options.nodes || counts.ok > 0) return false;
  return checks.every(({ checker, verdict }) => verdict !== 'invalid' || FAILED_BY_NO_START.includes(checker));
}

/**
 * Finds out whether the size is at fault, and not the run's options or faults, nor a mistake at every size. It is if a
 * run without those serves nobody at that size, but serves at the user's.
 *
 * @returns what the campaign counts in place of the run. Undefined if the run counts.
 */
export async function blameSize(
  request: RunRequest,
  environment: Pick<RunEnvironment, 'catalogue' | 'signal' | 'onProgress' | 'isAmongServers'>,
): Promise<RunSummary | undefined> {
  const { catalogue, signal, onProgress, isAmongServers } = environment;
  const usual = request.usualCluster as RunOptions;
  const perform = (nodes: number) =>
    performTrial({ ...usual, nodes }, { catalogue, signal, onProgress, isAmongServers, needsOnlyVerdict: true });
  const own = await perform(request.options.nodes);
  if (own.counts.ok > 0) return undefined;
  const servesUsually = (await perform(usual.nodes)).counts.ok > 0;
  if (signal.aborted) return summaryOfUnstarted(request, 'The run was stopped.', true);
  if (!servesUsually) return undefined;
  const [why = ''] = (own.error?.message ?? verdictSentences(own)[0] ?? '').split('\n');
  const summary = why.replace(/^The cluster did not come up: /, '').replace(/\.$/, '');
  const { stoppedBy: _, ...run } = summaryOfUnstarted(request, summary, false);
  return { ...run, doubt: { reason: 'no-start', summary } };
}

/** Adds the size of a run whose cluster did not start to what is not tested, once. */
export function noteUnstartedSize(leftOut: string[], { options, headline }: RunSummary): void {
  const head = `${UNTESTED_SIZE}${count(options.nodes, 'node')} (it does not start: `;
  if (!leftOut.some((text) => text.startsWith(head))) leftOut.push(`${head}${headline})`);
}
