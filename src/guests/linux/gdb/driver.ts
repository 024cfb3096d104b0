import { invariant } from '../../../core/kernel/errors.js';
import { Inspector } from '../inspect/inspector.js';
import type { NativeProcess } from '../process.js';
import type { FromSupervisor } from '../wire/messages.js';
import type { ReplayPosition, ThreadAdvance } from './position.js';
import { NO_TRAPS, type Traps } from './traps.js';

/** As in supervisor/tracing/debugger.c. A signal is `fatal` if it ends the process. `unwatched`: the hardware has refused. */
type Cause = ThreadAdvance['kind'] | 'fatal' | 'exit' | 'slice' | 'unwatched';

/** What happens in a replay. At `moment` and `end`, the cluster stands still too. `over` comes after the run. */
export type ReplayEvent =
  /** The node has a new process. */
  | { readonly kind: 'up'; readonly native: NativeProcess; readonly life: number }
  | (FromSupervisor<'paused'> & { readonly cause: Cause })
  | { readonly kind: 'moment' | 'end'; readonly thread?: number | undefined }
  /** `how` continues "n1 …". */
  | { readonly kind: 'down'; readonly how: string }
  | { readonly kind: 'interrupt' | 'over' };

/** Work that lets the replay go `on` until it has news, or that starts it `again`. */
export type ReplayTask<Result = void> = Generator<'on' | 'again', Result, ReplayEvent>;

/** Where threads are to pause. See the order `drive`. */
export interface PauseRequest {
  readonly traps?: Traps;
  readonly stepped?: number | undefined;
  readonly slice?: number;
  readonly dropsSignal?: boolean;
}

/** Moves one program of a node through replays, and knows where it stands. */
export class ReplayDriver {
  /** Whether the program can be looked at now. */
  isPaused = false;
  /** The thread that paused last, and its process. */
  thread = 0;
  process = 0;
  /** The signal that this thread is about to take, or 0. */
  signal = 0;
  /** How often the replay has started again. */
  replays = 0;
  position: ReplayPosition = { life: 0, anchor: 0, move: undefined };
  private current: Inspector | undefined;
  /** What the supervisor has been told. */
  private traps: Traps | undefined;

  /** @param program its path, as the node sees it */
  constructor(private readonly program: string) {}

  get inspector(): Inspector {
    invariant(this.current, () => 'the node is down');
    return this.current;
  }

  /** Lets the replay go on until its next news. */
  *go({ traps = NO_TRAPS, stepped = 0, slice = 0, dropsSignal = false }: PauseRequest): ReplayTask<ReplayEvent> {
    if (this.current) {
      if (traps !== this.traps) this.arm(this.program, traps);
      this.current.native.supervisor.wire.send('drive', { stepped, slice, dropsSignal });
    }
    const news = yield 'on';
    this.learn(news);
    return news;
  }

  /** Starts a new replay, and returns its first news. */
  *restart(): ReplayTask<ReplayEvent> {
    this.release();
    this.replays++;
    this.position = { life: 0, anchor: 0, move: undefined };
    const news = yield 'again';
    this.learn(news);
    return news;
  }

  /** Nothing pauses the node's present process any more. */
  release(): void {
    if (this.current) this.arm('', NO_TRAPS);
    this.current = undefined;
  }

  learn(news: ReplayEvent): void {
    const { life } = this.position;
    this.isPaused = news.kind === 'paused';
    this.signal = news.kind === 'paused' && (news.cause === 'signal' || news.cause === 'fatal') ? news.detail : 0;
    switch (news.kind) {
      case 'up':
        this.current = new Inspector(news.native);
        this.traps = undefined;
        this.position = { life: news.life, anchor: 0, move: undefined };
        return;
      case 'down':
      case 'over':
        this.current = undefined;
        return;
      case 'moment':
      case 'end':
        this.position = { life, anchor: news.kind, move: undefined };
        this.standAt(news.thread);
        return;
      case 'paused': {
        const { thread, process, address, cause, isNewSlice, slice } = news;
        const start: ReplayPosition = isNewSlice ? { life, anchor: slice, move: undefined } : this.position;
        const kind = cause === 'fatal' ? 'signal' : cause;
        const touched = (this.traps?.watchpoints ?? []).filter((_, at) => news.touched & (1 << at));
        const hasMoved = kind !== 'slice' && kind !== 'exit' && kind !== 'unwatched';
        this.position = hasMoved ? { ...start, move: { kind, thread, address, touched, before: start.move } } : start;
        this.thread = thread;
        this.process = process;
        return;
      }
      case 'interrupt':
        return;
    }
  }

  private standAt(wanted: number | undefined): void {
    const { current } = this;
    const all = (current?.threads() ?? []).filter(
      ({ id, state, isBeside }) => state !== 'ended' && !isBeside && current?.executable(id) === this.program,
    );
    const chosen = all.find(({ id }) => id === wanted) ?? all.find(({ id }) => id === this.thread) ?? all[0];
    if (!chosen) return;
    this.isPaused = true;
    this.thread = chosen.id;
    this.process = chosen.process;
  }

  private arm(program: string, traps: Traps): void {
    const { wire } = this.inspector.native.supervisor;
    const words = traps.watchpoints.flatMap(({ address, length, withReads }) => [address, length, withReads]);
    wire.send('traps', { program, watchpoints: new Uint8Array(BigUint64Array.from(words, BigInt).buffer) });
    for (const breakpoint of traps.breakpoints) wire.send('breakpoint', breakpoint);
    this.traps = traps;
  }
}
