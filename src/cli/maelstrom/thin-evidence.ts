import type { RunRecord } from '../../results/store/run-record.js';
import { THIN_EVIDENCE_NOTE } from '../../results/verdict/findings.js';
import { narrate } from '../../run/judge/narrative.js';

type Check = RunRecord['checks'][number];

/**
 * Turns an `unknown` verdict into `valid` with a warning if too little evidence is its only reason. This matches
 * Maelstrom, which passes a run however little it tested, as long as some requests succeed or none is sent.
 */
export function excuseThinEvidence(record: RunRecord): RunRecord {
  const { ok, fail, info } = record.counts;
  const reasons = record.checks.filter(({ verdict }) => verdict !== 'valid');
  const isOnlyThin = reasons.length > 0 && reasons.every(({ reason }) => reason === 'thin-evidence');
  if (!isOnlyThin || record.error || (ok === 0 && fail + info > 0)) return record;
  const checks = record.checks.map((check) => (reasons.includes(check) ? asWarning(check) : check));
  const excused = { ...record, verdict: 'valid', checks } as const;
  return { ...excused, narrative: narrate(excused, record.durationUs) };
}

function asWarning({ reason: _, facts, ...check }: Check): Check {
  return { ...check, verdict: 'valid', caveat: 'warning', facts: { ...facts, [THIN_EVIDENCE_NOTE]: 'excused' } };
}
