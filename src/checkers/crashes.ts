import type { Anomaly, Checker, CheckResult } from '../core/contracts/checker.js';
import { STREAMS } from '../core/contracts/program.js';
import { TEST_COMMANDS } from '../core/contracts/test-commands.js';
import { type AssertionEvent, isBroken } from '../core/history/assertions.js';
import { describeCrash, signalOf } from '../core/history/crash-words.js';
import type { CrashCause, CrashEvent, Excuse, FaultEvent, RunEvent } from '../core/history/events.js';
import { count } from '../core/kernel/count.js';
import type { NodeId } from '../core/kernel/ids.js';
import { type Micros, showTime } from '../core/kernel/units.js';
import { asAt } from '../core/ports/functions.js';
import { ASSERTIONS } from './assertions/checker.js';
import { assertionBehind } from './assertions/panics.js';
import { placeOfCrash } from './crash-place.js';
import { formerPlacesOf } from './former-crash-places.js';

export const CRASHES = 'crashes';

/**
 * Maximum number of crashes to list one by one. A server that cannot start may crash very often. After these, up to as
 * many more are listed if each is the first of its kind and place, so that a frequent crash does not hide another.
 */
const MAX_LISTED = 20;

/**
 * Faults within this many microseconds of a crash, before or after it, may have caused it. A fault is recorded only
 * when its probe has confirmed it, which can be after the crash. Servers also crash more often shortly after a restart.
 */
const NEAR_US = 2_000_000;

/** Whether a crash with this cause is a bug of the node. */
const IS_BUG: Readonly<Record<CrashCause, boolean>> = {
  exit: true,
  panic: true,
  crash: true,
  'never-ready': false,
  killed: false,
  'no-memory': false,
  'no-space': false,
};

/** Each continues "2 stops or panics". */
const EXCUSED: Readonly<Record<Excuse, string>> = {
  'bad-disk': 'on a bad disk',
  'no-member': 'of a removed or empty member',
  'lost-connection': 'of a thread that had lost a connection',
  shutdown: 'while the run stopped the nodes',
  traitor: 'of a traitor',
};

/** A fault, from its injection at `timeUs` until its heal. */
interface FaultSpan extends FaultEvent {
  /** Infinite if it was not healed. */
  toUs: Micros;
}

/**
 * Checks that no node exited or panicked unless a fault caused it. Such a crash is a bug of the node, even if no client
 * noticed it. If something else ended the node, for example a lack of memory, the verdict is `unknown`.
 */
export function crashes(): Checker {
  return new CrashChecker();
}

/**
 * Moves the results of `crashes`, `own-assertions` and `streams` to the front unless they are valid, because they may be the
 * cause of the other violations.
 */
export function causesFirst(checks: readonly CheckResult[]): CheckResult[] {
  const isCause = ({ checker, verdict }: CheckResult) =>
    (hasOwnPlaces(checker) || checker === STREAMS) && verdict !== 'valid';
  return [...checks.filter(isCause), ...checks.filter((check) => !isCause(check))];
}

/** Whether each place of this checker's anomalies is a failure of its own, and never a sign of another. */
export function hasOwnPlaces(checker: string): boolean {
  return checker === CRASHES || checker === ASSERTIONS || checker === TEST_COMMANDS;
}

class CrashChecker implements Checker {
  readonly name = CRASHES;
  readonly reads = 'history';
  readonly class = 'safety';
  /** Crashes that are bugs of the nodes. */
  private own: CrashEvent[] = [];
  /** Nodes ended by something else, such as a lack of memory. */
  private readonly foreign: CrashEvent[] = [];
  private readonly broken: AssertionEvent[] = [];
  private readonly faults = new Map<number, FaultSpan>();
  /** Nodes that have been Byzantine. Their crashes are not violations. */
  private readonly traitors = new Set<NodeId>();
  private readonly excused = new Map<Excuse, number>();
  /** Whether a node has answered anything. */
  private wasUp = false;

  observe(event: RunEvent): void {
    this.wasUp ||= event.kind === 'ok' || (event.kind === 'status' && event.status.up);
    if (event.kind === 'fault') this.observeFault(event);
    if (event.kind === 'note' && event.excuse) this.excuse(event.excuse);
    if (event.kind === 'assertion' && isBroken(event)) this.broken.push(event);
    if (event.kind !== 'crash') return;
    if (this.traitors.has(event.node)) this.excuse('traitor');
    else if (IS_BUG[event.cause]) this.own.push(event);
    else this.foreign.push(event);
  }

  hasViolation(): boolean {
    return this.own.some((crash) => !assertionBehind(crash, this.broken));
  }

  conclude(): CheckResult {
    const judged = this.judge();
    const asserted = this.own.length - Number(judged.facts.crashes);
    const left = `${count(asserted, 'stop or panic', 'stops or panics')} came from a broken assertion: see ${ASSERTIONS}.`;
    const result = asserted > 0 ? { ...judged, summary: `${judged.summary} ${left}` } : judged;
    if (this.excused.size === 0) return result;
    const each = [...this.excused].map(
      ([why, times]) => `${count(times, 'stop or panic', 'stops or panics')} ${EXCUSED[why]}`,
    );
    const excused = [...this.excused.values()].reduce((sum, times) => sum + times);
    return {
      ...result,
      summary: `${result.summary} Excused: ${each.join(', ')}.`,
      facts: { ...result.facts, excused },
    };
  }

  private excuse(why: Excuse): void {
    this.excused.set(why, (this.excused.get(why) ?? 0) + 1);
  }

  private judge(): CheckResult {
    const { foreign } = this;
    const own = this.own.filter((crash) => !assertionBehind(crash, this.broken));
    const base = { checker: this.name, facts: { crashes: own.length, endedFromOutside: foreign.length } };
    const [first] = own;
    if (first !== undefined) {
      const more = own.length > 1 ? ` (and ${count(own.length - 1, 'more crash', 'more crashes')})` : '';
      const anomalies = listed(own).map((crash) => this.anomalyOf(crash));
      return { ...base, verdict: 'invalid', summary: `${titleOf(first)}${more}.`, anomalies };
    }
    const [outside] = foreign;
    if (outside !== undefined) {
      const summary = `Inconclusive: ${titleOf(outside)}, and no fault of the run caused this.`;
      return { ...base, verdict: 'unknown', summary, anomalies: [] };
    }
    const summary = `No ${this.own.length > 0 ? 'other ' : ''}${this.excused.has('traitor') ? 'honest ' : ''}node crashed by itself.`;
    if (this.wasUp) return { ...base, verdict: 'valid', summary, anomalies: [] };
    return {
      ...base,
      verdict: 'valid',
      caveat: 'not-judged',
      summary: `${summary} However, no node ever answered.`,
      anomalies: [],
    };
  }

  private observeFault(event: FaultEvent): void {
    const { phase, id, fault, timeUs } = event;
    if (phase === 'inject') this.faults.set(id, { ...event, toUs: Number.POSITIVE_INFINITY });
    const span = this.faults.get(id);
    if (phase === 'heal' && span) span.toUs = timeUs;
    if (fault.kind !== 'byzantine') return;
    for (const node of fault.nodes) this.traitors.add(node);
    const { beganUs = timeUs } = event;
    const isOfTraitor = (crash: CrashEvent) => fault.nodes.includes(crash.node) && crash.timeUs >= beganUs;
    for (const crash of this.own) if (isOfTraitor(crash)) this.excuse('traitor');
    this.own = this.own.filter((crash) => !isOfTraitor(crash));
  }

  private anomalyOf(crash: CrashEvent): Anomaly {
    const { node, timeUs } = crash;
    const log = [...crash.log, ...(crash.sampledStack ?? [])];
    const faults = [...this.faults.values()].filter(
      (fault) => fault.timeUs <= timeUs + NEAR_US && fault.toUs >= timeUs - NEAR_US,
    );
    const [kind, place, formerPlaces] = [kindOf(crash), placeOfCrash(crash), formerPlacesOf(crash)];
    const hasBadDisk = faults.some(
      ({ fault }) => /^disk-(full|error)$/.test(fault.kind) && 'nodes' in fault && fault.nodes.includes(node),
    );
    return {
      ...(place !== undefined && { place }),
      ...(formerPlaces.length > 0 && { formerPlaces }),
      // Earlier releases gave the same crash either kind, depending on the backend and on the faults in force.
      ...((kind === 'panic' || crash.reason !== undefined) &&
        crash.exitCode !== undefined && { formerKind: kind === 'panic' ? 'unexpected-exit' : 'panic' }),
      kind,
      title: titleOf(crash),
      story: [
        `Faults within ${NEAR_US / 1e6} s of the crash: ${faults.map(describeFault).join(', ') || 'none'}.`,
        ...(crash.refused
          ? [`Just before, the simulator had refused ${node}: ${crash.refused.join(', ')}. Rule that out as the cause.`]
          : []),
        ...(hasBadDisk && signalOf(crash) !== 'SIGSEGV'
          ? [`A stop on a failing disk is excused if its last words tell of the failed call. Those of ${node} do not.`]
          : []),
        log.length > 0 ? `Log of ${node}:\n${log.join('\n')}` : `${node} logged nothing.`,
      ],
      operations: [],
      nodes: [node],
      fromUs: timeUs,
      toUs: timeUs,
    };
  }
}

function listed(all: readonly CrashEvent[]): CrashEvent[] {
  const seen = new Set<string>();
  const chosen = all.filter((crash, index) => {
    const name = `${kindOf(crash)} ${placeOfCrash(crash)}`;
    const isListed = index < MAX_LISTED || !seen.has(name);
    seen.add(name);
    return isListed;
  });
  return chosen.slice(0, 2 * MAX_LISTED);
}

/** A signal that the process brings upon itself is a `panic`, whether the backend sees the signal or an exit code. */
function kindOf({ cause, exitCode = 0 }: CrashEvent): string {
  const isSignal = signalOf({ exitCode, log: [] }) !== undefined;
  return cause === 'panic' || cause === 'crash' || isSignal ? 'panic' : 'unexpected-exit';
}

function titleOf(crash: CrashEvent): string {
  return describeCrash(crash, `at ${showTime(crash.timeUs)}`).replace(/(?<!\.)\.$/, '');
}

function describeFault({ nemesis, fault, at, timeUs, toUs }: FaultSpan): string {
  const where = 'nodes' in fault ? ` of ${fault.nodes.join(', ')}` : '';
  const until = toUs === Number.POSITIVE_INFINITY ? ' on' : ` to ${showTime(toUs)}`;
  return `${fault.kind}${where} by ${nemesis}${asAt(at)} from ${showTime(timeUs)}${until}`;
}
