import { messageOf } from '../../../core/kernel/errors.js';
import { LineSplitter } from '../../../core/kernel/line-splitter.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Clock } from '../../../core/ports/clock.js';
import type { MachineId } from '../../../core/ports/programs.js';
import type { SdkListener } from '../../assertions/messages.js';
import { SDK_FILES, SDK_FOLDER, tolerantSdkListener } from '../../assertions/sdk-files.js';
import { SdkSink } from '../../assertions/sdk-sink.js';
import type { Engine } from '../engine/engine.js';
import type { ContainerExec } from '../engine/execution.js';

const MOST_LINE_BYTES = 2 ** 17;

/** What the run says about lines that are lost. Advice stands in the place of their text. */
const IN_TURN = 'start them one after the other, or try --backend sim.';
const LOSSES = {
  crowded: { why: 'another process may have overwritten', line: IN_TURN },
  mixed: { why: 'another process has overwritten', line: IN_TURN },
  unflushed: { why: 'stayed in the buffer of the SDK for C++', line: 'call fflush(NULL), or try --backend sim.' },
  unread: { why: "may have come after Assay's reader had ended", line: 'run it again, or try --backend sim.' },
} as const;

/** A machine's folder in the volume that all share. No fault reaches it. */
export function sdkFolderOf(machine: MachineId): string {
  return `${SDK_FOLDER}/${machine}`;
}

/** A machine's files for programs that start beside its command. */
interface Spares {
  readonly uid: number;
  readonly free: string[];
  count: number;
}

/**
 * Brings what all machines write for Antithesis's SDKs out of their containers. See docker/collect-files. If that
 * program fails, the run goes on, because most systems write nothing. If a machine does, the verdict is unknown.
 */
export class SdkCollector {
  private readonly sinks = new Map<string, SdkSink>();
  private readonly spares = new Map<MachineId, Spares>();
  /** Resolves the orders that are under way, oldest first. */
  private readonly waiting: (() => void)[] = [];
  private readonly writers = new Set<MachineId>();
  private execution: ContainerExec | undefined;
  private isOver = false;
  private hasFailed = false;
  private ended: Promise<void> = Promise.resolve();

  constructor(
    private readonly engine: Pick<Engine, 'start' | 'ask' | 'execute'>,
    /** The one that has the volume. */
    private readonly sidecar: string,
    private readonly clock: Pick<Clock, 'nowUs'>,
    private readonly listener: SdkListener,
    private readonly onNote: (text: string) => void,
  ) {}

  async start(): Promise<void> {
    const lines = new LineSplitter(MOST_LINE_BYTES, (line) => this.read(line));
    let complaint = '';
    const starting = this.engine.start(this.sidecar, {
      user: '0:0',
      command: ['perl', '/assay/collect-files', SDK_FOLDER],
      hasInput: true,
      onOutput: (to, bytes) => {
        if (to === 'stdout') lines.push(bytes);
        else complaint += bytes.toString();
      },
    });
    this.ended = starting
      .then(({ ended }) => ended)
      .catch(messageOf)
      .then((end) => {
        if (this.isOver && this.waiting.length === 0) return;
        this.hasFailed = true;
        this.onNote(`assertions are no longer checked, because their reader has ended: ${complaint.trim() || end}`);
      });
    this.execution = await starting.catch(() => undefined);
  }

  /** Makes a machine's files. Call it before the machine starts. */
  async add(machine: MachineId, uid: number): Promise<void> {
    this.spares.set(machine, { uid, free: [], count: 0 });
    await Promise.all([
      this.order(`offer ${machine} ${SDK_FILES.local} ${uid}`),
      this.order(`share ${machine} ${SDK_FILES.appended} ${uid}`),
    ]);
    // A program may crash if it cannot create its file.
    if (this.hasFailed) await this.execute('mkdir', '-p', '-m', '777', sdkFolderOf(machine));
  }

  /** A path for one program alone. Programs that open one path at the same moment would get the same file. */
  async lend(machine: MachineId): Promise<{ readonly path: string; giveBack(): void }> {
    const spares = this.spares.get(machine) as Spares;
    let name = spares.free.shift();
    if (name === undefined) {
      name = `${++spares.count}.jsonl`;
      await this.order(`offer ${machine} ${name} ${spares.uid}`);
    }
    return { path: `${sdkFolderOf(machine)}/${name}`, giveBack: () => void spares.free.push(name) };
  }

  /** Waits for the rest. Call it when the machines have stopped. */
  async finish(): Promise<void> {
    this.isOver = true;
    await this.order('end');
    if (!this.hasFailed) return;
    const paths = await this.execute('find', SDK_FOLDER, '-type', 'f', '-size', '+0');
    for (const machine of this.spares.keys()) {
      if (this.writers.has(machine) || paths.includes(`${sdkFolderOf(machine)}/`)) this.warn(machine, 'unread');
    }
  }

  close(): void {
    this.isOver = true;
    for (const resolve of this.waiting.splice(0)) resolve();
    this.execution?.close();
  }

  private async execute(...command: string[]): Promise<string> {
    return (await this.engine.execute(this.sidecar, '0:0', command)).output;
  }

  private async order(line: string): Promise<void> {
    const done = new Promise<void>((resolve) => void this.waiting.push(resolve));
    this.execution?.write(`${line}\n`);
    await this.engine.ask("pass on the machines' assertions", () => Promise.race([done, this.ended]));
  }

  private read(line: string): void {
    const [kind, machine = '', file = '', hex = ''] = line.split(' ');
    if (kind === 'done') return void this.waiting.shift()?.();
    this.writers.add(machine);
    if (kind === 'found') return void this.sinks.set(file, new SdkSink(tolerantSdkListener(this.listener), machine));
    const timeUs = Math.round(this.clock.nowUs());
    const sink = getOrAdd(this.sinks, file, () => new SdkSink(this.listener, machine));
    if (kind === 'bytes') return void sink.write(Buffer.from(hex, 'hex'), timeUs);
    this.sinks.delete(file);
    if (kind === 'closed') sink.end(timeUs);
    else this.warn(machine, kind as keyof typeof LOSSES);
  }

  private warn(machine: MachineId, loss: keyof typeof LOSSES): void {
    this.listener(Math.round(this.clock.nowUs()), machine, {
      kind: 'unreadable',
      isLast: loss === 'unread',
      ...LOSSES[loss],
    });
  }
}
