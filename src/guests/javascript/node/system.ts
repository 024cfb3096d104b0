import { constants } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { TurnEndReason } from '../../guest.js';
import { describeOutOfMemory } from '../../limits.js';
import { type Channel, MAX_MESSAGE_BYTES } from '../../threads/channel.js';
import type { IoEvent, SyscallHandler } from '../calls.js';
import type { RequestBody, StartReply, SyscallReply } from '../worker/messages.js';
import { isPausedByInspector, nextAnswer } from '../worker/next-answer.js';
import { framesOf } from './stacks.js';

/** For the limit on calls per turn, this many clock readings count as one call. */
const READINGS_PER_CALL = 20;

/** Memory is checked only once in this many waits, because a check costs as much as a short turn. */
const WAITS_PER_LOOK = 8;

/**
 * Thrown to unwind the code of a process that has ended. If the guest catches it, the guest's next call throws it
 * again.
 */
const OVER = Symbol('the process has ended');

/** Thrown when a call fails. The module that made the call converts it to a Node error. */
export class CallFailure {
  constructor(readonly code: string) {}
}

/**
 * The error for a feature that the simulator does not offer. The guest may catch it; if it does not, the run ends with
 * this error.
 */
export class UnsupportedFeature extends Error {
  constructor(
    what: string,
    readonly wayOut = 'Avoid that feature, or try --backend process.',
  ) {
    super(what);
  }
}

export function errnoOf(code: string): number {
  return -((constants.errno as Record<string, number>)[code] ?? 3008);
}

/** The simulated machine, as seen from the worker that runs one process. */
export class SyscallClient {
  readonly start: StartReply;
  readonly random: Random;
  readonly startedUs: Micros;
  /** The working directory. */
  folder: string;
  isOver = false;
  /** While this is true, an unsupported feature throws {@link UnsupportedFeature} instead of ending the run at once. */
  throwsRefusals = false;
  private shownUs: Micros = 0;
  private wallAheadUs: Micros = 0;
  private readings = 0;
  private waits = 0;
  /** The number of calls in this turn. */
  private calls = 0;

  constructor(
    private readonly channel: Channel,
    first: SyscallReply,
  ) {
    this.start = this.accept(first) as StartReply;
    this.random = new Random(this.start.seed);
    this.startedUs = this.shownUs;
    this.folder = this.start.folder;
  }

  /**
   * Reads the monotonic clock, which advances by a microsecond. The simulator learns the number of readings with the
   * next request.
   */
  nowUs(): Micros {
    if (isPausedByInspector()) return this.shownUs;
    this.readings++;
    this.count(1 / READINGS_PER_CALL);
    return ++this.shownUs;
  }

  wallUs(): Micros {
    return this.nowUs() + this.wallAheadUs;
  }

  /** @throws CallFailure */
  call<Name extends keyof SyscallHandler>(
    name: Name,
    ...args: Parameters<SyscallHandler[Name]>
  ): ReturnType<SyscallHandler[Name]> {
    this.add({ kind: 'call', name, args });
    return this.exchange() as ReturnType<SyscallHandler[Name]>;
  }

  /** Buffers a call that cannot fail. It is sent with the next call. */
  post<Name extends 'output' | 'want' | 'end' | 'close'>(name: Name, ...args: Parameters<SyscallHandler[Name]>): void {
    if (this.channel.usedBytes > MAX_MESSAGE_BYTES) this.exchange();
    this.add({ kind: 'call', name, args });
  }

  output(to: 'stdout' | 'stderr', bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += MAX_MESSAGE_BYTES)
      this.post('output', to, bytes.subarray(at, at + MAX_MESSAGE_BYTES));
  }

  /** Blocks until an event arrives, or until `untilUs`. */
  wait(untilUs: Micros | undefined, onlyInput = false): IoEvent[] {
    if (this.waits++ % WAITS_PER_LOOK === 0) this.checkMemory();
    this.add({ kind: 'wait', untilUs, onlyInput });
    return this.exchange() as IoEvent[];
  }

  /** Ends the process at once, even if the guest's code catches what this throws. */
  end(halt: TurnEndReason): never {
    if (this.isOver || isPausedByInspector()) throw OVER;
    this.channel.add({ kind: 'end', halt, readings: this.readings });
    this.exchange();
    throw OVER;
  }

  /** @param what completes the sentence "n1 …" */
  refuse(what: string, wayOut?: string): never {
    const refused = new UnsupportedFeature(what, wayOut);
    if (this.throwsRefusals) throw refused;
    return this.endWith(refused);
  }

  endWith(refused: UnsupportedFeature): never {
    return this.end({ kind: 'unsupported', what: refused.message, wayOut: refused.wayOut, stack: framesOf(refused) });
  }

  private checkMemory(): void {
    const { limits } = this.start;
    const { external_memory, used_heap_size } = getHeapStatistics();
    // The heap also holds garbage.
    if (Math.max(external_memory, used_heap_size / 4) > limits.memoryMiB * 2 ** 20)
      this.end({ kind: 'unsupported', ...describeOutOfMemory(limits) });
  }

  private add(wish: RequestBody): void {
    if (isPausedByInspector()) throw new Error('The node can make no calls at this stop, only at a breakpoint.');
    this.count(1);
    this.calls += this.channel.add({ ...wish, readings: this.readings }) / 1024;
    this.readings = 0;
  }

  private count(calls: number): void {
    if (this.isOver) throw OVER;
    this.calls += calls;
    if (this.calls > this.start.limits.calls) this.end({ kind: 'spun', stack: framesOf(new Error()) });
  }

  private exchange(): unknown {
    if (this.isOver) throw OVER;
    return this.accept(nextAnswer(this.channel));
  }

  private accept({ value, errno, nowUs = 0, wallAheadUs, isOver }: SyscallReply): unknown {
    if (isOver) {
      this.isOver = true;
      throw OVER;
    }
    this.shownUs = Math.max(this.shownUs, nowUs);
    if (wallAheadUs !== undefined) {
      this.wallAheadUs = wallAheadUs;
      this.calls = 0;
    }
    if (errno) throw new CallFailure(errno);
    return value;
  }
}
