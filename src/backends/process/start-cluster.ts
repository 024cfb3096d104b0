import type { LineProtocol } from '../../core/contracts/program.js';
import { count } from '../../core/kernel/count.js';
import type { Cluster, ClusterOptions } from '../cluster.js';
import { LIMITS, type Limits } from '../lines/limits.js';
import { ProcessCluster } from './cluster.js';
import type { ResolvedCommand } from './command.js';
import { clockLibraryFor } from './faults/clock-library.js';
import { ClusterTempFolder } from './workspace.js';

/** Starts a cluster and waits until all its nodes are ready. If that fails, everything that was started is removed. */
export async function startCluster(
  options: ClusterOptions,
  command: ResolvedCommand,
  protocol: LineProtocol,
  limits: Limits = LIMITS,
): Promise<Cluster> {
  const clockLibrary =
    options.kinds?.includes('clock-jump') === false
      ? { reason: 'the run did not ask for clock jumps when its nodes started' }
      : await clockLibraryFor(command);
  options.signal.throwIfAborted();
  options.onProgress(`starting ${count(options.nodes.length, 'process', 'processes')}`);
  const workspace = await ClusterTempFolder.create(options.nodes);
  let cluster: ProcessCluster | undefined;
  try {
    cluster = new ProcessCluster(options, { command, protocol, workspace, clockLibrary, limits });
    await cluster.start();
    return cluster;
  } catch (error) {
    // Ignore cleanup errors, so that the user sees the original error.
    await (cluster?.[Symbol.asyncDispose]() ?? workspace.remove()).catch(() => undefined);
    throw error;
  }
}
