import { CrashReports, companionCrashListeners } from '../../../../../src/backends/crashes/crash-reports.js';
import type { CrashContext } from '../../../../../src/backends/crashes/rule.js';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { AssertionChecker } from '../../../../../src/checkers/nodes/assertions/checker.js';
import { crashChecker } from '../../../../../src/checkers/nodes/crashes/crashes.js';
import { exitCodeChecker } from '../../../../../src/checkers/test-commands/exit-codes.js';
import type { RunEvent } from '../../../../../src/core/history/events.js';
import type { Clock } from '../../../../../src/core/ports/clock.js';
import type { ProgramSpec } from '../../../../../src/core/ports/programs.js';
import { DiskStalls } from '../../../../../src/run/cluster/disk-stalls.js';
import { CommandLoad } from '../../../../../src/run/load/commands/command-load.js';
import type { ReasonCase } from '../../../../support/reason-case.js';

/** n1 logs these lines at 1 s, and then exits with the code, or lives on. */
function after(
  lines: readonly string[],
  code: number | 'lives',
  given: Partial<CrashContext> = {},
  ...earlier: RunEvent[]
) {
  return () => {
    const [timeUs, events] = [1e6, [...earlier]];
    const listeners: Parameters<typeof companionCrashListeners>[0] = {
      onCrash: (crash) => events.push(crash),
      onNote: (text, excuse, crash) =>
        events.push({ kind: 'note', timeUs, text, ...(excuse && { excuse }), ...(crash && { crash }) }),
    };
    const reports = new CrashReports('n1', given.isCompanion ? companionCrashListeners(listeners) : listeners, {
      harmlessLines: ['CancellationException'],
    });
    const log = lines.map((text) => ({ timeUs, text }));
    const situation = { hasAnswered: true, machine: {}, ...given };
    if (code !== 'lives') reports.report(reports.ofEnd(log, timeUs, { kind: 'exited', code }, situation));
    for (const finding of reports.ofLog(log, () => situation)) reports.report(finding);
    return checkEvents([events], [crashChecker(), new AssertionChecker()], 1000);
  };
}

/** n1 stops with a line that the adapter lists in `diskStallLines`. Its disk is slow from 1 s on. */
function stopsAt(timeUs: number) {
  return () => {
    const stalls = new DiskStalls(['disk stall']);
    stalls.begun(1, { kind: 'disk-slow', nodes: ['n1'], byMs: 500 }, 1e6);
    const crash = { kind: 'crash', timeUs, node: 'n1', cause: 'exit', exitCode: 1, log: ['disk stall'] } as const;
    const note = { kind: 'note', timeUs, text: '', excuse: 'stalled-disk', crash } as const;
    return checkEvents([[stalls.explains(crash) ? note : crash]], [crashChecker()], 1000);
  };
}

/** A test command on n1 exits after n1 was removed. */
export function commandAfterRemoval(isHealed: boolean, code = 1) {
  return () => {
    const events: RunEvent[] = [];
    const started: ProgramSpec[] = [];
    const start = (_: string, program: ProgramSpec) => {
      started.push(program);
      return { write() {}, kill() {} };
    };
    const load = new CommandLoad({
      clock: { nowUs: () => 0 } as Clock,
      programs: { companions: [], start, filesIn: async () => [], diskTroubleOf: () => ({}) },
      slots: 1,
      record: (event) => events.push(event),
      onLine() {},
    });
    const removal = { kind: 'remove-member', nodes: ['n1'], wipe: false } as const;
    load.start({ name: 'main/anytime_a', role: 'anytime_', machine: 'n1', path: '/a' });
    load.beforeFault(removal);
    if (isHealed) load.afterHeal(removal, 'n1');
    started[0]?.onEnd({ kind: 'exited', code });
    return checkEvents([events], [exitCodeChecker()], 1000);
  };
}

const go = (message: string) => [`panic: ${message}`, 'goroutine 1 [running]:', 'main.apply()'];
const java = (error: string) => [`Exception in thread "raft" java.${error}`, '\tat a.Log.apply(Log.java:7)'];
const turns = (node: string): RunEvent => ({ kind: 'note', timeUs: 0, text: '', traitors: [node] });
const asserts = (node: string): RunEvent => ({
  kind: 'assertion',
  timeUs: 1e6,
  node,
  type: 'Always',
  outcome: 'false',
  message: 'one vote',
});

export const OF_CRASHES = {
  'bad-disk': { hit: after(go('cannot write'), 2, { sinceFailedCallUs: 10 }), nearMiss: after(go('cannot write'), 2) },
  'no-member': {
    hit: after(['removed'], 1, { member: 'removed' }),
    nearMiss: after(go('removed'), 2, { member: 'removed' }),
  },
  'lost-connection': {
    hit: after(java('net.SocketException'), 'lives'),
    nearMiss: after(java('net.SocketException'), 1),
  },
  'harmless-line': {
    hit: after(java('util.concurrent.CancellationException'), 'lives'),
    nearMiss: after(java('util.concurrent.CancellationException'), 1),
  },
  'stalled-disk': { hit: stopsAt(2e6), nearMiss: stopsAt(0.5e6) },
  unclassified: { hit: after(['FATAL the log has a hole'], 'lives'), nearMiss: after(['FATAL the log has a hole'], 1) },
  shutdown: {
    hit: after(java('lang.InterruptedException'), 'lives', { isStopping: true }),
    nearMiss: after(java('lang.NullPointerException'), 'lives', { isStopping: true }),
  },
  traitor: { hit: after(go('no'), 2, {}, turns('n1')), nearMiss: after(go('no'), 2, {}, turns('n2')) },
  'node-taken-away': { hit: commandAfterRemoval(false), nearMiss: commandAfterRemoval(true) },
  'companion-exit': { hit: after([], 1, { isCompanion: true }), nearMiss: after([], 139, { isCompanion: true }) },
  restarted: { hit: after([], 1, { mayRestart: true }), nearMiss: after(go('no'), 2, { mayRestart: true }) },
  'ended-from-outside': { hit: after([], 137), nearMiss: after([], 139) },
  'never-ready': {
    hit: after(['usage'], 2, { hasAnswered: false }),
    nearMiss: after(go('no'), 2, { hasAnswered: false }),
  },
  'broken-assertion': {
    hit: after(go('one vote'), 2, {}, asserts('n1')),
    nearMiss: after(go('one vote'), 2, {}, asserts('n2')),
  },
} satisfies Record<string, ReasonCase>;
