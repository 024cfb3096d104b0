import { AssayError, enumerated, type Micros, type Wires } from 'assay/plugin';
import type { RequestResult } from './dialect.js';

const NOT_SUPPORTED = 10;

/**
 * How long the nodes may refuse requests before the run is ended. It is longer than most elections, in case a node
 * answers "not supported" while it has no leader.
 */
const PATIENCE_US = 8_000_000;

/** Notices a program that was written for another workload. */
export class WrongWorkloadDetector {
  /**
   * The request types that some node rejected as not supported, and the types that some node answered in any other way.
   */
  private readonly refused = new Set<string>();
  private readonly understood = new Set<string>();
  private firstUs: Micros | undefined;

  constructor(private readonly wires: Pick<Wires, 'clock' | 'workload' | 'stop'>) {}

  /** Records the result of a request. Ends the run if the nodes keep refusing all of the workload's updates. */
  learn(type: string, answer: RequestResult<unknown>): void {
    const nowUs = this.wires.clock.nowUs();
    this.firstUs ??= nowUs;
    if (answer.type !== 'ok' && answer.code === NOT_SUPPORTED) this.refused.add(type);
    else if (answer.type === 'ok' || answer.code !== undefined) this.understood.add(type);
    // Keep going if the nodes have understood any request other than `read`. That one proves nothing, because most
    // workloads have it.
    if (nowUs - this.firstUs < PATIENCE_US || this.understood.size > Number(this.understood.has('read'))) return;
    const refusal = this.refusal();
    if (refusal) this.wires.stop?.(new AssayError('bad-option', `the nodes ${refusal}`, this.wayOut()));
  }

  /** A warning text if the program may have been written for another workload. */
  mismatch(): string | undefined {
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
