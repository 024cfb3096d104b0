import { executeRun, loadCatalogue, type RunOptions, runOptions } from 'assay';
import { realTimersCheck } from '../../../../../src/backends/sim/real-timers.js';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { afterFinalReads } from '../../../../../src/checkers/history/guarantees/after-final-reads.js';
import { guarantee } from '../../../../../src/checkers/history/guarantees/checker.js';
import { drainedQueue } from '../../../../../src/checkers/history/guarantees/drained-queue.js';
import { type AvailabilityOptions, availability } from '../../../../../src/checkers/liveness/availability.js';
import { crashChecker } from '../../../../../src/checkers/nodes/crashes/crashes.js';
import { BRIEF_RUN } from '../../../../../src/consensus/mutants/raft/triggers.js';
import type { Checker, CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { System } from '../../../../../src/core/contracts/system.js';
import type { CrashEvent, RunEvent } from '../../../../../src/core/history/events.js';
import { applyReasons } from '../../../../../src/results/verdict/apply-reasons.js';
import { setAsideKnownFailures } from '../../../../../src/results/verdict/known-findings.js';
import raft from '../../../../../src/systems/raft.js';
import { runChanged } from '../../../../support/changed-raft.js';
import { failedClient, panic } from '../../../../support/later-trouble.js';
import type { ReasonCase } from '../../../../support/reason-case.js';
import { done, fail, info, invoke, kill, phase } from '../../../checkers/events.js';
import type { Bug } from '../../../systems/maelstrom/raft/threaded-raft.js';
import { judgePeers } from '../../../systems/raft-messages/peers.js';

const check = (checker: Checker, ...events: RunEvent[]) => checkEvents([events], [checker], 1000);

function pair<Input>(judge: (input: Input) => Promise<readonly CheckResult[]>, hit: Input, miss: Input): ReasonCase {
  return { hit: () => judge(hit), nearMiss: () => judge(miss) };
}

/** The cluster serves nobody from 200 s to 215 s. */
export function outage(before: RunEvent[] = [], options: Partial<AvailabilityOptions> = {}): Promise<CheckResult[]> {
  const unserved = [phase(200_000, 'recovery'), invoke(200_001, 0, 'write'), info(205_000, 0, 'write')];
  return check(availability({ recoveryMs: 15_000, ...options }), ...before, ...unserved, phase(215_000, 'final'));
}

export const KNOWN_PANIC = { checker: 'crashes', rule: 'panic', place: 'unrelated' };
const RESTART = [kill(1, 1, 'inject'), kill(2, 1, 'heal')];
const [ADD, EMPTY] = [done(0, 1, 0, 'add', { value: 1 }), done(5, 6, 0, 'read', { value: [] })];
const HEARTBEAT = '    this.heartbeatUs = usFromMs(options.heartbeatMs);';

/** A Raft whose clients get no answer when `refuses` says so. */
async function refusing(
  refuses: (nowUs: number, node: string) => boolean,
  changes: object,
  options: Partial<RunOptions>,
): Promise<CheckResult[]> {
  const client: System['client'] = (context) => {
    const real = raft.client({ ...context, home: undefined } as never);
    return {
      async invoke(operation) {
        const node = operation.node ?? context.home ?? 'n1';
        const { node: _, ...anywhere } = operation;
        if (refuses(context.clock.nowUs(), node)) return { type: 'info', error: 'no answer', node };
        return { ...(await real.invoke(anywhere)), node };
      },
    };
  };
  const systems = new Map([['raft', { ...raft, client, traceCheckers: () => [], ...changes } as System]]);
  const given = runOptions({ system: 'raft', nodes: 3, nemeses: [], rate: 10, seed: 1, recoveryMs: 2000, ...options });
  const catalogue = { ...(await loadCatalogue(process.cwd())), systems };
  const record = await executeRun(given, { catalogue, signal: new AbortController().signal, onProgress() {} });
  return record.checks as CheckResult[];
}

export const OF_RUNS = {
  unrecorded: pair(
    (isOfConnection) => {
      const crash = { ...panic(10e6), hasSurvived: true } as CrashEvent;
      const lost = { kind: 'note', timeUs: crash.timeUs, text: '', excuse: 'lost-connection', crash } as const;
      return check(crashChecker(), phase(0, 'load'), isOfConnection ? lost : crash);
    },
    true,
    false,
  ),
  'unknown-dequeue': pair(
    (end) => {
      const removal = [invoke(2, 1, 'dequeue'), end(3, 1, 'dequeue')];
      const drain = [phase(4, 'final'), ...done(5, 6, 0, 'dequeue')];
      return check(drainedQueue(), ...done(0, 1, 0, 'enqueue', { value: 1 }), ...removal, ...drain);
    },
    info,
    fail,
  ),
  'incomplete-record': pair(
    (final: RunEvent[]) => check(afterFinalReads(guarantee('set-full')), ...ADD, ...final, ...EMPTY),
    [],
    [phase(4, 'final')],
  ),
  'no-safety-property': pair(
    async (bug: Bug) => [judgePeers(bug === 'commits with a minority' ? 2 : 1, bug)],
    'commits entries of earlier terms',
    'commits with a minority',
  ),
  'timer-fault': pair(
    async (kind: string) => {
      const slow = ['raft', HEARTBEAT, HEARTBEAT.replace(';', ' * 1.5;')] as const;
      const options = {
        ...BRIEF_RUN,
        load: { ...BRIEF_RUN.load, timeLimitMs: 2000, rate: 15 },
        nemesis: `${kind}:duration=400ms,interval=200ms`,
      };
      return (await runChanged(kind === 'pause' ? undefined : slow, options)).checks as CheckResult[];
    },
    'pause',
    'partition',
  ),
  unhealed: pair((faults) => outage(faults, { cluster: { nodes: ['n1'], quorum: 1 } }), RESTART.slice(0, 1), RESTART),
  'lasting-fault': pair((kind) => outage(RESTART, { excuses: new Map([[kind, 'it is slow']]) }), 'kill', 'pause'),
  'no-promise': pair(
    (limits: object) =>
      refusing((nowUs) => nowUs > 2e6 && nowUs < 38e6, limits, { timeLimitMs: 40_000, operationTimeoutMs: 500 }),
    { steadiness: undefined, electionMs: undefined },
    {},
  ),
  'other-node-served': pair(
    (serving: string) => {
      const refuses = (nowUs: number, node: string) => nowUs > 1e6 && !(node === serving && nowUs > 6e6);
      return refusing(
        refuses,
        { stickyClients: true, steadiness: undefined },
        { timeLimitMs: 2000, workload: 'unique-ids' },
      );
    },
    'n2',
    'none',
  ),
  'cut-off': pair(
    async (value: number[]) => {
      const checker = guarantee('set-full');
      const checks = await check(checker, ...ADD, ...done(5, 6, 0, 'read', { value }));
      return applyReasons(checks, { checkers: [checker], cut: { reason: 'time', events: 4, atUs: 6000 } });
    },
    [],
    [1, 7],
  ),
  overloaded: pair(
    async (lostUs) => {
      const late = { fromUs: 200e6, toUs: 220e6, byUs: 5e6 };
      const [found] = (await outage()) as [CheckResult];
      const anomalies = found.anomalies.map((anomaly) => ({ ...anomaly, late }));
      return applyReasons([{ ...found, anomalies }], { machine: { lostUs: () => lostUs } });
    },
    5e6,
    4e6,
  ),
  'real-timers': pair(
    async (found) => applyReasons([...(await found()), ...realTimersCheck(new Set(['n1']))], {}),
    outage,
    () => check(crashChecker(), panic(1)),
  ),
  'of-client': { hit: () => [failedClient('ended', 1)], nearMiss: () => check(crashChecker(), panic(1)) },
  'client-failed': pair(
    async (atUs) => applyReasons([...(await outage()), failedClient('ended', atUs)], {}),
    201e6,
    199e6,
  ),
  known: pair(
    async (place) =>
      setAsideKnownFailures(await check(crashChecker(), panic(1)), [{ ...KNOWN_PANIC, place }]).checks as CheckResult[],
    'unrelated',
    'elsewhere',
  ),
  'after-known': pair(
    async (atUs) =>
      setAsideKnownFailures([...(await check(crashChecker(), panic(atUs))), ...(await outage())], [KNOWN_PANIC])
        .checks as CheckResult[],
    171e6,
    169e6,
  ),
  'heavy-load': pair(
    async (crashed: RunEvent[]) =>
      setAsideKnownFailures([...(await outage()), ...(await check(crashChecker(), ...crashed))], [], false)
        .checks as CheckResult[],
    [],
    [panic(1)],
  ),
} satisfies Record<string, ReasonCase>;
