import type { Micros } from '../../core/kernel/units.js';
import { SystemError } from '../../core/ports/system-error.js';
import type { Guest, GuestEnvironment, TurnEndReason } from '../guest.js';
import type { Limits } from '../limits.js';
import { CallError, type CallName, ERRNO, type WasiCalls, WOULD_BLOCK } from './calls/abi.js';
import { basicCalls } from './calls/basics.js';
import type { CallContext } from './calls/context.js';
import { Descriptors, OutputDescriptor, StdinDescriptor } from './calls/descriptors.js';
import { fileCalls } from './calls/files.js';
import { folderCalls, preopenedFolders } from './calls/folders.js';
import { pollCalls } from './calls/poll.js';
import { socketCalls } from './calls/sockets.js';
import { descriptorCalls } from './calls/transfers.js';
import { CALL_LIMIT_REACHED, type Executor } from './executor.js';
import { PostMortem } from './post-mortem.js';

/**
 * Lets virtual time pass in a loop that polls for input, which is correct on a real machine. After `calls` polls without input,
 * each further poll waits for `pauseUs` or until input arrives.
 */
const POLLING = { calls: 2000, pauseUs: 2000 } as const;

/**
 * A guest that is a WASI command. This class executes the guest's calls; how the guest is suspended in a call is up to
 * the {@link Executor}.
 */
export class WasiProcess implements Guest {
  private readonly descriptors = new Descriptors();
  private readonly postMortem: PostMortem;
  private readonly calls: WasiCalls;
  /** Finishes the call in which the process is suspended. */
  private finishCall: (() => number) | undefined;
  private untilUs: Micros | undefined;
  private end: TurnEndReason | undefined;
  private callsLeft = 0;
  /**
   * `emptyCalls` counts the polls that found nothing since the guest last blocked by itself. `isCallEmpty` says whether
   * the current call is such a poll.
   */
  private emptyCalls = 0;
  private isCallEmpty = false;

  constructor(
    private readonly machine: GuestEnvironment,
    private readonly executor: Executor,
    private readonly program: { readonly isGo: boolean; readonly limits: Limits },
  ) {
    this.postMortem = new PostMortem(program);
    const context: CallContext = {
      machine,
      memory: executor.memory,
      descriptors: this.descriptors,
      moved: (bytes) => {
        this.callsLeft -= bytes >>> 10;
      },
      wakeAt: (us) => {
        this.untilUs = us;
      },
      foundNothing: () => {
        this.isCallEmpty = true;
      },
      exit: (code) => {
        this.end = { kind: 'exited', code };
      },
    };
    this.calls = {
      ...basicCalls(context),
      ...descriptorCalls(context),
      ...pollCalls(context),
      ...fileCalls(context),
      ...folderCalls(context),
      ...socketCalls(context),
    };
  }

  turn(): TurnEndReason {
    if (this.end !== undefined) return this.end;
    this.untilUs = undefined;
    this.callsLeft = this.program.limits.calls;
    this.postMortem.beginTurn();
    if (this.finishCall === undefined) this.openDescriptors();
    const errno = this.finishCall?.();
    const ending = errno === WOULD_BLOCK ? undefined : this.executor.proceed(this.answer, errno);
    if (ending !== undefined) this.end = this.postMortem.haltOf(ending);
    return this.end ?? { kind: 'waits', untilUs: this.untilUs };
  }

  dispose(): void {
    this.executor.release();
  }

  private openDescriptors(): void {
    const { machine, descriptors, postMortem } = this;
    descriptors.add(new StdinDescriptor(machine));
    descriptors.add(new OutputDescriptor((bytes) => machine.writeOutput('stdout', bytes)));
    descriptors.add(
      new OutputDescriptor((bytes) => {
        postMortem.sawStderr(bytes);
        machine.writeOutput('stderr', bytes);
      }),
    );
    for (const folder of preopenedFolders(machine, this.program.isGo)) descriptors.add(folder);
  }

  private readonly answer = (name: CallName, args: number[]): number => {
    if (--this.callsLeft < 0) return CALL_LIMIT_REACHED;
    if (name === 'sched_yield') this.postMortem.sawYield();
    this.isCallEmpty = false;
    const errno = this.call(name, args);
    if (errno === WOULD_BLOCK) {
      this.emptyCalls = 0;
      this.finishCall = () => this.answer(name, args);
    } else if ((this.isCallEmpty || errno === ERRNO.EAGAIN) && ++this.emptyCalls > POLLING.calls) {
      this.untilUs = this.machine.nowUs() + POLLING.pauseUs;
      this.finishCall = () => errno;
      return WOULD_BLOCK;
    }
    return errno;
  };

  private call(name: CallName, args: number[]): number {
    try {
      return this.calls[name](...args) ?? 0;
    } catch (error) {
      if (error instanceof CallError || error instanceof SystemError) return ERRNO[error.code];
      throw error;
    }
  }
}
