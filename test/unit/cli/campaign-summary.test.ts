import { expect, it, onTestFinished, vi } from 'vitest';
import type { StoredCampaign } from '../../../src/campaign/runs/environment.js';
import { CampaignSummary } from '../../../src/cli/output/campaign-summary.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { withTotals } from '../results/report/sample-campaign.js';

function campaignWith(verdict: CampaignRecord['verdict']): StoredCampaign {
  const times = { startedAt: '', wallMs: 0, finished: false };
  const names = { id: '', system: 'raft', backends: [], profile: 'hunt', seed: 1, command: '' };
  return { folder: '', record: withTotals({ format: 2, ...names, ...times, verdict, runs: [], leftOut: [] }) };
}

function followed() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const stop = new AbortController();
  const printed: string[] = [];
  const state = { hasUncounted: false };
  const session = { signal: stop.signal, noteBesideProgress() {} };
  const summary = new CampaignSummary(session, {
    summary: ({ record }) => printed.push(record.verdict),
    amendment: ({ record }) => printed.push(`amended to ${record.verdict}`),
  });
  summary.follow({ soFar: () => campaignWith('unknown'), hasUncountedViolation: () => state.hasUncounted });
  return { stop, printed, state, summary };
}

it('the summary comes within two seconds of Ctrl-C, and only once, even if the last runs change the result', () => {
  const { stop, printed, summary } = followed();
  vi.advanceTimersByTime(60_000);
  expect(printed).toEqual([]);
  stop.abort();
  vi.advanceTimersByTime(2000);
  expect(printed).toEqual(['unknown']);
  summary.print(campaignWith('unknown'));
  summary.print(campaignWith('invalid'));
  expect(printed).toEqual(['unknown', 'amended to invalid']);
});

it('the summary waits for a violation that has been announced', () => {
  const { stop, printed, state } = followed();
  state.hasUncounted = true;
  stop.abort();
  vi.advanceTimersByTime(60_000);
  expect(printed).toEqual([]);
});
