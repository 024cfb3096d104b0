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
    wayOut: "To reach snapshots, set a low snapshot threshold in the adapter's `command`.",
  },
  {
    title: 'membership changes',
    pattern:
      /\b(conf(ig(uration)?)? ?change|(add|remove|promote|demote) ?(member|voter|peer|server|learner|node)|member ?(add|remove|promote))/,
    needs: 'changeMembership',
  },
  {
    title: 'leadership transfers',
    pattern: /\b(transfer ?lead|leader(ship)? ?transfer|move ?leader|timeout ?now)/,
    needs: 'transferLeadership',
  },
  { title: 'compaction', pattern: /\b(compact|defrag)/ },
];

/** A topic is a gap if less than this share of its functions ran. Some always handle errors that no fault causes. */
const ENOUGH = 0.5;
const MOST_GAPS = 3;
const LEAST_IN_FILE = 5;

/** A package of which less ran is mostly for another use of the program, such as a client or a tool. */
const IN_USE = 0.15;

const OF_CONSENSUS = /\b(lib)?(raft|paxos|consensus|replica\w*|elect(ions?)?|quorum|member(ship)?)\b/;
const OF_STORAGE = /\b(wal|journal|snap(shots?)?|stor(e|age)|backend|checkpoints?|recover\w*|segments?)\b/;

const OF_PRINTING = /^(to )?(string|fmt|format|describe|debug|info|warn(ing)?|error|fatal|panic|print)f?$/;

/** A source file with functions that never ran. */
export interface UncoveredFile {
  /** With its folder: "raft/log.go". */
  readonly title: string;
  readonly own: readonly CoveredFunction[];
  /** Without those that only print. */
  readonly never: readonly CoveredFunction[];
  readonly weight: number;
}

interface Gap extends Omit<Topic, 'pattern'> {
  readonly ran: number;
  readonly of: number;
}

/** How many functions ran, the largest gaps, and what would close them. */
export function describeGaps(coverage: FunctionCoverage | undefined): string | undefined {
  if (coverage === undefined) return undefined;
  const { functions, lacks } = coverage;
  const limits = withLibrariesOnce(coverage.limits);
  if (functions.length === 0) return limits.join(' ');
  const used = [...byPackage(functions).values()].filter(isPackageInUse).flat();
  const words = used.map(({ name }) => wordsOf(withoutParameters(name)));
  const topics = TOPICS.map((topic) =>
    gapOf(
      topic,
      used.filter((_, at) => topic.pattern.test(words[at] as string)),
    ),
  );
  const files = gapsInFiles(functions).flatMap(({ title, own, never }) =>
    never.length >= LEAST_IN_FILE ? gapOf({ title }, own) : [],
  );
  const gaps = [...largest(topics).slice(0, MOST_GAPS - 1), ...files].slice(0, MOST_GAPS);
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

/** Each program of a system has its own sentence about the libraries that are not counted. This joins them. */
function withLibrariesOnce(limits: readonly string[]): readonly string[] {
  const pattern = /^The count leaves out [^(]*\((?:such as )?(.*?)\)/;
  const alike = limits.filter((text) => pattern.test(text));
  const [first] = alike;
  if (first === undefined || alike.length === 1) return limits;
  const names = [...new Set(alike.flatMap((text) => pattern.exec(text)?.[1]?.split(', ') ?? []))];
  const joined = `The count leaves out libraries of ${alike.length} programs (such as ${names.join(', ')})`;
  return [...limits.filter((text) => !alike.includes(text)), first.replace(pattern, () => joined)];
}

/** Whether the name of the function tells of something that a replicated system does seldom. */
export function namesRareActivity(name: string): boolean {
  const words = wordsOf(withoutParameters(name));
  return TOPICS.some(({ pattern }) => pattern.test(words));
}

export function byPackage(functions: readonly CoveredFunction[]): Map<string, CoveredFunction[]> {
  return groupBy(functions, (each) => each.package);
}

/** Whether enough of a package ran that the rest of it could run too. */
export function isPackageInUse(own: readonly CoveredFunction[]): boolean {
  return shareRun(own) >= IN_USE;
}

/**
 * The files whose unreached functions matter, the weightiest first. A function weighs more the more of its file and its
 * package ran, because then a run has come close to it. It weighs more again in a file that faults reach, or that is
 * named after consensus or storage. Empty for a program of one file.
 */
export function gapsInFiles(functions: readonly CoveredFunction[]): UncoveredFile[] {
  const gaps = [...byPackage(functions)].flatMap(([name, all]) =>
    [...groupBy(all, ({ file }) => file)].map(([file, own]): UncoveredFile => {
      const title =
        file
          ?.split('/')
          .filter((part) => !/^v\d+(@|$)/.test(part))
          .slice(-2)
          .join('/') ?? name;
      const words = wordsOf(title);
      const signs = [OF_CONSENSUS.test(words) || OF_STORAGE.test(words), own.some(({ reach }) => reach === 'faults')];
      const never = own.filter((each) => each.reach === 'never' && !OF_PRINTING.test(wordsOf(bareFunctionName(each))));
      // A file of which nothing ran may still be a feature that the rest of its package would use.
      const nearness = isPackageInUse(all) ? shareRun(all) * (0.1 + shareRun(own)) : 0;
      return { title, own, never, weight: never.length * nearness * 2 ** signs.filter(Boolean).length };
    }),
  );
  return gaps.length > 1
    ? gaps.filter(({ weight }) => weight > 0).sort((left, right) => right.weight - left.weight)
    : [];
}

/** Without its package and its type. */
export function bareFunctionName({ name }: CoveredFunction): string {
  return withoutParameters(name).split(/\.|::/).at(-1) as string;
}

function shareRun(own: readonly CoveredFunction[]): number {
  return own.filter(hasRun).length / own.length;
}

function gapOf(topic: Omit<Topic, 'pattern'>, own: readonly CoveredFunction[]): Gap {
  return { ...topic, ran: own.filter(hasRun).length, of: own.length };
}

function largest(gaps: readonly Gap[]): Gap[] {
  return gaps
    .filter(({ ran, of }) => ran < ENOUGH * of)
    .sort((left, right) => right.of - right.ran - (left.of - left.ran));
}
