import type { Micros } from '../../../core/kernel/units.js';
import { type Clock, sleep } from '../../../core/ports/clock.js';
import type { Fault, Faults, InjectedFault } from '../../../core/ports/faults.js';
import type { FaultInjector } from '../../cluster/fault-injector.js';
import { POLL_US } from './command-load.js';

interface PeriodsContext {
  readonly clock: Clock;
  readonly injector: FaultInjector;
  readonly beforeFault: (fault: Fault) => void;
  /** Injects and heals faults until the signal is aborted. It need not heal those that are in force then. */
  readonly play: (signal: AbortSignal, period: number) => Promise<void>;
  /** Undefined if no connection waits. */
  readonly untilTcpResumes: () => Promise<void> | undefined;
  readonly signal: AbortSignal;
  readonly onError: (error: unknown) => void;
}

/** The faults of a run whose commands decide when they end, and may ask for a time without any. */
export class FaultPeriods {
  private period: AbortController | undefined;
  private periods = 0;
  private quietUntilUs: Micros = 0;
  /** Requests for a quiet time that still wait for their heal. */
  private requests = 0;
  private isOn = false;
  /** Injections and heals in progress. */
  private steps = 0;

  constructor(private readonly context: PeriodsContext) {}

  /** Every injection must pass through here, so that a period can wait for it. */
  async inject(faults: Faults, ...[fault, losses]: Parameters<Faults['inject']>): Promise<InjectedFault> {
    this.context.beforeFault(fault);
    const injected = await this.counting(faults.inject(fault, losses));
    return { probe: injected.probe, undo: (onJoining) => this.counting(injected.undo(onJoining)) };
  }

  begin(): void {
    this.isOn = true;
    this.resume();
  }

  /** Resolves when all is healed. No fault begins until `forUs` after that. */
  async quiet(forUs: Micros): Promise<void> {
    const { clock } = this.context;
    this.requests++;
    await this.healAll();
    this.requests--;
    this.quietUntilUs = Math.max(this.quietUntilUs, clock.nowUs() + forUs);
    clock.setTimer(forUs, () => this.resume());
  }

  /** Resolves when all is healed for good. */
  end(): Promise<void> {
    this.isOn = false;
    return this.healAll();
  }

  private resume(): void {
    const { clock, play, signal, onError } = this.context;
    if (!this.isOn || this.period || this.requests > 0) return;
    const leftUs = this.quietUntilUs - clock.nowUs();
    if (leftUs > 0) return void clock.setTimer(leftUs, () => this.resume());
    this.period = new AbortController();
    play(AbortSignal.any([signal, this.period.signal]), this.periods++).catch(onError);
  }

  /** Heals side by side, as a schedule would: a node may not come back before its links do. */
  private async healAll(): Promise<void> {
    const { clock, injector, onError } = this.context;
    this.period?.abort();
    this.period = undefined;
    do {
      for (const fault of injector.faults) injector.heal(fault).catch(onError);
      await sleep(clock, POLL_US);
    } while (this.steps > 0 || injector.faults.length > 0);
    const resuming = this.context.untilTcpResumes();
    if (resuming) await resuming;
  }

  private counting<Result>(step: Promise<Result>): Promise<Result> {
    this.steps++;
    return step.finally(() => this.steps--);
  }
}
