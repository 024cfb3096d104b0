import { z } from 'zod';
import { FORMATS } from '../formats.js';
import { type RunRecord, runRecordSchema } from '../run-record.js';
import { withCaveat, withLacks } from './checks.js';
import { withProperties } from './properties.js';
import { format1 } from './values.js';

const format1Schema = runRecordSchema.extend({ format: z.literal(1) });

/** Reads `run.json` of any format. */
export const storedRunSchema = z.discriminatedUnion('format', [
  runRecordSchema,
  format1(format1Schema).transform(fromFormat1),
]);

function fromFormat1(run: z.infer<typeof format1Schema>): RunRecord {
  return {
    ...run,
    format: FORMATS.run,
    upgradedFrom: run.format,
    checks: run.checks
      .map(withCaveat)
      .map(withLacks)
      .map((check) => withProperties(check, run)),
    ...(missedLeader(run) && { mustStrikeLeader: true }),
  };
}

/** The demand shows only in a run that has not met it. It made no difference to any other. */
function missedLeader({ checks }: Pick<RunRecord, 'checks'>): boolean {
  return checks.some(
    ({ checker, verdict, summary }) => checker === 'evidence' && verdict === 'unknown' && / was seen\b/.test(summary),
  );
}
