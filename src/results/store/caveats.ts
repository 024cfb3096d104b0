import { z } from 'zod';
import { MARK_REASONS } from '../../core/contracts/marks.js';

/** What a fault is meant to cause. `expectedEffectOf` has the rule of each. */
const EXPECTED_EFFECTS = [
  'disk-exit',
  'removed-exit',
  'wiped-member',
  'skewed-timer',
  'killed-command',
  'treason',
  'unanswered-dequeue',
  'unsynced-entries',
] as const;

export type ExpectedEffect = (typeof EXPECTED_EFFECTS)[number];

const caveatCountSchema = z.object({
  reason: z
    .enum([...MARK_REASONS, 'warning', 'not-judged'])
    .describe(
      'Why the findings are not counted as violations. For a check that warned or was skipped: warning or not-judged.',
    ),
  expected: z
    .enum(EXPECTED_EFFECTS)
    .optional()
    .describe('Present if these are expected effects of a fault, which need no review.'),
  checker: z.string(),
  message: z
    .string()
    .optional()
    .describe(
      'The message without numbers, addresses and nodes. Absent for warnings and skipped checks, and in the row that sums up the remaining messages.',
    ),
  times: z.number().int().positive(),
  runs: z
    .number()
    .int()
    .positive()
    .describe(
      'Number of runs. In the row that sums up the remaining messages, a run counts once for each message. For a skipped check, pages show the count of its properties instead, which includes inconclusive runs.',
    ),
  example: z
    .object({ title: z.string(), summary: z.string(), replay: z.string().optional(), runId: z.string().optional() })
    .describe('The first of these runs that was stored. If none was stored, the first run.'),
});

/** What the verdict of some runs leaves out: marked findings, warnings, and checks that judged nothing. */
export const caveatsSchema = z.object({
  counts: z.array(caveatCountSchema),
  checked: z
    .record(z.string(), z.number().int())
    .describe('For each check, the number of runs that included the check.'),
});

export type Caveats = z.infer<typeof caveatsSchema>;
export type CaveatCount = Caveats['counts'][number];

export const NO_CAVEATS: Caveats = { counts: [], checked: {} };
