import { exitCodeAfter, type StopSignal } from '../../core/kernel/stop-signals.js';
import { SystemError } from '../../core/ports/system-error.js';
import type { Guest, GuestEnvironment, TurnEndReason } from '../guest.js';
import { describeOutOfMemory, type Limits } from '../limits.js';
import { SIGNAL_EVENT_ID, SyscallHandler } from './calls.js';
import type { ProgramFiles } from './code.js';
import { framesIn } from './node/stacks.js';
import type { StartReply, SyscallReply, SyscallRequest } from './worker/messages.js';
import { ScriptWorker } from './worker/script-worker.js';

/** A guest in JavaScript, as the simulator's thread sees it. Its code runs on a worker, and blocks in each call. */
export class ScriptProcess implements Guest {
  /** Gives the process its worker, in its first turn. */
  takeWorker: (code: ProgramFiles, limits: Limits) => ScriptWorker = ScriptWorker.take;
  private readonly calls: SyscallHandler;
  private worker: ScriptWorker | undefined;
  private signal: StopSignal | undefined;
  private waits: Extract<SyscallRequest, { kind: 'wait' }> | undefined;

  /** @param sources the paths of the program's own files, the main module first */
  constructor(
    private readonly machine: GuestEnvironment,
    private readonly code: ProgramFiles,
    private readonly limits: Limits,
    readonly sources: readonly string[],
  ) {
    this.calls = new SyscallHandler(machine);
  }

  terminate(signal: StopSignal): void {
    this.signal = signal;
  }

  turn(): TurnEndReason {
    // No listener can run while the process blocks in a read of stdin.
    if (this.signal && this.waits?.onlyInput) return { kind: 'exited', code: exitCodeAfter(this.signal) };
    const answer = this.worker ? this.wake() : this.start();
    const { thread } = this.worker as ScriptWorker;
    if (answer === undefined) return { kind: 'waits', untilUs: this.waits?.untilUs };
    const { machine } = this;
    thread.beginTurn(this.limits.cpuMs);
    let next: SyscallReply = { ...answer, wallAheadUs: machine.wallUs() - machine.nowUs(), nowUs: machine.nowUs() };
    for (;;) {
      const { messages, failure, stack } = thread.exchange(next);
      let last: SyscallReply | TurnEndReason | undefined;
      for (const request of messages as SyscallRequest[]) last = this.serve(request);
      if (failure === 'spun') return { kind: 'spun', stack: framesIn(stack) };
      if (failure) return { kind: 'unsupported', ...describeOutOfMemory(this.limits) };
      if (last && 'kind' in last) {
        // The next process on this worker would be blamed for the garbage.
        if (last.kind === 'unsupported' && last.what === describeOutOfMemory(this.limits).what) thread.terminate();
        return last;
      }
      next = { ...last, nowUs: machine.nowUs() };
    }
  }

  dispose(): void {
    this.worker?.release();
  }

  private start(): SyscallReply {
    const { name, args, env, folder, random } = this.machine;
    this.worker = this.takeWorker(this.code, this.limits);
    const value: StartReply = { name, args, env, folder, seed: random.uint32(), limits: this.limits };
    return { value };
  }

  /**
   * The answer that wakes the waiting guest. Undefined if the guest has nothing to do in this turn, which saves two
   * thread switches.
   */
  private wake(): SyscallReply | undefined {
    const { untilUs, onlyInput } = this.waits ?? {};
    const events = this.calls.poll(onlyInput);
    if (this.signal) events.push({ id: SIGNAL_EVENT_ID, kind: 'signalled', signal: this.signal });
    this.signal = undefined;
    const isDue = untilUs !== undefined && untilUs <= this.machine.nowUs();
    return events.length > 0 || isDue ? { value: events } : undefined;
  }

  private serve(request: SyscallRequest): SyscallReply | TurnEndReason {
    for (let reading = 0; reading < request.readings; reading++) this.machine.nowUs();
    if (request.kind === 'end') return request.halt;
    if (request.kind === 'wait') {
      this.waits = request;
      const events = this.calls.poll(request.onlyInput);
      return events.length > 0 ? { value: events } : { kind: 'waits', untilUs: request.untilUs };
    }
    try {
      return { value: Reflect.apply(this.calls[request.name], this.calls, request.args) };
    } catch (error) {
      if (error instanceof SystemError) return { errno: error.code };
      throw error;
    }
  }
}
