import { summaryOfRun } from '../../../../src/campaign/runs/run-summary.js';
import type { Anomaly, CheckResult } from '../../../../src/core/contracts/checker.js';
import type { CampaignRecord, CampaignRun } from '../../../../src/results/store/campaign-record.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { verdictOf } from '../../../../src/results/verdict/run-verdict.js';
import { RUN } from '../../campaign/bugs/sample-bugs.js';
import { withTotals } from '../report/sample-campaign.js';

export const COUNTS = {
  ok: 9,
  fail: 0,
  info: 0,
  shed: 0,
  okDuringFaults: 0,
  leaderChanges: 0,
  faults: {},
  traceEvents: 0,
};

export function anomaly(kind: string, more: Partial<Anomaly> = {}): Anomaly {
  return { kind, title: `a ${kind}`, story: [], operations: [], ...more };
}

/** It is valid unless it has anomalies. */
export function check(checker: string, more: Partial<CheckResult> = {}): CheckResult {
  return {
    checker,
    verdict: more.anomalies ? 'invalid' : 'valid',
    summary: `Of ${checker}.`,
    anomalies: [],
    facts: {},
    ...more,
  };
}

export function runWith(checks: CheckResult[], more: Partial<RunRecord> = {}): RunRecord {
  const frame = {
    format: 2,
    id: 'run',
    startedAt: '',
    finished: true,
    durationUs: 1,
    wallMs: 1,
    replay: 'replay',
  } as const;
  return {
    ...frame,
    options: RUN,
    narrative: [],
    facts: {},
    counts: COUNTS,
    checks,
    verdict: verdictOf(checks, more.error),
    ...more,
  };
}

/** A run as a campaign lists it. */
export function listed(checks: CheckResult[], more: Partial<CampaignRun> = {}): CampaignRun {
  return { ...summaryOfRun(runWith(checks), 'title', false), ...more };
}

export function campaignWith(more: Partial<CampaignRecord>): CampaignRecord {
  const frame = {
    format: 2,
    id: 'campaign',
    system: 'raft',
    profile: 'hunt',
    seed: 1,
    command: '',
    startedAt: '',
  } as const;
  return withTotals({
    ...frame,
    backends: ['sim'],
    finished: true,
    wallMs: 1,
    verdict: 'valid',
    runs: [],
    leftOut: [],
    ...more,
  });
}
