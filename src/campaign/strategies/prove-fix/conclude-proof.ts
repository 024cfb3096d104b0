import { count, grouped } from '../../../core/kernel/count.js';
import type { CampaignEvidence, CampaignRecord, CampaignRun } from '../../../results/store/campaign-record.js';
import type { ProofState } from '../../../results/store/strategy-states.js';
import { isOfShard } from '../../campaign.js';
import { CONFIDENCE, chanceOfLuck, confidenceOf, percent } from '../../changed/clean-runs.js';
import { titlesMade } from '../../ledgers/listing-ledger.js';
import { isInterrupted, isRepeatedByResume } from '../../run-summary.js';
import type { Rules } from '../../strategy.js';
import { evidenceOfTries, mergeTries, progressOfTries } from './conclude-tries.js';

/**
 * Runs with too little evidence are replaced by new ones, until the total reaches this multiple of the planned runs.
 */
export const MOST_REPLACED = 4;

const REPLACED: readonly unknown[] = ['thin-evidence', 'excused'];

export const REPEAT: Rules = {
  conclude(record) {
    const { proof, finished, shard, runs, varied = [] } = record;
    if (proof?.tried) {
      const progress = progressOfTries(proof, shard?.of);
      return { finished, progress, ...(!shard && { evidence: evidenceOfTries(record) }) };
    }
    const own = (length = 0) => Array.from({ length }).filter((_, index) => isOfShard(index, shard)).length;
    const done = titlesMade(record, isInterrupted).size;
    const spoilt = [...runs, ...varied].filter(
      ({ title, doubt }) => REPLACED.includes(doubt?.reason) && !proof?.again.includes(title),
    );
    const drawn = proof?.measures
      ? own(proof.runs)
      : Math.min(own(proof?.runs) + spoilt.length, MOST_REPLACED * own(proof?.runs));
    const progress = { done, of: Math.max(done, own(proof?.again.length) + drawn) };
    // Evidence is judged only for a whole proof, not for a shard.
    if (!finished || shard || !proof) return { finished, progress };
    const evidence = evidenceOf(proof, runs, progress.done < progress.of);
    if (varied.length > 0) {
      evidence.summary += ` Not counted: ${count(varied.length, 'randomized run')} with slow service, which the campaign did not count either.`;
    }
    return { finished, progress, evidence };
  },
  merge(shards) {
    const [proof, tried] = [shards[0]?.proof, mergeTries(shards)];
    return proof && tried ? { proof: { ...proof, tried } } : {};
  },
};

/** Whether `--resume` could change the verdict of a proof, or complete its measurement. */
export function hasRunsLeft({ proof, finished, progress, verdict, runs }: CampaignRecord): boolean {
  if (proof?.tried) return proof.tried.some(({ isSettled }) => !isSettled);
  if (verdict === 'invalid' && !proof?.measures) return false;
  return !finished || (progress !== undefined && progress.done < progress.of) || runs.some(isRepeatedByResume);
}

function evidenceOf(
  { rate, needed, causes, again }: ProofState,
  runs: readonly CampaignRun[],
  hasMore: boolean,
): CampaignEvidence {
  const drawn = runs.filter(({ title }) => !again.includes(title));
  const failed = runs.filter(({ verdict }) => verdict === 'invalid');
  if (failed.length > 0) {
    const names = new Set(failed.map(({ cause = 'violation' }) => cause));
    const old = causes.filter((name) => names.has(name));
    const what =
      old.length > 0
        ? `The failure is still there: ${old.join(', ')}`
        : `There is another violation: ${[...names].sort().join(', ')}`;
    const failedAnew = drawn.filter(({ verdict }) => verdict === 'invalid').length;
    const extent =
      failedAnew === 0
        ? `The violation occurred with the original seed${drawn.length > 0 ? `, but in none of ${count(drawn.length, 'run')} with new seeds` : ''}.`
        : `The violation was seen in ${grouped(failedAnew)} of ${count(drawn.length, 'run')} with new seeds.`;
    return { verdict: 'invalid', summary: `${what}. ${extent}` };
  }
  const clean = drawn.filter(({ verdict }) => verdict === 'valid').length;
  const confidence = confidenceOf(chanceOfLuck(rate, clean));
  const condition =
    'assumed' in rate ? `, assuming that it used to occur in at least ${percent(rate.assumed)} of runs` : '';
  const summary = `${count(clean, 'clean run')} with new seeds give a confidence of ${confidence} that the failure is gone${condition}.`;
  if (clean >= needed) return { verdict: 'valid', summary };
  const way = hasMore
    ? 'The proof is not finished: continue it with --resume.'
    : 'Repeat the proof with a higher value for --runs.';
  const wayOut = `For ${percent(CONFIDENCE)}, ${count(needed, 'clean run')} are needed. ${way}`;
  return { verdict: 'unknown', summary, wayOut };
}
