import type { Configuration } from '../../../core/history/trace.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { Voters } from '../voters.js';
import type { ClusterFacts } from './cluster.js';
import type { RaftNode } from './node.js';

/**
 * Maximum number of violations that are held back until the first `UseConfiguration` step shows that the nodes record
 * such steps.
 */
const KEPT = 16;

interface Use {
  readonly voters: Voters;
  readonly sinceUs: Micros;
  /** The log's configuration at the last comparison, so that the same one is not compared twice. */
  compared: Voters | undefined;
}

/**
 * Checks ConfigurationInUse: when a node handles a message, it must use the latest configuration in its log or snapshot
 * (thesis §4.1). This works only if the trace has `UseConfiguration` steps, which say what a node uses.
 */
export class ConfigurationUseChecker {
  /** Number of `UseConfiguration` steps. */
  shown = 0;
  private readonly uses: (Use | undefined)[] = [];
  private readonly reports: (() => void)[] = [];

  constructor(private readonly cluster: ClusterFacts) {}

  starts(node: RaftNode, sinceUs: Micros): void {
    this.uses[node.nodeIndex] = { voters: this.cluster.tree.root.voters, sinceUs, compared: undefined };
  }

  adopts(node: RaftNode, configuration: Configuration, sinceUs: Micros): void {
    this.shown++;
    this.uses[node.nodeIndex] = { voters: this.cluster.configurations.of(configuration), sinceUs, compared: undefined };
    for (const report of this.reports.splice(0)) report();
  }

  receives(node: RaftNode, timeUs: Micros): void {
    const use = this.uses[node.nodeIndex];
    const { id, voters, last } = node;
    if (use === undefined || use.compared === voters) return;
    use.compared = voters;
    if (use.voters.equals(voters)) return;
    const title = `${id} used a configuration other than the latest in its log`;
    const report = () =>
      this.cluster.report(
        'ConfigurationInUse',
        title,
        [id],
        [
          `From ${showTime(use.sinceUs)} on, ${id} used the configuration with ${use.voters.describe()}.`,
          `${showTime(timeUs)}: it handled a message. Its log ended at index ${last.index}, and the latest configuration in that log had ${voters.describe()}.`,
          'A node must use its latest configuration immediately, even if that configuration is uncommitted or comes from a snapshot (thesis §4.1).',
        ],
        timeUs,
      );
    if (this.shown > 0) report();
    else if (this.reports.length < KEPT) this.reports.push(report);
  }
}
