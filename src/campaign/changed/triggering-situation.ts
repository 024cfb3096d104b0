import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { beganUsOf, type FaultEvent } from '../../core/history/events.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { lossOfFile, lossToRepeat, type TargetLostBytes } from '../../core/ports/disk-loss.js';
import { type Fault, nodesOf } from '../../core/ports/faults.js';
import { isFileOperation } from '../../core/ports/file-operations.js';
import { shortName } from '../../core/ports/functions.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import { readEvents } from '../../results/store/event-reader.js';
import { HISTORY_FILE, type RunFolder } from '../../results/store/results.js';
import type { Schedule, ScheduledFault, StateAtFault } from '../../results/store/schedule.js';
import { type FailureId, findingOf } from '../../results/verdict/failure.js';
import { describeFault } from '../../results/words/describe-fault.js';
import { isDone, isUnderWay, RunEvents, type TimedOperation } from '../../run/record/run-events.js';

/** A fault that came before a violation. */
export type PrecedingFault = Pick<ScheduledFault, 'fromUs' | 'fault' | 'at' | 'lost' | 'leader'> & {
  readonly met: StateAtFault;
};

/** How a run without the violation compares with the one that had it. */
export interface SituationMatch {
  /** Whether each fault met what it had met, and the operations went as before until the wrong one. */
  readonly isReached: boolean;
  /** Whether each fault came. */
  readonly isPlayed: boolean;
  /** What the last fault met, or else the first difference. A clause without a full stop. */
  readonly how: string;
  /** Sentences about what the power failures lost. */
  readonly losses: readonly string[];
  /** Whether a file lost something, but not what it had lost. A recovery may fail only at one cut. */
  readonly isCutElsewhere: boolean;
}

/** A step, and its fault in this run. */
interface Struck {
  readonly step: PrecedingFault;
  readonly event: FaultEvent;
}

const OTHER_EVENTS = { isReached: false, losses: [], isCutElsewhere: false } as const;

/** The wait for a function begins at the same time in both runs, unless they differ much. */
const SAME_WAIT_US = 50_000;

const MOST_FILES = 3;

/** The steps to a violation, as its schedule has stored them. */
export function storedFaultSteps(faults: readonly ScheduledFault[]): PrecedingFault[] {
  return faults.flatMap(({ met, ...step }) => (met ? [{ ...step, ...(met.lost && { lost: met.lost }), met }] : []));
}

/** The steps to a violation, from the history of its run. That does not tell what files lost. */
export async function faultStepsInHistory(folder: RunFolder, failure: FailureId): Promise<PrecedingFault[]> {
  const file = recordedFile(folder.file(HISTORY_FILE));
  const finding = findingOf((await folder.readRecord()).checks, failure);
  if (!finding || !existsSync(file)) return [];
  const runEvents = new RunEvents();
  for await (const event of readEvents(file)) runEvents.onEvent(event);
  const mets = runEvents.metAt(runEvents.injections.map(beganUsOf), finding.anomaly);
  return runEvents.injections.flatMap((event, index) => {
    const [{ fault, at }, met] = [event, mets[index]];
    return met ? [{ fromUs: dueUsOf(event, runEvents), fault, ...(at && { at }), met }] : [];
  });
}

/** The schedule with the steps that the history of its run tells, unless it has stored them. */
export async function withFaultSteps(schedule: Schedule, folder: RunFolder, failure: FailureId): Promise<Schedule> {
  if (schedule.faults.some(({ met }) => met)) return schedule;
  const steps = await faultStepsInHistory(folder, failure);
  const faults = schedule.faults.map((each) => {
    const step = steps.find(({ fromUs, fault }) => fromUs === each.fromUs && fault.kind === each.fault.kind);
    return step ? { ...each, met: step.met } : each;
  });
  return { ...schedule, faults };
}

/**
 * Undefined if there is no step to compare.
 *
 * @param byRole whether any node may lead, because the faults were aimed by role
 */
export function compareEvents(
  steps: readonly PrecedingFault[],
  runEvents: RunEvents,
  byRole = false,
): SituationMatch | undefined {
  const unmatched = new Set(runEvents.injections);
  const losses: OtherLoss[] = [];
  let last: Struck | undefined;
  let difference: string | undefined;
  for (const step of steps.toSorted((left, right) => left.fromUs - right.fromUs)) {
    const event = matchOf(step, [...unmatched], runEvents, byRole);
    if (!event) return { ...OTHER_EVENTS, isPlayed: false, how: difference ?? missed(step, runEvents) };
    const struck = { step, event };
    const leaders = byRole
      ? (missedElection(last, struck, runEvents) ?? sparedLeader(struck, runEvents))
      : otherLeader(struck, runEvents);
    difference ??= leaders ?? otherOperations(struck, runEvents);
    unmatched.delete(event);
    losses.push(...otherLosses(step, event, runEvents));
    last = struck;
  }
  if (!last) return undefined;
  if (difference) return { ...OTHER_EVENTS, isPlayed: true, how: difference };
  const isCutElsewhere = losses.some(({ isSpared }) => !isSpared);
  const sentences = losses.slice(0, MOST_FILES).map(({ sentence }) => sentence);
  if (losses.length > 0 && !isCutElsewhere) sentences.push('So the program now syncs sooner, or writes later.');
  if (losses.length === 0 && steps.some(({ lost = [] }) => lost.length > 0))
    sentences.push('The power failures truncated the files as in the failing run.');
  const how = describeMet(last.step.met, last.event, runEvents);
  return { isReached: true, isPlayed: true, how, losses: sentences, isCutElsewhere };
}

function matchOf(
  { fromUs, fault, at }: PrecedingFault,
  events: readonly FaultEvent[],
  runEvents: RunEvents,
  byRole: boolean,
): FaultEvent | undefined {
  const distanceUs = (event: FaultEvent) => Math.abs(dueUsOf(event, runEvents) - fromUs);
  const alike = events.filter(
    (event) => event.fault.kind === fault.kind && (at ? event.at && distanceUs(event) <= SAME_WAIT_US : !event.at),
  );
  const onSameNodes = alike.filter((event) => !byRole && nodesOf(event.fault).join() === nodesOf(fault).join());
  return (onSameNodes.length > 0 ? onSameNodes : alike).sort((left, right) => distanceUs(left) - distanceUs(right))[0];
}

function missed({ fault, at }: PrecedingFault, runEvents: RunEvents): string {
  return at
    ? `${at.node} did not ${isFileOperation(at.function) ? 'reach' : 'enter'} \`${shortName(at.function)}\``
    : `the fault "${nameOf(fault, runEvents)}" did not happen`;
}

function otherLeader({ step: { met }, event }: Struck, runEvents: RunEvents): string | undefined {
  const leader = runEvents.leaders.at(beganUsOf(event));
  if (met.leader === undefined || leader === met.leader) return undefined;
  return `at ${describeEvent(event, runEvents)}, ${leader ?? 'no node'} was the leader instead of ${met.leader}`;
}

/** If the leader had changed since the fault before, there must have been an election. Any node may win it. */
function missedElection(before: Struck | undefined, { step, event }: Struck, runEvents: RunEvents): string | undefined {
  if (step.met.leader === undefined || step.met.leader === before?.step.met.leader) return undefined;
  const sinceUs = before ? beganUsOf(before.event) : 0;
  if (runEvents.leaders.electedUs.some((timeUs) => sinceUs <= timeUs && timeUs <= beganUsOf(event))) return undefined;
  return `at ${describeEvent(event, runEvents)}, no ${before ? 'new ' : ''}leader had been elected`;
}

function sparedLeader({ step: { fault, leader }, event }: Struck, runEvents: RunEvents): string | undefined {
  if (leader === undefined || !('nodes' in fault) || !nodesOf(fault).includes(leader)) return undefined;
  const now = runEvents.leaders.at(beganUsOf(event));
  return now && nodesOf(event.fault).includes(now)
    ? undefined
    : `${describeEvent(event, runEvents)} did not hit the leader`;
}

function otherOperations({ step: { met }, event }: Struck, runEvents: RunEvents): string | undefined {
  const timeUs = beganUsOf(event);
  const when = `at ${describeEvent(event, runEvents)}`;
  const lacking = (list: readonly Micros[] = [], holds: (operation: TimedOperation) => boolean) =>
    list.find((atUs) => !runEvents.operations.some((each) => each.atUs === atUs && holds(each)));
  const undone = lacking(met.done, (each) => isDone(each, timeUs));
  if (undone !== undefined) return `${when}, ${describeOperation(undone, runEvents)} had not succeeded`;
  const idle = lacking(met.underWay, (each) => isUnderWay(each, timeUs));
  if (idle !== undefined) return `${when}, ${describeOperation(idle, runEvents)} was not in progress`;
  const failed = lacking(met.later, ({ isOk }) => isOk);
  return failed === undefined ? undefined : `${describeOperation(failed, runEvents)} did not succeed`;
}

interface OtherLoss {
  readonly sentence: string;
  /** Whether nothing was lost. */
  readonly isSpared: boolean;
}

function otherLosses({ fault, lost = [] }: PrecedingFault, event: FaultEvent, runEvents: RunEvents): OtherLoss[] {
  const timeUs = beganUsOf(event);
  return lost.flatMap(({ node, ...before }) => {
    const hit = nodesOf(event.fault)[nodesOf(fault).indexOf(node)] ?? node;
    const now = lossOfFile(runEvents.lostAt(timeUs, hit).map(lossToRepeat), before);
    const [start, file] = [`At ${showTime(timeUs)}, ${hit}`, posix.basename(before.path)];
    if (!('bytes' in before))
      return now
        ? []
        : {
            sentence: `${start} kept the ${before.step} of ${file}, which it lost in the failing run.`,
            isSpared: true,
          };
    const bytes = now && 'bytes' in now ? now.bytes : 0;
    if (now && 'bytes' in now && (before.from === undefined ? bytes === before.bytes : now.from === before.from))
      return [];
    const amount = now && 'bytes' in now ? describeBytes(now) : 'nothing';
    return {
      sentence: `${start} lost ${amount} of ${file}; in the failing run it lost ${describeBytes(before)}.`,
      isSpared: bytes === 0,
    };
  });
}

function describeBytes({ bytes, from }: TargetLostBytes): string {
  return `${count(bytes, 'byte')}${from === undefined ? '' : ` from offset ${grouped(from)}`}`;
}

function describeMet(
  { leader, done = [], underWay = [] }: StateAtFault,
  event: FaultEvent,
  runEvents: RunEvents,
): string {
  const states = [
    ...(leader === undefined ? [] : [`${leader} was the leader`]),
    ...done.slice(-1).map((atUs) => `${describeOperation(atUs, runEvents)} had succeeded`),
    ...underWay.slice(-1).map((atUs) => `${describeOperation(atUs, runEvents)} was under way`),
  ];
  return states.length > 0
    ? `at ${describeEvent(event, runEvents)}, ${enumerated(states)}`
    : `${describeEvent(event, runEvents)} was injected`;
}

function describeEvent(event: FaultEvent, runEvents: RunEvents): string {
  const where = event.at ? ` in \`${shortName(event.at.function)}\`` : '';
  return `the fault at ${showTime(beganUsOf(event))} (${nameOf(event.fault, runEvents)}${where})`;
}

function nameOf(fault: Fault, { timeline: { copied } }: RunEvents): string {
  return `${fault.kind} ${fault.kind === 'power' ? fault.nodes.join(' ') : describeFault(fault, copied)}`;
}

function describeOperation(atUs: Micros, { operations, startUs }: RunEvents): string {
  const { f = 'operation', key } = operations.find((each) => each.atUs === atUs)?.invoked ?? {};
  return `the ${f}${key === undefined ? '' : ` of ${key}`} from ${showTime(startUs + atUs)}`;
}

/** Its `fromUs` in a schedule. */
function dueUsOf(event: FaultEvent, { startUs }: RunEvents): Micros {
  return (event.at?.sinceUs ?? beganUsOf(event)) - startUs;
}
