import type { Micros } from '../../kernel/units.js';
import { SystemError } from '../../ports/system-error.js';
import type { Guest, Halt, Machine } from '../guest.js';
import { CallError, type CallName, type Calls, ERRNO, WAITS } from './calls/abi.js';
import { basicCalls } from './calls/basics.js';
import type { Context } from './calls/context.js';
import { Descriptors, Input, Output } from './calls/descriptors.js';
import { fileCalls } from './calls/files.js';
import { folderCalls, preopenedFolders } from './calls/folders.js';
import { pollCalls } from './calls/poll.js';
import { socketCalls } from './calls/sockets.js';
import { transferCalls } from './calls/transfers.js';
import { type Executor, type Limits, STOPS } from './executor.js';
import { PostMortem } from './post-mortem.js';

/** A guest that is a WASI command. It makes the guest's calls, and does not know how the executor suspends it. */
export class WasiProcess implements Guest {
  private readonly descriptors = new Descriptors();
  private readonly postMortem: PostMortem;
  private readonly calls: Calls;
  private suspendedIn: { readonly name: CallName; readonly args: number[] } | undefined;
  private untilUs: Micros | undefined;
  private end: Halt | undefined;
  private callsLeft = 0;

  constructor(
    private readonly machine: Machine,
    private readonly executor: Executor,
    private readonly program: { readonly isGo: boolean; readonly limits: Limits },
  ) {
    this.postMortem = new PostMortem(program);
    const context: Context = {
      machine,
      memory: executor.memory,
      descriptors: this.descriptors,
      moved: (bytes) => {
        this.callsLeft -= bytes >>> 10;
      },
      wakeAt: (us) => {
        this.untilUs = us;
      },
      exit: (code) => {
        this.end = { kind: 'exited', code };
      },
    };
    this.calls = {
      ...basicCalls(context),
      ...transferCalls(context),
      ...pollCalls(context),
      ...fileCalls(context),
      ...folderCalls(context),
      ...socketCalls(context),
    };
  }

  turn(): Halt {
    if (this.end !== undefined) return this.end;
    this.untilUs = undefined;
    this.callsLeft = this.program.limits.calls;
    this.postMortem.beginTurn();
    if (this.suspendedIn === undefined) this.openDescriptors();
    const errno = this.suspendedIn && this.answer(this.suspendedIn.name, this.suspendedIn.args);
    const ending = errno === WAITS ? undefined : this.executor.proceed(this.answer, errno);
    if (ending !== undefined) this.end = this.postMortem.haltOf(ending);
    return this.end ?? { kind: 'waits', untilUs: this.untilUs };
  }

  dispose(): void {
    this.executor.release();
  }

  private openDescriptors(): void {
    const { machine, descriptors, postMortem } = this;
    descriptors.add(new Input(machine));
    descriptors.add(new Output((bytes) => machine.writeOutput('stdout', bytes)));
    descriptors.add(
      new Output((bytes) => {
        postMortem.sawStderr(bytes);
        machine.writeOutput('stderr', bytes);
      }),
    );
    for (const folder of preopenedFolders(machine, this.program.isGo)) descriptors.add(folder);
  }

  private readonly answer = (name: CallName, args: number[]): number => {
    if (--this.callsLeft < 0) return STOPS;
    if (name === 'sched_yield') this.postMortem.sawYield();
    try {
      const errno = this.calls[name](...args) ?? 0;
      if (errno === WAITS) this.suspendedIn = { name, args };
      return errno;
    } catch (error) {
      if (error instanceof CallError || error instanceof SystemError) return ERRNO[error.code];
      throw error;
    }
  };
}
