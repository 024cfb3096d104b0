import { posix } from 'node:path';
import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import type { ServerLog } from '../../core/contracts/server-logs.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { Micros } from '../../core/kernel/units.js';
import type { FunctionTracer } from '../../core/ports/functions.js';
import type { ResultsStore } from '../../results/store/results.js';
import { countEpisodes, type RunRecord } from '../../results/store/run-record.js';
import { FUNCTIONS_FILE, type FunctionEntry, type SignTallies, type SignTally } from '../../results/store/unusual.js';
import { type FailureId, findingOf } from '../../results/verdict/failure.js';
import { provenAtUs } from '../../results/verdict/findings.js';
import { signOfFunction, signOfLine, signOfOption } from './signs.js';
import { emptyTally, TALLY_LIMITS } from './tally.js';

/** A node that logs a kind of line this often repeats it. */
export const REPEAT_THRESHOLD = 10;

type Faults = RunRecord['counts']['faults'];

/** Keeps what one run logged and entered, and reduces it to signs once the run has been judged. */
export class SignsObserver {
  private readonly logs = new Map<NodeId, ServerLog>();
  private readonly episodes: { readonly endUs: Micros; readonly faults: SignTally['faults'] }[] = [];
  private entries: FunctionEntry[] = [];

  readonly onLog = (node: NodeId, log: ServerLog): void => {
    this.logs.set(node, log);
  };

  readonly onEpisodeEnd = (endUs: Micros, faults: Faults): void => {
    this.episodes.push({ endUs, faults: confirmedOf(faults) });
  };

  readonly onFunctions = (view: FunctionTracer): void => {
    const byName = new Map(view.all().map((each) => [each.name, each]));
    this.entries = view.names('run').flatMap((name) => {
      const { isListed, file, line, firstNode: node, firstUs: timeUs } = byName.get(name) ?? {};
      const source = file && line ? `${posix.basename(file)}:${line}` : undefined;
      return isListed && timeUs !== undefined ? { name, source, node, timeUs } : [];
    });
  };

  /** Stores the functions of a failing run beside its logs. A full disk must not cost the run its violation. */
  save({ id, verdict }: RunRecord, store: ResultsStore): void {
    if (verdict !== 'invalid' || this.entries.length === 0) return;
    tryOrUndefined(() => store.open(id).write(FUNCTIONS_FILE, `${JSON.stringify(this.entries)}\n`));
  }

  /** When the run first had each kind of line and each function. */
  firstUs(): Map<string, Micros> {
    const firstUs = new Map<string, Micros>();
    for (const { text, timeUs = 0 } of [...this.logs.values()].flatMap(({ lines }) => lines)) {
      const sign = signOfLine(text);
      if (sign !== undefined && (firstUs.size < TALLY_LIMITS.kindsOfLine || firstUs.has(sign)))
        firstUs.set(sign, Math.min(timeUs, firstUs.get(sign) ?? timeUs));
    }
    for (const { name, timeUs } of this.entries) firstUs.set(signOfFunction(name), timeUs);
    return firstUs;
  }

  /** @param failure the one that the campaign counts the run for */
  conclude(record: RunRecord, failure: FailureId | undefined): Partial<SignTallies> {
    const { verdict, options, counts, checks } = record;
    if (verdict === 'unknown') return {};
    if (verdict === 'valid') {
      const whole = this.until(Number.POSITIVE_INFINITY, record);
      return { valid: { ...whole, episodes: countEpisodes(options), faults: confirmedOf(counts.faults) } };
    }
    const anomaly = failure && findingOf(checks, failure)?.anomaly;
    const beginnings = this.beginningOf(record);
    return {
      ...(beginnings && { beginnings }),
      ...(failure && anomaly && { failing: [{ failure, tally: this.until(provenAtUs(anomaly), record) }] }),
    };
  }

  /** The episodes that had ended when the first anomaly began. */
  private beginningOf(record: RunRecord): SignTally | undefined {
    const invalid = record.checks.filter(({ verdict }) => verdict === 'invalid');
    const beganUs = invalid
      .flatMap(({ anomalies }) => (anomalies.length > 0 ? anomalies.map(({ fromUs = 0 }) => fromUs) : 0))
      .reduce((first, each) => Math.min(first, each), Number.POSITIVE_INFINITY);
    const index = this.episodes.findLastIndex(({ endUs }) => endUs < beganUs);
    const last = this.episodes[index];
    if (!last) return undefined;
    const tally = { ...this.until(last.endUs, record), episodes: index + 1, faults: last.faults };
    // The others serve on while one node is stuck, so an episode proves nothing of a line that keeps coming.
    if (invalid.some(({ checker }) => LIVENESS_CHECKS.includes(checker))) {
      for (const [sign, times] of Object.entries(this.until(Number.POSITIVE_INFINITY, record).most))
        if (times >= (tally.most[sign] ?? 1) + REPEAT_THRESHOLD) delete tally.had[sign];
    }
    return tally;
  }

  private until(untilUs: Micros, { options }: RunRecord): SignTally {
    const tally = { ...emptyTally(), runs: 1 };
    for (const { lines } of this.logs.values()) {
      const own = new Map<string, number>();
      for (const { text, timeUs = 0 } of lines) {
        const sign = timeUs <= untilUs ? signOfLine(text) : undefined;
        if (sign === undefined) continue;
        if (own.size < TALLY_LIMITS.kindsOfLine || own.has(sign)) own.set(sign, (own.get(sign) ?? 0) + 1);
        else tally.lacksLines = true;
      }
      for (const [sign, times] of own) {
        tally.had[sign] = 1;
        if (times > (tally.most[sign] ?? 1)) tally.most[sign] = times;
      }
    }
    for (const { name, timeUs } of this.entries) if (timeUs <= untilUs) tally.had[signOfFunction(name)] = 1;
    for (const [name, value] of Object.entries(options.systemOptions)) {
      const sign = signOfOption(name, value);
      if (sign !== undefined) tally.had[sign] = 1;
    }
    return tally;
  }
}

function confirmedOf(faults: Faults): SignTally['faults'] {
  return Object.fromEntries(Object.entries(faults).map(([kind, { confirmed }]) => [kind, confirmed]));
}
