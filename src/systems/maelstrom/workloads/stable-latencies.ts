import type { Anomaly, Checker, CheckResult } from 'assay/plugin';
import { count, showTime } from 'assay/plugin';
import { ElementTimelines, type SetFullStatistics } from './element-timelines.js';

/** Limits on the stable latencies. Undefined: none. */
export interface LatencyLimits {
  readonly medianMs: number | undefined;
  readonly longestMs: number | undefined;
}

/** Maelstrom's quantiles, by the names of their facts. */
const QUANTILES = { stableMinMs: 0, stableMedianMs: 0.5, stableP95Ms: 0.95, stableP99Ms: 0.99, stableMaxMs: 1 };

/** Adds Maelstrom's figures to the result of a set's checker, and makes it invalid if they exceed a limit. */
export function withStableLatencies(checker: Checker, limits: LatencyLimits): Checker {
  const timelines = new ElementTimelines();
  return {
    name: checker.name,
    reads: checker.reads,
    class: 'needs-end',
    observe(event) {
      timelines.observe(event);
      checker.observe(event);
    },
    async conclude(budgetMs) {
      const figures = timelines.figures();
      return withLimits(withFigures(await checker.conclude(budgetMs), figures), figures, limits);
    },
  };
}

function withFigures(result: CheckResult, figures: SetFullStatistics): CheckResult {
  const { attempted, lost, neverRead, duplicated, stable } = figures;
  if (attempted === 0) return result;
  const stale = stable.filter(({ latencyMs }) => latencyMs > 0).length;
  const latencies = Object.entries(QUANTILES).map(([name, share]) => [name, quantile(figures, share)?.latencyMs]);
  const facts = stable.length > 0 ? Object.fromEntries(latencies) : undefined;
  const sentences = [
    result.summary,
    `Of ${count(attempted, 'element')}: ${lost} lost, ${stale} stale, ${neverRead} never read, ${duplicated} duplicated.`,
    facts &&
      `Stable latencies: min ${facts.stableMinMs} ms, median ${facts.stableMedianMs} ms, 95% ${facts.stableP95Ms} ms, 99% ${facts.stableP99Ms} ms, max ${facts.stableMaxMs} ms.`,
  ];
  return {
    ...result,
    summary: sentences.filter(Boolean).join(' '),
    facts: { ...result.facts, attempted, stable: stable.length, lost, stale, neverRead, duplicated, ...facts },
  };
}

function withLimits(
  result: CheckResult,
  figures: SetFullStatistics,
  { medianMs, longestMs }: LatencyLimits,
): CheckResult {
  const exceeded = [
    ...tooSlow('median', quantile(figures, 0.5), medianMs),
    ...tooSlow('longest', quantile(figures, 1), longestMs),
  ];
  if (exceeded.length === 0) return result;
  const { caveat: _, reason: __, ...rest } = result;
  const sentence = `Too slow: ${exceeded.map(({ title }) => title).join('; ')}.`;
  return {
    ...rest,
    verdict: 'invalid',
    summary: result.verdict === 'invalid' ? `${result.summary} ${sentence}` : `${sentence} ${result.summary}`,
    anomalies: [...result.anomalies, ...exceeded],
  };
}

type Stable = SetFullStatistics['stable'][number];

/** Picks a quantile as Jepsen's `frequency-distribution` does, without interpolation. */
function quantile({ stable }: SetFullStatistics, share: number): Stable | undefined {
  return stable[Math.min(stable.length - 1, Math.floor(stable.length * share))];
}

function tooSlow(which: string, stable: Stable | undefined, limitMs: number | undefined): Anomaly[] {
  if (stable === undefined || limitMs === undefined || stable.latencyMs <= limitMs) return [];
  const { element, knownUs, latencyMs } = stable;
  const toUs = knownUs + 1000 * latencyMs;
  return [
    {
      kind: 'stable-latency',
      title: `the ${which} stable latency is ${latencyMs} ms, above the limit of ${limitMs} ms`,
      story: [
        `${showTime(knownUs)}: ${element} had been acknowledged or read.`,
        `${showTime(toUs)}: a later read began, and did not return ${element}.`,
      ],
      operations: [],
      fromUs: knownUs,
      toUs,
      late: { fromUs: knownUs, toUs, byUs: 1000 * (latencyMs - limitMs) },
    },
  ];
}
