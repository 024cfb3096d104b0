import type { RunRecord } from '../store/run-record.js';

/** Kinds of anomalies that checkers find in what an adapter's `status` returns, without a client or a trace. */
const FROM_STATUS: ReadonlySet<string> = new Set([
  'term-fell',
  'commit-index-fell',
  'two-leaders',
  'replicas-differ',
  'members-differ',
  'committed-entries-lost',
  'left-behind',
  'not-added',
  'needless-leader-change',
  'leader-churn',
  'slow-elections',
]);

/** Do not reword this text: the headlines of stored campaigns are searched for it. */
export const STATUS_ONLY_PREFIX = "This rests on the nodes' status alone";

export const STATUS_ONLY_NOTE = `${STATUS_ONLY_PREFIX}: no other evidence shows a violation. Check that the adapter's \`status\` translates the server's fields correctly.`;

/**
 * Whether the run has violations, all of which a wrong `status` function in the adapter would explain. It would not
 * explain errors that the logs repeat about the same node.
 */
export function restsOnStatusAlone(checks: Readonly<RunRecord['checks']>): boolean {
  const invalid = checks.filter(({ verdict }) => verdict === 'invalid');
  return (
    invalid.length > 0 &&
    invalid.every(
      ({ anomalies }) =>
        anomalies.length > 0 &&
        anomalies.every(({ kind, circumstances }) => FROM_STATUS.has(kind) && !circumstances?.logs),
    )
  );
}
