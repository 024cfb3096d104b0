import type { CheckResult } from '../../../src/core/contracts/checker.js';
import type { Workload, WorkloadRun } from '../../../src/core/contracts/workload.js';
import type { Operation, Outcome, Phase, RunEvent } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import { type Micros, usFromMs } from '../../../src/core/kernel/units.js';
import { MemoryServer } from './memory-server.js';
import type { AnswerProxy } from './planted-bugs.js';

const CLIENTS = 10;
const TIMEOUT_US = 5_000_000;

/** A queue of timed callbacks, which it runs in the order of their times. */
class Agenda {
  private readonly due: { readonly atUs: Micros; readonly act: () => void }[] = [];
  nowUs: Micros = 0;

  at(atUs: Micros, act: () => void): void {
    const index = this.due.findLastIndex((each) => each.atUs <= atUs) + 1;
    this.due.splice(index, 0, { atUs, act });
  }

  run(): void {
    for (let next = this.due.shift(); next; next = this.due.shift()) {
      this.nowUs = next.atUs;
      next.act();
    }
  }
}

/**
 * A run of the workload against a {@link MemoryServer}, with a random schedule: requests and answers are delayed, some for
 * seconds, or lost; nodes are paused and leaders change.
 */
export function simulateRun(
  workload: Workload,
  seed: number,
  given: {
    readonly proxy?: AnswerProxy;
    readonly options?: object;
    readonly isCalm?: boolean;
    readonly Server?: typeof MemoryServer;
  } = {},
): { readonly result: CheckResult; readonly events: readonly RunEvent[] } {
  const random = new Random(seed);
  const options = workload.options.parse(given.options ?? {});
  const run: WorkloadRun = workload.create({ options, random: random.fork('workload'), concurrency: CLIENTS });
  const [checker] = run.checkers();
  if (!checker) throw new Error('the workload has no checker');
  const server = new (given.Server ?? MemoryServer)(random.fork('server'));
  const agenda = new Agenda();
  const events: RunEvent[] = [];
  const record = (event: RunEvent) => {
    events.push(event);
    checker.observe(event);
  };
  const enter = (phase: Phase) => record({ kind: 'phase', timeUs: agenda.nowUs, phase });
  const loadUs = 12_000_000;

  // Each fault may depose the leader, up to an election timeout after it was healed.
  let isDisturbed = false;
  let term = 1;
  const reportLeader = () =>
    record({ kind: 'status', timeUs: agenda.nowUs, node: 'n1', status: { up: true, role: 'leader', term } });
  agenda.at(0, () => {
    reportLeader();
    enter('load');
  });
  for (
    let fromUs = given.isCalm ? loadUs : random.int(0, 4_000_000), id = 1;
    fromUs < loadUs;
    fromUs += random.int(3_000_000, 9_000_000), id++
  ) {
    const untilUs = Math.min(loadUs, fromUs + random.int(100_000, 3_000_000));
    const report = (phase: 'inject' | 'heal') =>
      record({
        kind: 'fault',
        timeUs: agenda.nowUs,
        id,
        nemesis: 'pause',
        phase,
        fault: { kind: 'pause', nodes: ['n1'] },
        probe: { confirmed: true, detail: '' },
      });
    agenda.at(fromUs, () => {
      isDisturbed = true;
      report('inject');
    });
    agenda.at(untilUs, () => {
      isDisturbed = false;
      report('heal');
    });
    if (random.chance(0.3)) continue;
    agenda.at(random.int(fromUs, untilUs + 1_000_000), () => {
      term++;
      server.changeLeader(agenda.nowUs);
      agenda.at(agenda.nowUs + random.int(0, 1_000_000), reportLeader);
    });
  }

  let lastProcess = CLIENTS - 1;
  /**
   * Performs the operation, and calls `done` with the client's next process id, which is new after an unknown outcome.
   */
  const invoke = (process: number, operation: Operation, done: (next: number, type: Outcome['type']) => void) => {
    const invokedUs = agenda.nowUs;
    record({ kind: 'invoke', timeUs: invokedUs, process, ...operation });
    const isSlow = isDisturbed && random.chance(0.3);
    const delay = () => random.int(100, isSlow ? 3_000_000 : 3000);
    const isLost = isDisturbed && random.chance(0.1);
    const complete = (answer: Outcome) => {
      const error = answer.type === 'ok' ? {} : { error: answer.error };
      const value = (answer.type === 'ok' ? answer.value : undefined) ?? operation.value;
      const { f, key = '' } = operation;
      const completion = { timeUs: agenda.nowUs, process, f, key, ...(value !== undefined && { value }), ...error };
      record({ kind: answer.type, ...completion });
      run.learn?.(operation, answer);
      done(answer.type === 'info' ? ++lastProcess : process, answer.type);
    };
    if (isLost) agenda.at(invokedUs + TIMEOUT_US, () => complete({ type: 'info', error: 'timeout' }));
    // Half of the requests that time out still reach the server.
    if (isLost && random.chance(0.5)) return;
    agenda.at(invokedUs + delay(), () => {
      const outcome = server.perform(operation, agenda.nowUs);
      if (isLost) return;
      const answer = given.proxy?.(operation, outcome) ?? outcome;
      const { forMs = 0 } = (operation.f === 'hold' ? operation.value : {}) as { readonly forMs?: number };
      agenda.at(agenda.nowUs + delay() + usFromMs(forMs), () => complete(answer));
    });
  };

  let running = CLIENTS;
  const work = (process: number) => {
    if (agenda.nowUs < loadUs)
      invoke(process, run.next(), (next) => agenda.at(agenda.nowUs + random.int(0, 200_000), () => work(next)));
    else if (--running === 0) agenda.at(agenda.nowUs + usFromMs(run.quietMs?.() ?? 0), finish);
  };
  const finish = () => {
    enter('final');
    const operations = run.finalReads();
    const next = (process: number) => {
      const operation = operations.shift();
      if (operation) invoke(process, operation, next);
    };
    next(++lastProcess);
  };
  for (let process = 0; process < CLIENTS; process++) agenda.at(random.int(0, 100_000), () => work(process));
  agenda.run();
  const result = checker.conclude(1000);
  if (result instanceof Promise) throw new Error('the checker must be synchronous');
  return { result, events };
}
