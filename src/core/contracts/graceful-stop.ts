import type { NodeId } from '../kernel/ids.js';
import type { System } from './system.js';

/** How a graceful stop asks a node to shut down. */
export interface GracefulStop {
  /** A signal such as `'SIGINT'`, or its number on Linux. Default: the image's `STOPSIGNAL`, or else `'SIGTERM'`. */
  readonly signal?: string | number;
  /** How long the process may take to exit before it gets SIGKILL. Default: 10 s. */
  readonly graceMs?: number;
}

/** What the adapter says for one node. Each setting in `perNode` overrides that of all nodes. */
export function gracefulStopOf({ node }: Pick<System, 'node'>, id: NodeId): GracefulStop {
  if (node.kind === 'hosted') return {};
  const own = 'perNode' in node ? node.perNode?.[id]?.gracefulStop : undefined;
  const [signal, graceMs] = [own?.signal ?? node.gracefulStop?.signal, own?.graceMs ?? node.gracefulStop?.graceMs];
  return { ...(signal !== undefined && { signal }), ...(graceMs !== undefined && { graceMs }) };
}
