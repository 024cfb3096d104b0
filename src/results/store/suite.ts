import { z } from 'zod';

/** If shards differ on a case, the earlier result counts, unless a pass would hide a violation. */
export const CASE_OUTCOMES = ['failed', 'departed', 'passed', 'ruled-out', 'not-reached', 'unplayed'] as const;

export const NO_MESSAGES = "Assay cannot read the nodes' messages as those of a protocol that it knows";

const caseRowSchema = z.object({
  name: z.string(),
  rule: z.string().describe('The rule that the case puts to the test.'),
  section: z.string().describe('Where the paper or the thesis has that rule.'),
  properties: z.array(z.string()).describe('The properties that hold only if the case has passed or is ruled out.'),
  result: z
    .enum(CASE_OUTCOMES)
    .describe(
      '`departed`: a node broke its rule, and no harm followed. `ruled-out`: the server lacks a feature that the case needs.',
    ),
  step: z.string().optional().describe('The step at which it ended.'),
  reason: z.string().optional().describe('The violation, or why it was not reached or is ruled out.'),
  departure: z
    .string()
    .optional()
    .describe('The witness that has seen a wrong decision, or the rule of its own from which a node has departed.'),
  isCutShort: z.boolean().optional().describe('Present if it was not reached because another violation ended it.'),
  isReplayed: z.boolean().optional().describe('Present if it was played once more, alone on a fresh cluster.'),
  tries: z.number().int().nonnegative().optional().describe('How many runs have played it.'),
  runId: z.string().optional().describe('The run that gave this result, if that run was stored.'),
  isEarlier: z.boolean().optional().describe('Present if it passed on an earlier night, with the same build.'),
});

/** What a campaign has played of the conformance suite. */
export const suiteSchema = z.object({
  cases: z.array(caseRowSchema),
  obstacle: z.string().optional().describe('Why the campaign can play no case.'),
  isPresumed: z.boolean().optional().describe('Present while nothing shows that the nodes speak Raft.'),
  noMessages: z.boolean().optional().describe("Present if a run could not read the nodes' messages as Raft's."),
  electionsByLot: z.number().int().nonnegative().optional().describe('The elections of the episodes by lot.'),
});

export type SuiteState = z.infer<typeof suiteSchema>;
export type CaseRow = z.infer<typeof caseRowSchema>;

/** Whether a node has violated the case's rule, or another violation has ended the case. No pass undoes that. */
export function hasViolation({ result, isCutShort = false }: CaseRow): boolean {
  return result === 'failed' || result === 'departed' || isCutShort;
}

/** Whether some run has read the nodes' messages, and led them through steps. */
export function wasSteered({ cases, electionsByLot }: SuiteState): boolean {
  return Boolean(electionsByLot) || cases.some((row) => row.result === 'passed' || hasViolation(row));
}

/** What the shards have played together. Undefined if they have no suite. */
export function joinSuites(shards: readonly (SuiteState | undefined)[]): SuiteState | undefined {
  const given = shards.filter((each) => each !== undefined);
  // A shard whose nodes were silent has given up all cases. If another has steered them, that was wrong.
  const all = given.some(wasSteered) ? given.filter(({ noMessages }) => !noMessages) : given;
  const [first] = all;
  if (!first) return undefined;
  const rankOf = (row: CaseRow): number =>
    CASE_OUTCOMES.indexOf(row.result) + (hasViolation(row) || row.departure ? 0 : CASE_OUTCOMES.length);
  const rows = all.flatMap(({ cases }) => cases).sort((left, right) => rankOf(left) - rankOf(right));
  return {
    cases: first.cases.map((row) => rows.find(({ name }) => name === row.name) ?? row),
    obstacle: first.obstacle,
    isPresumed: all.every(({ isPresumed }) => isPresumed) || undefined,
    noMessages: all.some(({ noMessages }) => noMessages) || undefined,
    electionsByLot: all.reduce((sum, { electionsByLot = 0 }) => sum + electionsByLot, 0) || undefined,
  };
}
