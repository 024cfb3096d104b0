import type { NodeStatus } from '../../../core/history/events.js';
import { reportsLeading } from '../../../core/history/leaders.js';
import type { NodeId } from '../../../core/kernel/ids.js';

/** What to change if the nodes of a new cluster still give these answers when the time for the start is over. */
export function startAdvice(statuses: ReadonlyMap<NodeId, NodeStatus>): string {
  const answers = [...statuses].map(([node, status]) => ({ node, ...status }));
  if (!answers.every(({ up }) => up)) return 'Check `status`. If the server needs more time, raise --start-timeout.';
  const unknown = answers.find(({ leader }) => leader && !statuses.has(leader))?.leader;
  if (unknown !== undefined)
    return `Let \`status\` return a node's id as \`leader\`, such as 'n1', instead of ${JSON.stringify(unknown)}.`;
  if (!answers.some((answer) => reportsLeading(answer.node, answer)))
    return "Let `status` return `role: 'leader'`, or a node's id as `leader`. If no node leads, add `leaderless: true`.";
  return 'A node leads, but not all nodes follow it. Their logs show whether they have joined its cluster. If a node can join only after the first election, send that request from `setUp`: see `assay docs setUp`.';
}
