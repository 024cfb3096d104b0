import type { RunRecord } from '../../results/store/run-record.js';

/** Maps Maelstrom's names for its figures and their parts to the facts of Assay's checks. */
const FIGURES = {
  'msgs-per-op': { servers: 'msgsPerOp', all: 'allMsgsPerOp' },
  availability: { 'ok-fraction': 'okFraction' },
  'stable-latencies (ms)': {
    min: 'stableMinMs',
    median: 'stableMedianMs',
    '95%': 'stableP95Ms',
    '99%': 'stableP99Ms',
    max: 'stableMaxMs',
  },
};

/** A line for each figure that the run has. */
export function statisticsLines({ checks }: Pick<RunRecord, 'checks'>): string[] {
  const facts = new Map(checks.flatMap((check) => Object.entries(check.facts)));
  return Object.entries(FIGURES).flatMap(([figure, parts]) => {
    const shown = Object.entries(parts).flatMap(([part, fact]) =>
      facts.has(fact) ? `${part} ${facts.get(fact)}` : [],
    );
    return shown.length > 0 ? `${figure}: ${shown.join(', ')}` : [];
  });
}
