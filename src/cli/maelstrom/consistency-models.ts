import type { IsolationLevel } from '../../core/contracts/isolation.js';
import type { Session } from '../session.js';

/**
 * Elle's consistency models (`consistency_model.clj`) that Assay cannot check. Each is listed under the strongest Assay
 * level that it implies, which is checked instead.
 */
const IMPLYING: Readonly<Partial<Record<IsolationLevel, string>>> = {
  'read-uncommitted': 'strong-read-uncommitted strong-session-read-uncommitted strong-PL-1 strong-session-PL-1',
  'read-committed': `monotonic-atomic-view read-atomic cursor-stability monotonic-view monotonic-snapshot-read consistent-view
    forward-consistent-view update-serializable causal-cerone prefix parallel-snapshot-isolation ROLA strong-read-committed
    strong-session-read-committed strong-PL-2 strong-session-PL-2 PL-CS PL-2L PL-MSR PL-2+ PL-FCV PL-3U`,
  'snapshot-isolation': 'strong-session-snapshot-isolation strong-snapshot-isolation',
};

/**
 * Converts `--consistency-models` to the workload option `isolation`, which validates the names. A model that Assay
 * cannot check falls back to a weaker one, and the user is told.
 */
export function isolationOptionFor(models: string, session: Pick<Session, 'noteUnused'>): string {
  const levels = models.split(/[\s,]+/).flatMap((model) => {
    if (model === '') return [];
    const [weaker] = Object.entries(IMPLYING).find(([, names]) => names.split(/\s+/).includes(model)) ?? [];
    if (weaker) session.noteUnused(`--consistency-models ${model}`, `Assay checks only the weaker model ${weaker}`);
    return weaker ?? model;
  });
  return levels.join('+');
}
