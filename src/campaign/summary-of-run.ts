import { withOptions } from '../run/replay-command.js';
import type { CampaignRun } from '../store/campaign-record.js';
import type { RunOptions, RunRecord } from '../store/run-record.js';
import { causeNameOf, leadOf } from '../verdict/findings.js';

/** What a campaign records of a run. */
export function summaryOfRun(run: RunRecord, title: string, stopped: boolean): CampaignRun {
  const cause = causeNameOf(run);
  return {
    runId: run.id,
    ...cellOf(run.options, title),
    verdict: run.verdict,
    headline: (run.verdict === 'valid' ? run.checks[0]?.summary : undefined) ?? leadOf(run).join(' '),
    ...(cause !== undefined && { cause }),
    checks: run.checks.map(({ checker, verdict, caveat, summary, anomalies: [worst] }) => ({
      checker,
      verdict,
      ...(caveat && { caveat }),
      summary,
      ...(worst && { story: [...worst.story] }),
    })),
    replay: run.replay,
    durationUs: run.durationUs,
    wallMs: run.wallMs,
    counts: run.counts,
    ...(run.checks.some(({ facts }) => 'nodesNotBack' in facts) && { nodesNotBack: true }),
    ...(run.checks.some(({ facts }) => Number(facts.failedProbes) > 0) && { probeFailed: true }),
    ...(run.error && { stoppedBy: stopped ? 'user' : 'harness' }),
  };
}

/** The place of a run in the campaign's matrix. */
export function cellOf(options: RunOptions, title: string) {
  return {
    title,
    workload: withOptions(options.workload, options.workloadOptions),
    nemesis: options.nemeses.map(({ name, options: own }) => withOptions(name, own)).join(',') || 'none',
    backend: options.backend,
    seed: options.seed,
  };
}
