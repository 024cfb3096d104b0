import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { LEFT_BEHIND_RULE } from '../../checkers/liveness/lag-under-load.js';
import { CAS_MISMATCH } from '../../checkers/models/history-words.js';
import { type Anomaly, type CheckResult, LIKELY_CAUSE } from '../../core/contracts/checker.js';
import { STREAMS } from '../../core/contracts/program.js';
import type { ServerLog } from '../../core/contracts/server-logs.js';
import type { RunEvent } from '../../core/history/events.js';
import { enumerated, grouped } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { quoteLogLine, readLogLine } from '../../core/kernel/log-lines.js';
import { getOrAdd, groupBy } from '../../core/kernel/maps.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { findingsOf } from '../../results/verdict/findings.js';

/** A node counts as serving nobody after this many consecutive unsuccessful operations. */
const LEAST_FAILURES = 3;
/** A line counts as repeated if it occurs this often. */
const LEAST_TIMES = 3;
/** How many lines at the end of a log are compared at most. */
const MOST_LINES = 20_000;
const SOUNDS_WRONG = /error|exception|fail|fatal|panic|refus|denied|cannot|unable|warn|reject|ignor/i;
/** How many lines about a node that was left behind are quoted: from its own log, and from the other logs. */
const MOST_QUOTED = { own: 3, others: 2 } as const;

interface Service {
  lastUs: Micros | undefined;
  failures: number;
}

interface Repeated {
  readonly text: string;
  readonly times: number;
  readonly lastUs: Micros;
}

/**
 * Adds a likely cause to a run that lacks progress: if a node serves no client at the end, quotes the line that it has
 * repeated most since it stopped serving. For a node that was left behind, it quotes the errors that only concern it.
 */
export class UnservingNodes {
  private readonly nodes = new Map<NodeId, Service>();
  private readonly faultsUs: Micros[] = [];
  private hasServed = false;

  observe(event: RunEvent): void {
    if (event.kind === 'fault') this.faultsUs.push(event.timeUs);
    if (event.kind !== 'ok' && event.kind !== 'fail' && event.kind !== 'info') return;
    const isServed = event.kind === 'ok' || event.error === CAS_MISMATCH;
    this.hasServed ||= isServed;
    if (event.node === undefined) return;
    const service = getOrAdd(this.nodes, event.node, () => ({ lastUs: undefined, failures: 0 }));
    service.failures = isServed ? 0 : service.failures + 1;
    if (isServed) service.lastUs = event.timeUs;
  }

  addTo(checks: CheckResult[], logs: ReadonlyMap<NodeId, ServerLog>): CheckResult[] {
    if (
      findingsOf(checks)[0]?.anomaly.kind === LEFT_BEHIND_RULE &&
      checks.some(({ anomalies }) => anomalies.some(laggardOf))
    )
      return checks.map((check) => ({ ...check, anomalies: check.anomalies.map((each) => this.withLogs(each, logs)) }));
    const open = checks.filter(({ verdict }) => verdict !== 'valid');
    const blamed = open.find(({ facts }) => !(LIKELY_CAUSE in facts));
    // Add nothing if the streams check failed: it gives a better cause, and quotes the log itself.
    if (blamed === undefined || open.some(({ checker }) => checker === STREAMS)) return checks;
    // After a crash or a wrong step, what a node repeats is an effect at best.
    const [first] = findingsOf(checks);
    if (first && !LIVENESS_CHECKS.includes(first.checker)) return checks;
    const isUnserving = (node: NodeId) => !this.hasServed || (this.nodes.get(node)?.failures ?? 0) >= LEAST_FAILURES;
    const isOutage = !this.hasServed || [...this.nodes.keys()].every(isUnserving);
    // Unless the whole cluster is down, suspect a node only if a check names it: a healthy follower may refuse every
    // client too.
    const isNamed = (node: NodeId) => open.some(({ summary }) => names(summary, node));
    const suspects = [...logs].filter(([node]) => isUnserving(node) && (isOutage || isNamed(node)));
    const [worst] = suspects
      .map(([node, log]) => ({ node, lines: repeatedLines(log, this.nodes.get(node)?.lastUs ?? 0) }))
      .sort((left, right) => (right.lines[0]?.times ?? 0) - (left.lines[0]?.times ?? 0));
    const [most] = worst?.lines ?? [];
    if (worst === undefined || most === undefined) return checks;
    const lastUs = this.nodes.get(worst.node)?.lastUs;
    // Also look for an error line: in a node that logs every message, those routine lines are the most repeated.
    const wrong = worst.lines.find(({ text }) => SOUNDS_WRONG.test(text));
    const cause = `${worst.node} served no client${lastUs === undefined ? '' : ` after ${showTime(lastUs)}`}. The most frequent line in its log is ${quote(most)}${wrong && wrong !== most ? `; the most frequent error is ${quote(wrong)}` : ''}.`;
    return checks.map((check) =>
      check === blamed ? { ...check, facts: { ...check.facts, [LIKELY_CAUSE]: cause } } : check,
    );
  }

  /** Adds the errors that the laggard repeats since the last fault, and those that other nodes repeat about it. */
  private withLogs(anomaly: Anomaly, logs: ReadonlyMap<NodeId, ServerLog>): Anomaly {
    const laggard = laggardOf(anomaly);
    const { toUs = 0 } = anomaly;
    if (laggard === undefined) return anomaly;
    const fromUs = this.faultsUs.findLast((timeUs) => timeUs <= toUs) ?? 0;
    const errors = (isAboutLaggard: boolean) =>
      [...logs].flatMap(([node, log]) => {
        const lines = log.lines
          .slice(-MOST_LINES)
          .filter(({ text, timeUs = Number.POSITIVE_INFINITY }) => timeUs <= toUs && SOUNDS_WRONG.test(text))
          .filter(({ text }) => (node === laggard || names(text, laggard)) === isAboutLaggard);
        return repeatedLines({ ...log, lines }, fromUs).map((line) => ({ ...line, node }));
      });
    // What healthy nodes repeat too is no cause, and neither is what ended soon after the fault.
    const common = new Set(errors(false).map(({ text }) => formOf(text)));
    const isWarning = ({ text }: Repeated) => Number(readLogLine(text).level === 'warn');
    const telling = errors(true)
      .filter(({ text, lastUs }) => !common.has(formOf(text)) && lastUs >= (fromUs + toUs) / 2)
      .sort((left, right) => isWarning(left) - isWarning(right) || right.times - left.times);
    const quoted = [
      ...telling.filter(({ node }) => node === laggard).slice(0, MOST_QUOTED.own),
      ...telling.filter(({ node }) => node !== laggard).slice(0, MOST_QUOTED.others),
    ];
    const said = [...groupBy(quoted, ({ node }) => node)]
      .map(([node, lines]) => `${node} keeps logging ${enumerated(lines.map(quote))}.`)
      .join(' ');
    return said === '' ? anomaly : { ...anomaly, circumstances: { ...anomaly.circumstances, logs: said } };
  }
}

function laggardOf({ kind, nodes }: Anomaly): NodeId | undefined {
  return kind === LEFT_BEHIND_RULE ? nodes?.[0] : undefined;
}

function names(text: string, node: NodeId): boolean {
  return text.split(/[^\w-]+/).includes(node);
}

function quote({ text, times }: Repeated): string {
  return `${quoteLogLine(text)} (${grouped(times)} times)`;
}

function formOf(text: string): string {
  return text.replace(/\b[\da-f]{6,}\b|\d+/gi, '0');
}

/**
 * The repeated lines from `fromUs` on, the most frequent first. Lines that differ only in numbers count as the same
 * line. Those that were routine before are left out.
 */
function repeatedLines({ lines }: ServerLog, fromUs: Micros): Repeated[] {
  const counts = new Map<string, Repeated>();
  const before = new Map<string, number>();
  for (const { text, timeUs = fromUs } of lines.slice(-MOST_LINES)) {
    // Skip indented lines, which are stack frames, and lines without words.
    if (!/^\S.*\p{L}/u.test(text)) continue;
    const form = formOf(text);
    const earlier = before.get(form) ?? 0;
    if (timeUs < fromUs) before.set(form, earlier + 1);
    else if (earlier < LEAST_TIMES || SOUNDS_WRONG.test(text))
      counts.set(form, { text, times: (counts.get(form)?.times ?? 0) + 1, lastUs: timeUs });
  }
  const wrongness = ({ text }: Repeated) => Number(SOUNDS_WRONG.test(text));
  const repeated = [...counts.values()].filter(({ times }) => times >= LEAST_TIMES);
  return repeated.sort((left, right) => right.times - left.times || wrongness(right) - wrongness(left));
}
