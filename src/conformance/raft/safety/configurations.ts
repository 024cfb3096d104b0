import type { Configuration } from '../../../core/history/trace.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { Voters } from '../voters.js';
import type { ClusterFacts } from './cluster.js';
import type { LinkedEntry } from './log-tree.js';

/**
 * Returns the cell of the last entry of a snapshot that `node` recovered or installed, and checks the snapshot's
 * configuration.
 */
export function snapshotEnd(
  cluster: ClusterFacts,
  node: NodeId,
  snapshot: { readonly index: number; readonly term: number; readonly configuration?: Configuration | undefined },
): LinkedEntry {
  const { tree, configurations } = cluster;
  const { index, term, configuration } = snapshot;
  const voters = configurations.of(configuration);
  if (index === 0 && configuration !== undefined) tree.beginWith(voters);
  const cell = tree.snapshotEnd(index, term, node, cluster.nowUs, voters);
  if (index > 0) checkSnapshotConfiguration(cluster, { node, voters, timeUs: cluster.nowUs }, cell);
  return cell;
}

interface Configured {
  readonly node: NodeId;
  readonly voters: Voters;
  readonly timeUs: Micros;
}

/**
 * Checks SnapshotConfiguration. The entries that a snapshot covers may include configuration changes, so the snapshot
 * must carry the latest of those configurations (thesis §5.1).
 *
 * @param snapshot the configuration that a node's snapshot has
 * @param end the last entry that the snapshot covers, in another node's log
 */
export function checkSnapshotConfiguration(cluster: ClusterFacts, snapshot: Configured, end: LinkedEntry): void {
  if (snapshot.voters.equals(end.voters)) return;
  const { node, voters, timeUs } = snapshot;
  cluster.report(
    'SnapshotConfiguration',
    `${node} has a snapshot up to index ${end.index} with a different configuration than the log had at that index`,
    [node, end.node],
    [
      `${showTime(end.timeUs)}: ${end.node} had index ${end.index} of term ${end.term}. The latest configuration up to that index had ${end.voters.describe()}.`,
      `${showTime(timeUs)}: ${node} had a snapshot up to the same entry. Its configuration had ${voters.describe()}.`,
      'A snapshot replaces the entries that changed the configuration, so the snapshot must contain the latest configuration (thesis §5.1). Otherwise the node counts the wrong votes.',
    ],
    timeUs,
  );
}
