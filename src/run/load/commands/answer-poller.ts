import type { Cluster } from '../../../backends/cluster.js';

/** Asks a real cluster whether its nodes have answered a companion. */
export class AnswerPoller {
  private counted = 0;
  private beforeFaults: Promise<unknown> | undefined;

  private constructor(private readonly cluster: Cluster) {}

  /** Undefined if the cluster cannot count answers. */
  static async start(cluster: Cluster): Promise<AnswerPoller | undefined> {
    return (await cluster.countAnswers?.()) === undefined ? undefined : new AnswerPoller(cluster);
  }

  /** Answers before the first fault do not show that the workload met one. */
  faultBegun(): void {
    // A lost engine ends the run by itself.
    this.beforeFaults ??= this.poll().catch(() => undefined);
  }

  /** Whether there were answers since the last call, and since the first fault. */
  async hasNew(): Promise<boolean> {
    await this.beforeFaults;
    return await this.poll();
  }

  private async poll(): Promise<boolean> {
    const before = this.counted;
    this.counted = (await this.cluster.countAnswers?.()) ?? before;
    return this.counted > before;
  }
}
