import { ISOLATION_LEVELS, type IsolationLevel, z } from 'assay/plugin';

/** Elle's other names for the same levels. */
const ALIASES: Readonly<Record<string, IsolationLevel>> = {
  'PL-1': 'read-uncommitted',
  'PL-2': 'read-committed',
  'PL-2.99': 'repeatable-read',
  'PL-SI': 'snapshot-isolation',
  'PL-3': 'serializable',
  'conflict-serializable': 'serializable',
  'PL-SS': 'strict-serializable',
  'strong-serializable': 'strict-serializable',
};

const LEVELS = new Map([...ISOLATION_LEVELS.map((level) => [level, level] as const), ...Object.entries(ALIASES)]);

/**
 * Accepts the same values as Maelstrom's `--consistency-models`: one model, or several that must all hold. It is a
 * string rather than an enum, so that a hunt never draws a level that the nodes do not promise.
 */
export const ISOLATION_OPTION = z
  .string()
  .transform((text, context) => {
    const names = text.trim().split(/\s*[,+\s]\s*/);
    const unknown = names.find((name) => !LEVELS.has(name));
    if (unknown === undefined) return together(names.map((name) => LEVELS.get(name) as IsolationLevel));
    context.addIssue(`Assay has no check for "${unknown}", only for ${ISOLATION_LEVELS.join(', ')}`);
    return z.NEVER;
  })
  .default('strict-serializable')
  .describe(`the isolation level that transactions must satisfy: ${ISOLATION_LEVELS.join(', ')}`);

/** The isolation level that forbids every anomaly that any of these levels forbids. */
function together(levels: readonly IsolationLevel[]): IsolationLevel {
  const strongest = ISOLATION_LEVELS.findLast((level) => levels.includes(level)) as IsolationLevel;
  return strongest === 'snapshot-isolation' && levels.includes('repeatable-read') ? 'serializable' : strongest;
}
