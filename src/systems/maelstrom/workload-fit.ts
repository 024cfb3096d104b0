import { AssayError, enumerated, type Micros, type Wires } from 'assay/plugin';
import type { Answered } from './dialect.js';

const NOT_SUPPORTED = 10;

/** Longer than most elections, in case a node without a leader gives that error. */
const PATIENCE_US = 8_000_000;

/** Notices a program that was written for another workload. */
export class WorkloadFit {
  /** Types of requests that a node has called not supported, and those that one has answered otherwise. */
  private readonly refused = new Set<string>();
  private readonly understood = new Set<string>();
  private firstUs: Micros | undefined;

  constructor(private readonly wires: Pick<Wires, 'clock' | 'workload' | 'stop'>) {}

  /** A request of the workload has ended. Ends the run if the nodes go on refusing all its updates. */
  learn(type: string, answer: Answered<unknown>): void {
    const nowUs = this.wires.clock.nowUs();
    this.firstUs ??= nowUs;
    if (answer.type !== 'ok' && answer.code === NOT_SUPPORTED) this.refused.add(type);
    else if (answer.type === 'ok' || answer.code !== undefined) this.understood.add(type);
    // Most workloads have a `read`.
    if (nowUs - this.firstUs < PATIENCE_US || this.understood.size > Number(this.understood.has('read'))) return;
    const refusal = this.refusal();
    if (refusal) this.wires.stop?.(new AssayError('bad-option', `the nodes ${refusal}`, this.wayOut()));
  }

  /** The sentences that say so, if the program may be for another workload. */
  doubt(): string | undefined {
    const isUnanswered = this.firstUs !== undefined && this.understood.size === 0;
    const what = this.refusal() ?? (isUnanswered ? 'answered no request as the workload expects' : undefined);
    return what && `The nodes ${what}. ${this.wayOut()}`;
  }

  private refusal(): string | undefined {
    const types = [...this.refused].filter((type) => !this.understood.has(type)).sort();
    return types.length > 0 ? `do not support ${enumerated(types.map((type) => `\`${type}\``))}` : undefined;
  }

  private wayOut(): string {
    return `If the program is not written for ${this.wires.workload}, name its workload with --workload.`;
  }
}
