// Counts what a verdict leaves out. Runs, campaigns and shards all add up in the same way.
import { groupBy } from '../../core/kernel/maps.js';
import { sumByName } from '../../core/kernel/sum-by-name.js';
import type { CaveatCount, Caveats } from '../store/caveats.js';
import type { RunRecord } from '../store/run-record.js';
import { expectedEffectOf } from './expected-effects.js';
import { failureIn, nameOf } from './failure.js';
import { checkLabelOf } from './marks.js';

type Check = Pick<RunRecord['checks'][number], 'checker' | 'verdict' | 'caveat' | 'summary' | 'marked'>;
type Example = Omit<CaveatCount['example'], 'summary'>;

/** A reason's further messages are counted together, and get no stored run of their own. */
const MOST = { messages: 20, characters: 200 } as const;

/** The marked findings of one run, by reason and message. */
export function countMarked(checks: readonly Check[], run: Example = { title: '' }): CaveatCount[] {
  const all = checks.flatMap(({ checker, marked = [] }) =>
    marked.map((anomaly): CaveatCount => {
      const { reason, message: said, nodes = [], times = 1, title } = anomaly;
      const message = (said && normalised(said, nodes)) || nameOf(failureIn({ checker, anomaly }));
      const expected = expectedEffectOf(checker, anomaly);
      const example = { ...run, summary: title };
      return { reason, ...(expected && { expected }), checker, message, times, runs: 1, example };
    }),
  );
  return [...groupBy(all, keyOf).values()].map((alike) => ({ ...alike.reduce(add), runs: 1 }));
}

function normalised(message: string, nodes: readonly string[]): string {
  return message
    .slice(0, 10 * MOST.characters)
    .replace(/(?:\b\d+(?:\.\d+){3}|\[[\da-f]*:[\da-f]*:[\da-f:]*\])(?::\d+)?|\b0x[\da-f]+/gi, 'ADDRESS')
    .replace(/[\w-]+/g, (word) => (nodes.includes(word) ? 'NODE' : word.replace(/\bn\d+\b/g, 'NODE')))
    .replace(/\b(?=[a-f-]*\d)[\da-f][\da-f-]{5,}\b|\d+(?:[.,]\d+)*/gi, 'N')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, MOST.characters);
}

export function caveatsOfRun(checks: readonly Check[], run: Example): Caveats {
  const ofChecks = checks.flatMap((check): CaveatCount[] => {
    const reason = checkLabelOf(check);
    if (reason !== 'warning' && reason !== 'not-judged') return [];
    // A run is not worth keeping for what it did not judge.
    const example = { ...run, summary: check.summary, ...(reason === 'not-judged' && { runId: undefined }) };
    return [{ reason, checker: check.checker, times: 1, runs: 1, example }];
  });
  return {
    counts: [...countMarked(checks, run), ...new Map(ofChecks.map((row) => [keyOf(row), row])).values()],
    checked: Object.fromEntries(checks.map(({ checker }) => [checker, 1])),
  };
}

export function sumOfCaveats(parts: readonly Caveats[]): Caveats {
  const sums = new Map<string, CaveatCount>();
  for (const given of parts.flatMap(({ counts }) => counts)) {
    const fits = sums.has(keyOf(given)) || hasRoom([...sums.values()], given);
    const row = fits ? given : { ...given, message: undefined };
    const sum = sums.get(keyOf(row));
    sums.set(keyOf(row), sum ? add(sum, row) : row);
  }
  return { counts: [...sums.values()], checked: sumByName(parts.map(({ checked }) => checked)) };
}

/** Whether the checks have a marked finding or a warning of which the campaign still needs a stored run. */
export function lacksExample(counts: readonly CaveatCount[], checks: readonly Check[]): boolean {
  return caveatsOfRun(checks, { title: '' }).counts.some((row) => {
    if (row.reason === 'not-judged') return false;
    const sum = counts.find((each) => keyOf(each) === keyOf(row));
    return sum ? sum.example.runId === undefined : hasRoom(counts, row);
  });
}

function hasRoom(counts: readonly CaveatCount[], { reason, expected }: CaveatCount): boolean {
  const alike = counts.filter((row) => row.reason === reason && row.expected === expected);
  return alike.filter((row) => row.message !== undefined).length < MOST.messages;
}

function keyOf({ reason, expected, checker, message = '' }: CaveatCount): string {
  return `${reason} ${expected} ${checker} ${message}`;
}

function add(sum: CaveatCount, row: CaveatCount): CaveatCount {
  const { example } = row.example.runId && !sum.example.runId ? row : sum;
  return { ...sum, times: sum.times + row.times, runs: sum.runs + row.runs, example };
}
