import { RESTART_DELAY_US } from '../../../backends/sim/faults/process-faults.js';
import type { SimNode } from '../../../backends/sim/node.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { originalOf } from '../../../core/ports/traitors.js';
import { GuestNode } from '../../../guests/hosting/guest-node.js';
import type { ReplayEvent } from '../../../guests/linux/gdb/driver.js';
import { type GdbOptions, GdbSession, type ReplayDecision } from '../../../guests/linux/gdb/session.js';
import { type NativeProcess, signalName } from '../../../guests/linux/process.js';
import { describeReplayMatch } from './comparison.js';
import {
  type DebugTool,
  linuxProcessOf,
  type ReplayEnding,
  type ReplayedCluster,
  type StoppedReplay,
} from './debug-tool.js';

export interface GdbFlags extends Omit<GdbOptions, 'program'> {
  /** `NODE` or `NODE:PROGRAM`. */
  readonly target: string;
  /** Of the events of the stored run, if there is one. */
  readonly streamHash: string | undefined;
}

interface Output {
  print(line: string): void;
  note(line: string): void;
}

/** `--gdb`: gives a node to gdb at the moment, and follows it until gdb leaves or the run ends. */
export class GdbTool implements DebugTool {
  private readonly id: string;
  private readonly streamHash: string | undefined;
  private readonly session: GdbSession;
  private replay: ReplayedCluster | undefined;
  /** The node's process in this replay. */
  private native: NativeProcess | undefined;
  /** How it has ended by itself. The node is down a little later. */
  private ending: string | undefined;
  private downUs: Micros | undefined;
  private hasBegun = false;
  /** Whether the session has ended or waits for the next replay, and must hear no more of this one. */
  private isLeaving = false;
  private failure: { readonly error: unknown } | undefined;
  private record: ReplayEnding | undefined;

  constructor(
    { target, streamHash, ...options }: GdbFlags,
    private readonly output: Output,
  ) {
    const [id = '', program] = target.split(':');
    this.id = id;
    this.streamHash = streamHash;
    this.session = new GdbSession({ ...options, program });
  }

  open(): Promise<void> {
    return this.session.open();
  }

  onStart(replay: ReplayedCluster): void {
    replay.node(originalOf(this.id), '--gdb');
    replay.goOn();
    this.replay = replay;
    this.native = undefined;
    this.isLeaving = false;
  }

  onProcess(node: SimNode): void {
    if (node.id !== this.id) return;
    const native = linuxProcessOf(node);
    if (!native) {
      const message = `--gdb needs a Linux program, and an upgrade switches ${this.id} to another kind of program`;
      throw new AssayError(
        'unsupported',
        message,
        'Choose another node, or use --stacks or --core before the upgrade.',
      );
    }
    this.noticeDeath();
    this.native = native;
    this.ending = undefined;
    native.onPause = (pause) => this.guarded(() => this.tell(pause as ReplayEvent));
    this.tell({ kind: 'up', native, life: node.incarnation });
  }

  beforeEvent(): void {
    this.noticeDeath();
    if (this.session.isInterrupted) this.tell({ kind: 'interrupt' });
  }

  atMoment(stop: StoppedReplay, replay: ReplayedCluster): void {
    this.noticeDeath();
    const { id, native, output } = this;
    const thread = stop.nodes[0] === id ? stop.thread : undefined;
    if (this.hasBegun) {
      this.tell({ kind: 'moment', thread });
      return;
    }
    if (!native) throw this.notRunning();
    this.hasBegun = true;
    const time = () => showTime((this.replay as ReplayedCluster).nowUs);
    const beginning = { native, life: replay.node(id, '--gdb').incarnation, thread };
    this.obey(this.session.begin(beginning, { node: id, time, note: (line) => output.note(line) }));
  }

  beforeEnd(): void {
    this.noticeDeath();
    this.tell({ kind: 'end' });
  }

  onEnd(record: ReplayEnding | undefined): void {
    if (this.failure) throw this.failure.error;
    this.record = record;
    if (record) this.tell({ kind: 'over' });
  }

  async close(): Promise<void> {
    await this.session.close();
    if (this.record && this.hasBegun) this.output.print(this.compared(this.record));
  }

  private compared(record: ReplayEnding): string {
    const { changedAt } = this.session;
    const why = changedAt
      ? `you changed ${this.id} at ${changedAt}`
      : 'run `assay replay` to see whether gdb is the cause';
    return describeReplayMatch(record, this.streamHash, why);
  }

  private noticeDeath(): void {
    const { native, replay } = this;
    if (!native || !replay) return;
    const node = replay.node(this.id, '--gdb');
    const { report } = native;
    if (report?.kind === 'exited') this.ending = `has exited with the code ${report.code}`;
    if (report?.kind === 'killed') this.ending = `has died of ${signalName(report.signal)}`;
    if (linuxProcessOf(node) === native) return;
    this.native = undefined;
    this.downUs = replay.nowUs;
    const byFault = node instanceof GuestNode && !node.host.hasPower ? 'loses power' : 'is killed';
    this.tell({ kind: 'down', how: this.ending ?? byFault });
  }

  private tell(news: ReplayEvent): void {
    if (!this.isLeaving) this.obey(this.session.tell(news));
  }

  private obey(wish: ReplayDecision): void {
    if (wish === 'on') return;
    this.isLeaving = true;
    if (wish === 'end') this.replay?.end();
    else this.replay?.again([this]);
  }

  /** A pause comes within a turn, which must not get an error. */
  private guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.failure ??= { error };
      this.session.abandon();
      this.replay?.end();
    }
  }

  private notRunning(): AssayError {
    const { id, downUs } = this;
    if (downUs === undefined)
      return new AssayError('bad-argument', `${id} has not started at that moment`, 'Pass a later time to --at.');
    const before = `To inspect the node just before it went down: --at ${Math.max(0, Math.floor(downUs / 1000) - 1)}ms.`;
    const wayOut = `${before} The node's new process starts ${RESTART_DELAY_US / 1000} ms after a restart begins.`;
    return new AssayError('bad-argument', `${id} has been down since ${showTime(downUs)}`, wayOut);
  }
}
