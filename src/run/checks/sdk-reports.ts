import { onlyReportsDiskError } from '../../backends/assertions/disk-rule.js';
import type { SdkListener, SdkMessage } from '../../backends/assertions/messages.js';
import { LOCAL_OUTPUT_VARIABLE, SDK_LIBRARY } from '../../backends/assertions/sdk-files.js';
import { AssertionChecker } from '../../checkers/nodes/assertions/checker.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { type AssertionEvent, type AssertionReport, isBroken, keyOf } from '../../core/history/assertions.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import type { DiskTrouble, MachineId } from '../../core/ports/programs.js';
import { type AssertionTally, joinTallies, MAX_ASSERTIONS } from '../../results/store/assertion-tally.js';
import { describeGaps } from '../../results/words/describe-assertions.js';

/**
 * What a run keeps. A program may put values into its messages, and one without an SDK may write a line for each request.
 * `brokenAssertions` are kept besides the others, and excused ones take at most half of that room.
 */
const MOST = { assertions: MAX_ASSERTIONS, brokenAssertions: 100, failuresOfOne: 100, detailsLength: 20_000 } as const;

/** Further failures of an assertion are recorded this far apart, without details. They still explain a crash or an exit. */
const APART_US: Micros = 25_000;

type StopFaultsServer = (machine: MachineId, request: Extract<SdkMessage, { kind: 'stop-faults' }>) => void;

/** Receives what a run's machines write in Antithesis's format. It records their assertions, and judges them. */
export class SdkReports {
  /** Whether a machine has said that the set-up is complete. */
  isSetUp = false;
  /** The requests for a time without faults that came before anybody served them. */
  private readonly early: Parameters<StopFaultsServer>[] = [];
  private onStopFaults: StopFaultsServer = (...request) => void this.early.push(request);
  readonly checker = new AssertionChecker();
  private readonly tallies = new Map<string, AssertionTally>();
  /** By assertion, machine and excuse. */
  private readonly failures = new Map<string, { times: number; recordedUs: Micros }>();
  /** The machines whose SDK has written to its file, or to one of the adapter's choice. */
  private readonly accounted = new Set<MachineId>();
  private readonly withLibrary = new Set<MachineId>();
  private readonly empty = new Set<MachineId>();
  private readonly redirected = new Set<string>();
  private readonly unreadable = { count: 0, first: '', hidesAssertions: false };
  private leftOut = 0;

  constructor(
    private readonly record: (event: AssertionEvent) => void,
    private readonly isTraitor: (machine: MachineId, atUs: Micros) => boolean = () => false,
  ) {}

  readonly receive: SdkListener = (timeUs, machine, message, trouble = {}) => {
    switch (message.kind) {
      case 'assertion':
        return this.evaluated(Math.max(0, Math.round(timeUs)), machine, message.evaluation, trouble);
      case 'set-up':
        this.isSetUp = true;
        return;
      case 'stop-faults':
        return this.onStopFaults(machine, message);
      case 'unreadable':
        this.unreadable.count++;
        this.unreadable.hidesAssertions ||= message.isLast === true || message.isAssertion === true;
        this.unreadable.first ||= `${machine} wrote a line that ${message.why}: ${message.line}`;
        return;
      case 'has-library':
        return void this.withLibrary.add(machine);
      case 'empty':
        return void this.empty.add(machine);
      case 'greeting':
        return void this.accounted.add(machine);
      case 'redirected':
        if (message.variable === LOCAL_OUTPUT_VARIABLE) this.accounted.add(machine);
        return void this.redirected.add(message.variable);
    }
  };

  serveStopFaults(serve: StopFaultsServer): void {
    this.onStopFaults = serve;
    for (const request of this.early.splice(0)) serve(...request);
  }

  get assertions(): AssertionTally[] | undefined {
    return joinTallies([[...this.tallies.values()]]);
  }

  /** A run without any sign of assertions has no such check. */
  checks(): CheckResult[] {
    const silenced = [...this.withLibrary].filter((machine) => !this.accounted.has(machine));
    const remarks = [...this.remarks(), ...describeSilenced(silenced)];
    if (this.tallies.size + remarks.length === 0) return [];
    const judged = this.checker.conclude();
    const isIdle = judged.verdict === 'valid' && Object.values(judged.facts).every((number) => number === 0);
    const isUnknown = judged.verdict === 'valid' && this.unreadable.hidesAssertions;
    // What one run has not reached, another may. Only a campaign names those gaps.
    const gaps = describeGaps(
      [...this.tallies.values()].filter(({ wasFalse }) => wasFalse > 0),
      ' never came true',
    );
    const caveat = remarks.length > 0 || (isIdle && gaps) ? 'warning' : isIdle ? 'not-judged' : undefined;
    const check: CheckResult = {
      ...judged,
      ...(isUnknown ? { verdict: 'unknown' } : judged.verdict === 'valid' && caveat && { caveat }),
      summary: [!isIdle && judged.summary, gaps, ...remarks].filter(Boolean).join(' ') || 'No assertion was reached.',
      facts: { ...judged.facts, ...(this.unreadable.count > 0 && { unreadable: this.unreadable.count }) },
    };
    return [check];
  }

  private remarks(): string[] {
    const { redirected, empty, accounted, unreadable, leftOut } = this;
    return [
      // Go's SDK writes nothing before its first assertion, so another machine's lines explain an empty file.
      empty.size > 0 &&
        accounted.size === 0 &&
        `The SDK of ${enumerated([...empty])} wrote nothing. The C++ SDK buffers its output, except in the simulator.`,
      redirected.size > 0 &&
        `The adapter sets ${enumerated([...redirected])}, so the assertions written there were not checked.`,
      unreadable.count > 0 && `${count(unreadable.count, 'line')} could not be read. For example, ${unreadable.first}`,
      leftOut > 0 &&
        `${count(leftOut, 'line')} of further assertions could not be recorded: do not put variable values into assertion messages.`,
    ].filter((remark) => remark !== false);
  }

  private evaluated(timeUs: Micros, node: MachineId, evaluation: AssertionReport, trouble: DiskTrouble): void {
    const { outcome, details, ...assertion } = evaluation;
    const key = keyOf(assertion);
    const excuse = isBroken(evaluation) ? this.excuseOf(evaluation, node, timeUs, trouble) : undefined;
    const isExcused = excuse !== undefined;
    const room = MOST.assertions + (isBroken(evaluation) ? MOST.brokenAssertions / (isExcused ? 2 : 1) : 0);
    if (!this.tallies.has(key) && this.tallies.size >= room) {
      this.leftOut++;
      return;
    }
    const tally = getOrAdd(this.tallies, key, () => ({
      ...assertion,
      isDeclared: false,
      wasTrue: 0,
      wasFalse: 0,
      wasExcused: 0,
    }));
    const event = { kind: 'assertion', timeUs, node, ...assertion, outcome } as const;
    if (outcome === 'declared') tally.isDeclared = true;
    else if (outcome === 'false') tally[isExcused ? 'wasExcused' : 'wasFalse'] = 1;
    else if (tally.wasTrue === 0) {
      tally.wasTrue = 1;
      this.record(event);
    }
    if (!isBroken(evaluation)) return;
    const alike = getOrAdd(this.failures, `${node} ${isExcused} ${key}`, () => ({ times: 0, recordedUs: timeUs }));
    const isWhole = ++alike.times <= MOST.failuresOfOne;
    if (!isWhole && timeUs < alike.recordedUs + APART_US) return;
    alike.recordedUs = timeUs;
    this.record({
      ...event,
      ...(isWhole && details !== undefined && { details: details.slice(0, MOST.detailsLength) }),
      ...(excuse && { excuse }),
    });
  }

  private excuseOf(
    evaluation: AssertionReport,
    node: MachineId,
    timeUs: Micros,
    trouble: DiskTrouble,
  ): AssertionEvent['excuse'] {
    if (this.isTraitor(node, timeUs)) return 'traitor';
    return onlyReportsDiskError(evaluation, trouble) ? 'bad-disk' : undefined;
  }
}

function describeSilenced(machines: readonly MachineId[]): string[] {
  if (machines.length === 0) return [];
  return [
    `The assertions of ${enumerated(machines)} were not checked: the SDK finds ${SDK_LIBRARY}, and reports to that library instead of Assay.`,
    `Remove that file, or run in the simulator or in Docker, where Assay replaces it. To run without checking assertions, set ${LOCAL_OUTPUT_VARIABLE} to '' in the adapter.`,
  ];
}
