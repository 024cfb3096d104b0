// Counts what the checks say of each property. Runs, campaigns and shards all add up in the same way.
import { NOT_TESTED } from '../../core/contracts/checker.js';
import { groupBy } from '../../core/kernel/maps.js';
import { sumByName } from '../../core/kernel/sum-by-name.js';
import { OUTCOMES, type Outcome, type PropertyCount } from '../store/properties.js';
import { expectedEffectOf } from '../verdict/expected-effects.js';
import { checkLabelOf } from '../verdict/marks.js';
import type { Check, Claim, JudgedRun } from './claim.js';
import { claimsOf, plainClaim } from './claims.js';

/** What one check says of one property. */
interface Judgement {
  readonly claim: Claim;
  readonly checker: string;
  readonly workload: string | undefined;
  readonly outcome: Outcome;
  readonly lacks?: string | undefined;
  readonly violations: readonly string[];
  readonly excused: number;
  readonly expected: number;
}

/** How a campaign takes a run. */
export interface Standing {
  /** False for a run that is unknown. It confirms nothing then, as its operations and faults are not counted either. */
  readonly hasVerdict?: boolean;
  /** Whether all its violations are known failures. */
  readonly isKnown?: boolean | undefined;
}

const WITHOUT_VERDICT = { outcome: 'unchecked', lacks: 'the run was inconclusive' } as const;

/** The properties of one run. */
export function countProperties(run: JudgedRun, standing: Standing = {}): PropertyCount[] {
  const judgements = run.checks.flatMap((check) => judgementsOf(check, claimsOf(check, run)));
  return [...groupBy(judgements, ({ claim }) => claim.name).values()].map((alike) => countOf(alike, standing));
}

function judgementsOf(check: Check, claims: readonly Claim[]): Judgement[] {
  const { checker, workload, verdict, anomalies, marked = [] } = check;
  const kinds = verdict !== 'invalid' ? [] : anomalies.length > 0 ? anomalies.map(({ kind }) => kind) : [checker];
  const breaks = ({ brokenBy }: Claim, kind: string): boolean =>
    brokenBy ? brokenBy.includes(kind) : !claims.some((other) => other.brokenBy?.includes(kind));
  // Every violation turns a row red, even one that the check has not foreseen.
  const isCovered = kinds.every((kind) => claims.some((claim) => breaks(claim, kind)));
  return [...claims, ...(isCovered ? [] : [plainClaim(check)])].map((claim) => {
    const violations = [...new Set(kinds.filter((kind) => breaks(claim, kind)))];
    const own = marked.filter(({ kind }) => breaks(claim, kind));
    const timesOf = (findings: typeof own): number => findings.reduce((sum, { times = 1 }) => sum + times, 0);
    return {
      claim,
      checker,
      workload,
      violations,
      excused: timesOf(own),
      expected: timesOf(own.filter((each) => expectedEffectOf(checker, each))),
      ...(violations.length > 0 ? { outcome: 'broken' } : outcomeOf(check, claim)),
    };
  });
}

/** For a property that the check has not found broken. */
function outcomeOf(check: Check, claim: Claim): Pick<Judgement, 'outcome' | 'lacks'> {
  const label = checkLabelOf(check);
  const hasEvidence = claim.evidence.count > 0;
  if (label === 'unknown')
    return { outcome: check.isSafety ? 'undecided' : 'unchecked', lacks: reasonOf(check, claim) };
  if (label === 'not-judged')
    return { outcome: check.isPartial && hasEvidence ? 'partly' : 'unchecked', lacks: reasonOf(check, claim) };
  if (!hasEvidence) return { outcome: 'unchecked', lacks: claim.lacks };
  if (NOT_TESTED in check.facts) return { outcome: 'unchecked', lacks: String(check.facts[NOT_TESTED]) };
  // A check may stop at its first violation, or judge later steps by a wrong state.
  if (label === 'invalid') return { outcome: 'partly', lacks: 'its check found another violation' };
  if (label === 'warning' && !claim.isBesideWarnings)
    return { outcome: 'partly', lacks: `${check.checker} gave a warning` };
  return claim.lacks === undefined ? { outcome: 'held' } : { outcome: 'partly', lacks: claim.lacks };
}

/** What the check lacked, as a clause, with the way out unless it names an option or a field itself. */
function reasonOf({ summary, lacks = summary }: Check, { wayOut }: Claim): string {
  const reason = lacks.replace(/\.$/, '').replace(/^(?!Assay)[A-Z](?=[a-z ])/, (letter) => letter.toLowerCase());
  return wayOut === undefined || namesRemedy(reason) ? reason : `${reason}; ${wayOut}`;
}

/** Whether a reason names an option or a field that the user can change. */
function namesRemedy(reason: string): boolean {
  return /--[a-z]|`/.test(reason);
}

function countOf(alike: readonly Judgement[], { hasVerdict = true, isKnown }: Standing): PropertyCount {
  const rank = ({ outcome, lacks }: Judgement) => 2 * OUTCOMES.indexOf(outcome) + (lacks === undefined ? 1 : 0);
  // Of two checks that each show a part, such as those of logs and of messages, the row names the one that saw more.
  const sawMore = ({ outcome, claim: { evidence } }: Judgement, { claim: { evidence: other } }: Judgement) =>
    outcome === 'partly' && evidence.unit === other.unit && evidence.count > other.count;
  const decisive = alike.reduce((best, each) =>
    rank(each) < rank(best) || (rank(each) === rank(best) && sawMore(each, best)) ? each : best,
  );
  const isVoid = !hasVerdict && decisive.outcome !== 'undecided';
  const { outcome, lacks } = isVoid && decisive.outcome !== 'unchecked' ? WITHOUT_VERDICT : decisive;
  const { name, statement, link, evidence } = decisive.claim;
  // Different workloads have different operations, so their evidence adds up.
  const ofOthers = alike.filter(
    (each) =>
      each.workload && decisive.workload && each.workload !== decisive.workload && each.outcome === decisive.outcome,
  );
  const counts = [...new Map(ofOthers.map((each) => [each.workload, each.claim.evidence])).values(), evidence];
  const evidenceIf = (wanted: Outcome) =>
    outcome === wanted ? sumByName(counts.map(({ unit, count }) => ({ [unit]: count }))) : {};
  return {
    name,
    statement,
    ...(link !== undefined && { link }),
    checks: [...new Set(alike.map(({ checker }) => checker))],
    runs: { [outcome]: 1 },
    evidence: evidenceIf('held'),
    partialEvidence: evidenceIf('partly'),
    violations: isVoid ? [] : [...new Set(alike.flatMap(({ violations }) => violations))],
    known: outcome === 'broken' && isKnown ? 1 : 0,
    excused: alike.reduce((sum, { excused }) => sum + excused, 0),
    ...sumOfExpected(alike),
    lacks: lacks === undefined ? {} : { [outcome]: lacks },
  };
}

function sumOfExpected(parts: readonly Pick<PropertyCount, 'expected'>[]): Pick<PropertyCount, 'expected'> {
  const expected = parts.reduce((sum, part) => sum + (part.expected ?? 0), 0);
  return expected > 0 ? { expected } : {};
}

export function sumOfProperties(parts: readonly (readonly PropertyCount[])[]): PropertyCount[] {
  return [...groupBy(parts.flat(), ({ name }) => name).values()].map((alike) => alike.reduce(add));
}

function add(sum: PropertyCount, part: PropertyCount): PropertyCount {
  return {
    ...sum,
    checks: [...new Set([...sum.checks, ...part.checks])],
    runs: sumByName([sum.runs, part.runs]),
    evidence: sumByName([sum.evidence, part.evidence]),
    partialEvidence: sumByName([sum.partialEvidence, part.partialEvidence]),
    violations: [...new Set([...sum.violations, ...part.violations])],
    known: sum.known + part.known,
    excused: sum.excused + part.excused,
    ...sumOfExpected([sum, part]),
    lacks: { ...part.lacks, ...sum.lacks, ...withRemedies(part.lacks), ...withRemedies(sum.lacks) },
  };
}

/** Of many runs' reasons, the table shows the first that the user can act on. */
function withRemedies(lacks: PropertyCount['lacks']): PropertyCount['lacks'] {
  return Object.fromEntries(Object.entries(lacks).filter(([, reason]) => namesRemedy(reason)));
}

/** The property that a failure breaks, for a failure of which only the name is known. */
export function brokenBy({ checker, rule }: { checker: string; rule: string }, standing?: Standing): PropertyCount[] {
  const check: Check = { checker, verdict: 'invalid', summary: '', anomalies: [{ kind: rule }], facts: {} };
  return countProperties({ checks: [check] }, standing).filter(({ runs }) => runs.broken);
}
