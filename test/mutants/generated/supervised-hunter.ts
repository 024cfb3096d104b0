import { type ChildProcess, fork } from 'node:child_process';
import { processorTime } from '../../../.tooling/processor-time.js';
import { type Effort, OVERTIME_S, type Search } from '../catalogue/hunter.js';
import type { Planted, Report } from './hunting-process.js';

interface Limits {
  /** How much CPU time a run may use beyond the budget before it is aborted. */
  readonly overtimeS: number;
  readonly heapMb: number;
}

/**
 * Hunts in a child process, because a mutant may loop forever, or fill an array until V8 ends the whole process. The
 * child is reused for the next hunt, so that its code is compiled once.
 */
export class SupervisedHunter {
  private child: ChildProcess | undefined;
  /** The end of what the process has written to stderr. */
  private errors = '';

  constructor(
    private readonly planted: Planted,
    private readonly limits: Limits = { overtimeS: OVERTIME_S, heapMb: 1500 },
  ) {}

  async search(search: Search): Promise<Effort> {
    this.child ??= await this.start();
    const { child } = this;
    const clockS = () => (processorTime(child.pid) ?? performance.now()) / 1000;
    let effort: Effort = { runs: 0, cpuS: 0 };
    let deadlineS = clockS() + search.budgetS + this.limits.overtimeS;
    let isLate = false;
    const watch = setInterval(() => {
      isLate ||= clockS() > deadlineS && child.kill('SIGKILL');
    }, 200);
    const ended = await new Promise<Effort>((resolve) => {
      child.on('message', (report: Report) => {
        if (report.kind === 'end') resolve(report.effort);
        if (report.kind !== 'run') return;
        effort = report.effort;
        // After an invalid run, extend the deadline: the hunter repeats that run twice, outside the budget.
        const leftS = report.isInvalid ? 2 * (search.budgetS + this.limits.overtimeS) : search.budgetS - effort.cpuS;
        deadlineS = clockS() + leftS + this.limits.overtimeS;
      });
      child.on('close', () => {
        this.child = undefined;
        resolve({ ...effort, cutOff: `run ${effort.runs + 1} ${isLate ? 'did not end' : this.causeOfDeath()}` });
      });
      child.send(search);
    });
    clearInterval(watch);
    child.removeAllListeners('message').removeAllListeners('close');
    return ended;
  }

  close(): void {
    this.child?.kill('SIGKILL');
  }

  private causeOfDeath(): string {
    if (/out of memory|invalid (array length|size)/i.test(this.errors)) return 'ran out of memory';
    return `ended its process: ${/^\w*Error.*/m.exec(this.errors)?.[0] ?? 'no message'}`;
  }

  private start(): Promise<ChildProcess> {
    // Run V8 on one thread, so that CPU time does not depend on the number of cores. The young generation has the same
    // size as in a hunt's threads.
    const v8 = ['--single-threaded', '--max-semi-space-size=22', `--max-old-space-size=${this.limits.heapMb}`];
    const child = fork(new URL('hunting-process.ts', import.meta.url), {
      execArgv: ['--import', 'tsx', ...v8],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    this.errors = '';
    child.stderr?.on('data', (chunk) => {
      this.errors = (this.errors + chunk).slice(-10_000);
    });
    child.send(this.planted);
    return new Promise((resolve, reject) => {
      const fail = () => reject(new Error(`the hunting process did not start: ${this.errors}`));
      child.once('close', fail).once('message', () => resolve(child.off('close', fail)));
    });
  }
}
