import { readLogLine, summarizeLogLine } from '../../core/kernel/log-lines.js';
import { groupBy } from '../../core/kernel/maps.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type {
  SignTallies,
  SignTally,
  UnusualFindings,
  UnusualOption,
  UnusualSign,
} from '../../results/store/unusual.js';
import { type FailureId, sameFailure } from '../../results/verdict/failure.js';
import { flagName } from '../../run/record/replay-command.js';
import { REPEAT_THRESHOLD } from './observer.js';
import { isLineOrFunctionSign, isLogLineSign, isWarningSign, signOfFunction, signOfOption } from './signs.js';
import type { EventsToViolation, LoggedLineKind } from './stored-signs.js';
import { addTally, emptyTally } from './tally.js';

/** An episode before a violation may hold its cause. So with this many valid runs, those episodes no longer count. */
const ENOUGH_RUNS = 10;

/** A bug need not do harm each time. So a sign is still unusual if at most this share of the valid runs has it. */
const RARE = 1 / 20;

/**
 * A node floods its log if it has a line `factor` times as often as any valid run, and less than `calm` times before a fault.
 * A stuck run lasts longer and so has more of everything. So a line that this `share` of the valid runs has needs more.
 */
const FLOOD = { factor: 4, calm: 3, common: { share: 1 / 4, factor: 10 } } as const;

/** Valid runs have shown what comes with a kind of fault once they had this many. Its effects last a little longer. */
const FAULT = { enough: 3, wakeUs: usFromMs(3000) } as const;

/** A new kind of line is an old one with other data if valid runs have it with this many words in one place. */
const VARIANTS = 4;

/** The functions that a node enters within this time are one event. */
const BURST_US = usFromMs(5);

/** Fewer failing runs have too much in common by chance. */
const LEAST_FAILING = 3;

/** An option stands out if chance would give it to all failing runs less often than this. */
const CHANCE = 0.01;

const MOST = { leads: 12, weak: 8, followers: 8 } as const;

/** The failing run that is compared. */
export interface ComparedRun {
  readonly failure: FailureId;
  readonly events: EventsToViolation;
  /** The system's options that the user did not choose. */
  readonly drawn: Readonly<Record<string, unknown>>;
  /** Those of them that shrinking tried in vain to reset. */
  readonly kept: readonly string[];
}

interface Sides {
  readonly valid: SignTally;
  readonly failing: SignTally;
}

type Found = UnusualSign & { readonly complains?: boolean };

/** What the run has that valid runs lack. Undefined if there is nothing to say. */
export function compareWithValidRuns(
  { failure, events, drawn, kept }: ComparedRun,
  tallies: SignTallies,
): UnusualFindings | undefined {
  const beginnings = tallies.valid.runs < ENOUGH_RUNS ? tallies.beginnings : emptyTally();
  const valid = beginnings.runs > 0 ? [tallies.valid, beginnings].reduce(addTally, emptyTally()) : tallies.valid;
  const failing = tallies.failing.find((each) => sameFailure(each.failure, failure))?.tally ?? emptyTally();
  const sides = { valid, failing };
  const options = optionsOf(drawn, kept, { valid: tallies.valid, failing });
  const hasSigns = events.lines.length + events.entries.length > 0;
  if (!hasSigns && options.length === 0) return undefined;
  const found = valid.runs === 0 ? [] : [...linesOf(events, sides), ...functionsOf(events, sides)];
  const ranked = found
    .sort((left, right) => byWeight(left, right, valid.runs))
    .map(({ complains: _, ...sign }): UnusualSign => sign);
  const signs = [
    ...ranked.filter(({ doubt }) => !doubt).slice(0, MOST.leads),
    ...ranked.filter(({ doubt }) => doubt).slice(0, MOST.weak),
  ];
  const alone = Object.entries(valid.had).filter(([sign, runs]) => runs === 1 && isLineOrFunctionSign(sign)).length;
  return {
    basis: {
      runs: tallies.valid.runs,
      beginnings: beginnings.runs,
      episodes: beginnings.episodes,
      failing: failing.runs,
    },
    byChance: Number((alone / Math.max(1, valid.runs)).toFixed(2)),
    ...(valid.lacksLines && { lacksLines: true }),
    ...(hasSigns && { signs }),
    more: ranked.length - signs.length,
    options,
  };
}

function linesOf(events: EventsToViolation, sides: Sides): Found[] {
  const { valid } = sides;
  const known = groupBy(Object.keys(valid.had).filter(isLogLineSign).flatMap(patternsOf), (pattern) => pattern);
  const isVariant = (sign: string) => patternsOf(sign).some((each) => (known.get(each)?.length ?? 0) >= VARIANTS);
  return [...groupBy(events.lines, ({ sign }) => sign)].flatMap(([sign, nodes]): Found[] => {
    const counts = countsOf(sign, sides);
    if (counts.valid === 0 && (valid.lacksLines || isVariant(sign))) return [];
    const told = ({ text, node, number, timeUs }: LoggedLineKind['first'], times: number) => {
      const { caller: source } = readLogLine(text);
      const where = { node, number, timeUs, ...(source && { source }) };
      return { kind: 'line' as const, text: summarizeLogLine(text), ...where, times, complains: isWarningSign(sign) };
    };
    const loudest = nodes.reduce((best, each) => (each.times > best.times ? each : best));
    const { times, calmTimes, firstLater } = loudest;
    const mostIfValid = valid.most[sign] ?? 1;
    const { factor } = counts.valid > FLOOD.common.share * valid.runs ? FLOOD.common : FLOOD;
    const isFlood = times >= Math.max(REPEAT_THRESHOLD, factor * mostIfValid) && calmTimes < FLOOD.calm;
    if (counts.valid > 0 && isFlood && firstLater) {
      const flood = { ...told(firstLater, times - calmTimes), ...counts, mostIfValid };
      return [{ ...flood, ...caveatOf(flood, events, sides) }];
    }
    if (!isRare(counts, sides)) return [];
    const earliest = nodes.reduce((best, each) => (each.first.timeUs < best.first.timeUs ? each : best));
    const shown = isFlood ? loudest : earliest;
    const line = { ...told(shown.first, shown.times), ...counts };
    return [{ ...line, ...caveatOf(line, events, sides) }];
  });
}

/** A kind of line with each of its words left open in turn. */
function patternsOf(sign: string): string[] {
  const words = sign.split(' ');
  // The first word only marks a line, and a line of one word has nothing left to compare.
  return words.length < 3 ? [] : words.map((_, at) => words.with(at, '*').join(' '));
}

function functionsOf(events: EventsToViolation, sides: Sides): Found[] {
  const bursts: UnusualSign[] = [];
  for (const { name, source, node, timeUs } of events.entries) {
    const counts = countsOf(signOfFunction(name), sides);
    if (!isRare(counts, sides)) continue;
    const sign = { kind: 'function' as const, text: name, ...(source && { source }), node, timeUs, ...counts };
    const burst = bursts.findLast(
      (each) =>
        each.node === node &&
        timeUs - each.timeUs <= BURST_US &&
        each.valid === counts.valid &&
        each.failing === counts.failing,
    );
    if (burst) {
      burst.followers ??= { first: [], all: 0 };
      if (burst.followers.all++ < MOST.followers) burst.followers.first.push({ name, ...(source && { source }) });
    } else bursts.push({ ...sign, ...caveatOf(sign, events, sides) });
  }
  return bursts;
}

function countsOf(sign: string, { valid, failing }: Sides): Pick<UnusualSign, 'valid' | 'failing'> {
  return { valid: valid.had[sign] ?? 0, failing: failing.had[sign] ?? 0 };
}

function isRare(counts: Pick<UnusualSign, 'valid' | 'failing'>, { valid, failing }: Sides): boolean {
  return counts.valid === 0 || (counts.valid <= RARE * valid.runs && 2 * counts.failing > failing.runs);
}

function caveatOf(
  sign: UnusualSign,
  { faults }: EventsToViolation,
  { valid, failing }: Sides,
): Pick<UnusualSign, 'doubt' | 'fault'> {
  const begun = faults.filter(({ fromUs }) => fromUs <= sign.timeUs);
  if (faults.length > 0 && begun.length === 0) return { doubt: 'calm' };
  const calmUs: Micros = begun.reduce((latestUs, { toUs }) => Math.max(latestUs, toUs), 0);
  const untried = begun.findLast(
    ({ kind, toUs }) =>
      toUs >= Math.min(sign.timeUs, calmUs) - FAULT.wakeUs && (valid.faults[kind] ?? 0) < FAULT.enough,
  );
  if (untried) return { doubt: 'fault', fault: untried.kind };
  // The shrunk run is not among the failing runs, and one name may cover several bugs.
  const isAlone = !failing.lacksLines && failing.runs > 0 && sign.failing <= Number(failing.runs >= LEAST_FAILING);
  return isAlone ? { doubt: 'once' } : {};
}

/** The least likely by chance comes first. Among equals: what complains, and then the earliest. */
function byWeight(left: Found, right: Found, validRuns: number): number {
  const surprise = ({ valid, failing, times = 1, mostIfValid }: Found): number => {
    // The other failing runs have the line, but perhaps not its flood.
    const runs = mostIfValid === undefined ? Math.max(1, failing) : 1;
    const excess = times >= REPEAT_THRESHOLD ? times / (mostIfValid ?? 1) : 1;
    return runs * Math.log((validRuns + 1) / (valid + 0.5)) + Math.log(excess);
  };
  return (
    surprise(right) - surprise(left) ||
    Number(right.complains ?? false) - Number(left.complains ?? false) ||
    left.timeUs - right.timeUs
  );
}

function optionsOf(drawn: ComparedRun['drawn'], kept: readonly string[], sides: Sides): UnusualOption[] {
  return Object.entries(drawn).flatMap(([name, value]) => {
    const { valid, failing } = countsOf(signOfOption(name, value) ?? '', sides);
    const isInAll = failing >= LEAST_FAILING && failing === sides.failing.runs;
    const standsOut = isInAll && ((valid + 1) / (sides.valid.runs + 2)) ** failing < CHANCE;
    const isKept = kept.includes(name);
    return standsOut || isKept
      ? { flag: `--${flagName(name)}`, value: String(value), isKept, ...(standsOut && { valid }) }
      : [];
  });
}
