import type { Anomaly, Checker, CheckResult, MarkedFinding } from '../../../core/contracts/checker.js';
import type { MarkReason } from '../../../core/contracts/marks.js';
import { STREAMS } from '../../../core/contracts/program.js';
import { TEST_COMMANDS_NAME } from '../../../core/contracts/test-commands.js';
import { type AssertionEvent, isBroken } from '../../../core/history/assertions.js';
import { isFatal } from '../../../core/history/complaints.js';
import {
  describeCrash,
  isBadAccess,
  lacksReason,
  lineBeforeExit,
  quotedLineOf,
  signalOf,
} from '../../../core/history/crash-words.js';
import {
  beganUsOf,
  type CrashCause,
  type CrashEvent,
  crashIn,
  type Excuse,
  provenCrashIn,
  type RunEvent,
} from '../../../core/history/events.js';
import { isRuntimeError } from '../../../core/history/runtime-errors.js';
import { SANITIZER_HEADING } from '../../../core/history/sanitizer-reports.js';
import { isOwnCaller } from '../../../core/history/stack-frames.js';
import { type FaultSpan, Timeline } from '../../../core/history/timeline.js';
import { count } from '../../../core/kernel/count.js';
import { summarizeLogLine } from '../../../core/kernel/log-lines.js';
import { showTime } from '../../../core/kernel/units.js';
import { stopsGracefully } from '../../../core/ports/faults.js';
import { entryPhrase } from '../../../core/ports/functions.js';
import { dedupeMarked } from '../../common/dedupe-marked.js';
import { ASSERTIONS_CHECK } from '../assertions/checker.js';
import { markByAssertion } from '../assertions/panics.js';
import { crashSignatureOf, isOfUnknownCause, placeOfCaller } from './crash-signature.js';
import { formerSignaturesOf } from './former-crash-signatures.js';

export const CRASHES_CHECK = 'crashes';

/** The message of a removed member's exit without any error. */
export const LEFT_CLEANLY = 'a removed member exited without an error';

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

/** The causes of a crash that are no bug of the node. */
const UNKNOWN_REASONS: Readonly<Partial<Record<CrashCause, MarkReason>>> = {
  'never-ready': 'never-ready',
  killed: 'ended-from-outside',
  'no-memory': 'ended-from-outside',
  'no-space': 'ended-from-outside',
};

/** Each continues "2 stops or panics". */
const EXCUSED: Readonly<Record<Exclude<Excuse, 'unclassified'>, string>> = {
  'bad-disk': 'on a bad disk',
  'no-member': 'of a removed or empty member',
  'lost-connection': 'of a thread that had lost a connection',
  shutdown: 'while the run stopped the nodes',
  traitor: 'of a traitor',
  'companion-exit': "of an auxiliary machine's command",
  'harmless-line': 'that the adapter calls harmless',
  restarted: 'during startup, under a restart policy',
  'stalled-disk': 'on a stalled disk',
};

const HOW_TO_DECLARE =
  "If that is a bug, add the line to the adapter's `fatalLines`. If it is not, add the line to `harmlessLines`.";

const UNKNOWN_CAUSE =
  'Assay cannot tell the cause: neither the log nor a stack names it. So accepting this crash covers no other. To give it a name, have the program log an error before it ends.';

const MAY_STOP_FOR_STALL =
  "If the server stops on purpose when its disk stalls, add the line with which it says so to the adapter's `diskStallLines`.";

interface Seen {
  readonly crash: CrashEvent;
  readonly excuse: Excuse | undefined;
}

/**
 * Checks that no node exited or panicked, and no companion crashed, unless a fault caused it. Such a crash is a bug,
 * even if no client noticed it. If something else ended the node, such as a lack of memory, the verdict is `unknown`.
 */
export function crashChecker(): Checker {
  return new CrashChecker();
}

/**
 * Moves the results of `crashes`, `own-assertions` and `streams` to the front unless they are valid, because they may be the
 * cause of the other violations.
 */
export function crashChecksFirst(checks: readonly CheckResult[]): CheckResult[] {
  const isCause = ({ checker, verdict }: CheckResult) =>
    (isEachPlaceDistinct(checker) || checker === STREAMS) && verdict !== 'valid';
  return [...checks.filter(isCause), ...checks.filter((check) => !isCause(check))];
}

/** Whether each place of this checker's anomalies is a failure of its own, and never a sign of another. */
export function isEachPlaceDistinct(checker: string): boolean {
  return checker === CRASHES_CHECK || checker === ASSERTIONS_CHECK || checker === TEST_COMMANDS_NAME;
}

class CrashChecker implements Checker {
  readonly name = CRASHES_CHECK;
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly seen: Seen[] = [];
  /** Those that the backend has not excused. `hasViolation` is asked after each event, and excused ones may be many. */
  private readonly suspects: Seen[] = [];
  private readonly broken: AssertionEvent[] = [];
  private readonly timeline = new Timeline();
  /** Whether a node has answered anything. */
  private wasUp = false;
  /** The part of the load before the first fault, end of a process or abandoned request. Nothing broke a connection then. */
  private readonly undisturbed = { fromUs: Infinity, toUs: Infinity };

  observe(event: RunEvent): void {
    this.wasUp ||= event.kind === 'ok' || (event.kind === 'status' && event.status.up);
    this.timeline.observe(event);
    const { undisturbed } = this;
    if (event.kind === 'phase' && event.phase === 'load') undisturbed.fromUs = event.timeUs;
    else if (event.timeUs >= undisturbed.fromUs && mayBreakConnections(event))
      undisturbed.toUs = Math.min(undisturbed.toUs, event.kind === 'fault' ? beganUsOf(event) : event.timeUs);
    if (event.kind === 'assertion' && isBroken(event)) this.broken.push(event);
    const note = event.kind === 'note' ? event : undefined;
    const crash = crashIn(event);
    if (!crash) return;
    const seen = { crash, excuse: note?.excuse };
    this.seen.push(seen);
    if (!seen.excuse) this.suspects.push(seen);
  }

  hasViolation(): boolean {
    return this.suspects.some((each) => this.markOf(each) === undefined);
  }

  conclude(): CheckResult {
    const own = this.suspects.filter((each) => this.markOf(each) === undefined).map(({ crash }) => crash);
    const marked = this.seen.flatMap((each): MarkedFinding[] => {
      const reason = this.markOf(each);
      if (!reason) return [];
      const { crash } = each;
      const title = reason === 'unclassified' && crash.hasSurvived ? titleOfLine(crash) : titleOf(crash);
      const message = reason === 'no-member' && isCleanExit(crash) ? LEFT_CLEANLY : messageOf(crash);
      const spoilt = this.hadSpoiltBytes(crash) && { hadSpoiltBytes: true };
      return [{ ...this.anomalyOf(crash, true), title, reason, message, ...spoilt }];
    });
    const having = (...reasons: string[]) => marked.filter(({ reason }) => reasons.includes(reason));
    const stops = (reason: string, what: string) => {
      const { length } = having(reason);
      return length > 0 ? [`${count(length, 'stop or panic', 'stops or panics')} ${what}`] : [];
    };
    const [inconclusive, excused] = [having(...Object.values(UNKNOWN_REASONS)), having(...Object.keys(EXCUSED)).length];
    const excuses = Object.entries(EXCUSED).flatMap(([reason, what]) => stops(reason, what));
    const judged = this.judge(own, inconclusive[0], (reason) => dedupeMarked(having(reason)).marked ?? []);
    return {
      checker: this.name,
      ...judged,
      summary: [
        judged.summary,
        ...stops('broken-assertion', `came from a broken assertion: see ${ASSERTIONS_CHECK}.`),
        ...(excused > 0 ? [`Not counted as violations: ${excuses.join(', ')}.`] : []),
      ].join(' '),
      anomalies: listed(own).map((crash) => this.anomalyOf(crash)),
      ...dedupeMarked(marked),
      facts: { crashes: own.length, endedFromOutside: inconclusive.length, ...(excused > 0 && { excused }) },
    };
  }

  /** Undefined for a violation. A treason or an assertion may be recorded after the crash that it explains. */
  private markOf({ crash, excuse }: Seen): MarkReason | undefined {
    if (excuse !== 'bad-disk' && this.timeline.isTraitor(crash.node, crash.timeUs)) return 'traitor';
    const { fromUs, toUs } = this.undisturbed;
    // That is no proof of a bug, because a peer may close a connection for reasons of its own.
    if (excuse === 'lost-connection' && fromUs + NEAR_US < crash.timeUs && crash.timeUs < toUs - NEAR_US)
      return 'unrecorded';
    return excuse ?? UNKNOWN_REASONS[crash.cause] ?? markByAssertion(crash, this.broken);
  }

  private hadSpoiltBytes({ node, timeUs }: CrashEvent): boolean {
    const faults = this.timeline.faults({ node, trait: 'spoils-bytes', fromUs: timeUs, toUs: timeUs });
    return faults.some(({ inject }) => inject.probe.confirmed);
  }

  private judge(
    [first, ...others]: readonly CrashEvent[],
    inconclusive: Anomaly | undefined,
    kindsWith: (reason: MarkReason) => readonly Anomaly[],
  ): Pick<CheckResult, 'verdict' | 'lacks' | 'caveat' | 'summary'> {
    const firstWith = (reason: MarkReason): Anomaly | undefined => kindsWith(reason)[0];
    const more = others.length > 0 ? ` (and ${count(others.length, 'more crash', 'more crashes')})` : '';
    if (first) return { verdict: 'invalid', summary: `${titleOf(first)}${more}.` };
    if (inconclusive)
      return {
        verdict: 'unknown',
        summary: `Inconclusive: ${inconclusive.title}, and no fault of the run caused this.`,
      };
    const summary = `No ${firstWith('broken-assertion') ? 'other ' : ''}${firstWith('traitor') ? 'honest ' : ''}node crashed by itself.`;
    const lost = firstWith('unrecorded');
    if (lost) {
      const warning = `${lost.title}. Its thread tells of a lost connection, but no fault and no client had broken one.`;
      return { verdict: 'valid', caveat: 'warning', summary: warning };
    }
    const [line, ...lines] = kindsWith('unclassified');
    if (line) {
      const further = lines.length > 0 ? ` (and ${count(lines.length, 'other kind')} of such lines)` : '';
      return { verdict: 'valid', caveat: 'warning', summary: `${line.title}${further}. ${HOW_TO_DECLARE}` };
    }
    const exit = firstWith('companion-exit');
    if (exit)
      return { verdict: 'valid', caveat: 'warning', summary: `${summary} The auxiliary machine ${exit.title}.` };
    if (this.wasUp) return { verdict: 'valid', summary };
    const lacks = 'no node ever answered';
    return { verdict: 'valid', caveat: 'not-judged', summary: `${summary} However, ${lacks}.`, lacks };
  }

  private anomalyOf(crash: CrashEvent, isMarked = false): Anomaly {
    const { node, timeUs, log } = crash;
    const near = { fromUs: timeUs - NEAR_US, toUs: timeUs + NEAR_US };
    const faults = this.timeline.faults(near);
    const [kind, place, formerPlaces] = [kindOf(crash), crashSignatureOf(crash), formerSignaturesOf(crash)];
    const hasBadDisk = !isMarked && this.timeline.had({ ...near, node, trait: 'breaks-disk' });
    const isDeliberate = !isMarked && !crash.hasSurvived && !isBadAccess(crash) && !isRuntimeError(crash.reason ?? '');
    const mayBeWatchdog = isDeliberate && this.timeline.had({ node, fromUs: timeUs, toUs: timeUs, kind: 'disk-slow' });
    const complaint = lacksReason(crash) ? (crash.complaint?.filter((line) => !log.includes(line)) ?? []) : [];
    const callers = log.some((line) => line.startsWith('at ')) ? [] : (crash.callers?.filter(isOwnCaller) ?? []);
    return {
      place,
      ...(formerPlaces.length > 0 && { formerPlaces }),
      // Earlier releases gave the same crash either kind, depending on the backend and on the faults in force.
      ...((kind === 'panic' || crash.reason !== undefined) &&
        crash.exitCode !== undefined && { formerKind: kind === 'panic' ? 'unexpected-exit' : 'panic' }),
      ...(kind === 'sanitizer-report' && { formerKind: kindOf({ ...crash, log: [] }) }),
      kind,
      title: titleOf(crash),
      story: [
        `Faults within ${NEAR_US / 1e6} s of the crash: ${faults.map(describeFault).join(', ') || 'none'}.`,
        ...(crash.refused
          ? [
              `Just before, the simulator had refused these requests of ${node}: ${crash.refused.join(', ')}. Check whether a refused request caused the crash.`,
            ]
          : []),
        ...(hasBadDisk && signalOf(crash) !== 'SIGSEGV'
          ? [
              'This crash counts as a violation despite the disk fault, because Assay did not recognize it as a deliberate stop. A node may stop after a disk error if it reports that error. A runtime error, such as a null dereference, is not a deliberate stop.',
            ]
          : []),
        ...(mayBeWatchdog ? [MAY_STOP_FOR_STALL] : []),
        ...(isOfUnknownCause(place) && !isMarked ? [UNKNOWN_CAUSE] : []),
        ...(complaint.length > 0 ? [`Earlier, ${node} had logged:\n${complaint.join('\n')}`] : []),
        ...(callers.length > 0
          ? [`Its stack, the innermost function first: ${callers.map(placeOfCaller).join(', ')}.`]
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

function mayBreakConnections(event: RunEvent): boolean {
  if (event.kind === 'status') return !event.status.up;
  // A read that times out has failed, whereas an update has an unknown outcome.
  if (event.kind === 'fail') return event.f === 'read';
  const crash = provenCrashIn(event);
  return crash ? !crash.hasSurvived : event.kind === 'fault' || event.kind === 'info' || event.kind === 'phase';
}

/** The last line of an orderly shutdown, such as "stopped remote peer", does not say why the process has ended. */
function isCleanExit({ exitCode, reason, exception, log }: CrashEvent): boolean {
  return exitCode === 0 && reason === undefined && !exception && !log.some(isFatal);
}

function messageOf(crash: CrashEvent): string {
  const last = quotedLineOf(crash) ?? (crash.reason === undefined ? lineBeforeExit(crash) : undefined);
  return last === undefined ? (crash.reason ?? `exit code ${crash.exitCode}`) : summarizeLogLine(last);
}

function listed(all: readonly CrashEvent[]): CrashEvent[] {
  const seen = new Set<string>();
  const chosen = all.filter((crash, index) => {
    const name = `${kindOf(crash)} ${crashSignatureOf(crash)}`;
    const isListed = index < MAX_LISTED || !seen.has(name);
    seen.add(name);
    return isListed;
  });
  return chosen.slice(0, 2 * MAX_LISTED);
}

/** A signal that the process brings upon itself is a `panic`, whether the backend sees the signal or an exit code. */
function kindOf({ cause, exitCode = 0, log }: CrashEvent): string {
  if (SANITIZER_HEADING.test(log[0] ?? '')) return 'sanitizer-report';
  const isSignal = signalOf({ exitCode, log: [] }) !== undefined;
  return cause === 'panic' || cause === 'crash' || isSignal ? 'panic' : 'unexpected-exit';
}

function titleOf(crash: CrashEvent): string {
  return describeCrash(crash, `at ${showTime(crash.timeUs)}`).replace(/(?<!\.)\.$/, '');
}

function titleOfLine({ node, timeUs, reason, complaint = [] }: CrashEvent): string {
  const what = complaint.length > 1 ? 'a stack trace' : 'a fatal line';
  return `${node} logged ${what} at ${showTime(timeUs)} that Assay cannot classify: "${reason}"`;
}

function describeFault({ inject: { nemesis, fault, at }, fromUs, toUs }: FaultSpan): string {
  const name = stopsGracefully(fault) ? 'graceful stop' : fault.kind === 'power' ? 'power failure' : fault.kind;
  const origin = nemesis === fault.kind ? '' : ` (nemesis ${nemesis})`;
  const where = 'nodes' in fault ? ` of ${fault.nodes.join(', ')}` : '';
  const until = toUs === Number.POSITIVE_INFINITY ? ' on' : ` to ${showTime(toUs)}`;
  return `${name}${where}${origin}${entryPhrase(at)} from ${showTime(fromUs)}${until}`;
}
