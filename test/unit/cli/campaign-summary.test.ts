import { expect, it, onTestFinished, vi } from 'vitest';
import type { StoredCampaign } from '../../../src/campaign/runs/environment.js';
import { CampaignSummary } from '../../../src/cli/output/campaign-summary.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';

function campaignWith(verdict: CampaignRecord['verdict']): StoredCampaign {
  const times = { startedAt: '', wallMs: 0, finished: false };
  const names = { id: '', system: 'raft', backends: [], profile: 'hunt', seed: 1, command: '' };
  return { folder: '', record: { format: 1, ...names, ...times, verdict, runs: [], leftOut: [] } };
}

function followed() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const stop = new AbortController();
  const printed: string[] = [];
  const state = { hasUncounted: false };
  const session = { signal: stop.signal, note() {}, noteBesideProgress() {} };
  const summary = new CampaignSummary(session, ({ record }) => printed.push(record.verdict));
  summary.follow({ soFar: () => campaignWith('unknown'), hasUncountedViolation: () => state.hasUncounted });
  return { stop, printed, state, summary };
}

it('the summary comes within two seconds of Ctrl-C, and again only if the last runs change it', () => {
  const { stop, printed, summary } = followed();
  vi.advanceTimersByTime(60_000);
  expect(printed).toEqual([]);
  stop.abort();
  vi.advanceTimersByTime(2000);
  expect(printed).toEqual(['unknown']);
  summary.print(campaignWith('unknown'));
  summary.print(campaignWith('invalid'));
  expect(printed).toEqual(['unknown', 'invalid']);
});

it('the summary waits for a violation that has been announced', () => {
  const { stop, printed, state } = followed();
  state.hasUncounted = true;
  stop.abort();
  vi.advanceTimersByTime(60_000);
  expect(printed).toEqual([]);
});
