import { type CheckResult, type Verdict, worstVerdict } from '../../core/contracts/checker.js';
import type { RunRecord } from '../store/run-record.js';

/** The run's verdict: a violation outranks everything; a run whose harness failed is never valid. */
export function verdictOf(checks: readonly CheckResult[], error: RunRecord['error']): Verdict {
  const verdict = worstVerdict(checks.map((check) => check.verdict));
  return verdict === 'valid' && (error || checks.length === 0) ? 'unknown' : verdict;
}

/** Rank of each verdict where results are listed: the worst first. */
const RANK: Readonly<Record<Verdict, number>> = { invalid: 0, unknown: 1, valid: 2 };

export function worstFirst<Check extends Pick<CheckResult, 'verdict'>>(checks: readonly Check[]): Check[] {
  return [...checks].sort((a, b) => RANK[a.verdict] - RANK[b.verdict]);
}
