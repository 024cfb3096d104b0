import type { Micros, NodeId, Wires } from 'assay/plugin';
import { type PartialStep, type PartialTraceEvent, TRACE_FORMAT, type TraceHeader } from 'assay/plugin';

/** The maximum size of a file, in characters. */
const MAX_SIZE = 32 * 2 ** 20;

/** A trace file in the run's folder, which `assay spec trace` can read. It assigns each step its line number. */
export class TraceFile {
  readonly header: TraceHeader;
  /** The last line that was saved, once the file is full. */
  endsAt: number | undefined;
  private lines = 0;
  private size = 0;

  constructor(
    readonly name: string,
    header: Pick<TraceHeader, 'nodes' | 'network'>,
    private readonly save: Wires['save'] | undefined,
  ) {
    this.header = { kind: 'header', format: TRACE_FORMAT, protocol: 'raft', ...header };
  }

  /** The name, and where the file ends if it is full. */
  get described(): string {
    return this.endsAt === undefined ? this.name : `${this.name}, up to line ${this.endsAt}`;
  }

  add(timeUs: Micros, node: NodeId, step: PartialStep): PartialTraceEvent {
    if (this.lines === 0) this.write(this.header);
    const event = Object.assign({ kind: 'trace', timeUs, node }, step);
    this.write(event);
    return Object.assign(event, { file: this.name, line: this.lines });
  }

  private write(value: object): void {
    this.lines++;
    if (this.endsAt !== undefined || this.save === undefined) return;
    const line = JSON.stringify(value);
    this.size += line.length + 1;
    if (this.size <= MAX_SIZE) this.save(this.name, line);
    else this.endsAt = this.lines - 1;
  }
}
