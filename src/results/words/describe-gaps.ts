import { count, grouped } from '../../core/kernel/count.js';
import { groupBy } from '../../core/kernel/maps.js';
import { withoutParameters, wordsOf } from '../../core/ports/function-names.js';
import { type CoveredFunction, type FunctionCoverage, hasRun } from '../store/function-coverage.js';

interface Topic {
  readonly title: string;
  readonly pattern: RegExp;
  /** The function that an adapter needs to reach it. */
  readonly needs?: string;
  readonly wayOut?: string;
}

/** What a replicated system does seldom, recognized by the words in the names of its functions. */
const TOPICS: readonly Topic[] = [
  {
    title: 'snapshots',
    pattern: /\bsnap(shot|\b)/,
    wayOut: "To reach snapshots, let the adapter's `command` set a low threshold for them.",
  },
  {
    title: 'changes of members',
    pattern:
      /\b(conf(ig(uration)?)? ?change|(add|remove|promote|demote) ?(member|voter|peer|server|learner|node)|member ?(add|remove|promote))/,
    needs: 'changeMembership',
  },
  {
    title: 'transfers of leadership',
    pattern: /\b(transfer ?lead|leader(ship)? ?transfer|move ?leader|timeout ?now)/,
    needs: 'transferLeadership',
  },
  { title: 'compaction', pattern: /\b(compact|defrag)/ },
];

/** A topic is a gap if less than this share of its functions ran. Some always handle errors that no fault causes. */
const ENOUGH = 0.5;
const MOST_GAPS = 3;

interface Gap extends Omit<Topic, 'pattern'> {
  readonly ran: number;
  readonly of: number;
}

/** How many functions ran, the largest gaps, and what would close them. */
export function describeGaps(coverage: FunctionCoverage | undefined): string | undefined {
  if (coverage === undefined) return undefined;
  const { functions, limits, lacks } = coverage;
  if (functions.length === 0) return limits.join(' ');
  const words = functions.map(({ name }) => wordsOf(withoutParameters(name)));
  const topics = TOPICS.map((topic) =>
    gapOf(
      topic,
      functions.filter((_, at) => topic.pattern.test(words[at] as string)),
    ),
  );
  const packages = [...byPackage(functions)].map(([title, own]) => gapOf({ title }, own));
  const gaps = [...largest(topics), ...(packages.length > 1 ? largest(packages) : [])].slice(0, MOST_GAPS);
  const told = gaps.map(({ title, ran, of }) => `${title} (${grouped(ran)} of ${grouped(of)})`);
  return [
    `${grouped(functions.filter(hasRun).length)} of ${count(functions.length, 'function')} ran.`,
    ...limits,
    ...(gaps.length > 0 ? [`Largest gaps: ${told.join(', ')}.`] : []),
    ...gaps.flatMap(({ title, needs, wayOut }) =>
      needs && lacks.includes(needs) ? `To reach ${title}, add \`${needs}\` to the adapter.` : (wayOut ?? []),
    ),
  ].join(' ');
}

/** Whether the name of the function tells of something that a replicated system does seldom. */
export function isOfTopic(name: string): boolean {
  const words = wordsOf(withoutParameters(name));
  return TOPICS.some(({ pattern }) => pattern.test(words));
}

export function byPackage(functions: readonly CoveredFunction[]): Map<string, CoveredFunction[]> {
  return groupBy(functions, (each) => each.package);
}

function gapOf(topic: Omit<Topic, 'pattern'>, own: readonly CoveredFunction[]): Gap {
  return { ...topic, ran: own.filter(hasRun).length, of: own.length };
}

function largest(gaps: readonly Gap[]): Gap[] {
  return gaps
    .filter(({ ran, of }) => ran < ENOUGH * of)
    .sort((left, right) => right.of - right.ran - (left.of - left.ran));
}
