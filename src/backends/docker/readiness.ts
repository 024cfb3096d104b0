import { isAnsweredByProgram } from '../../core/contracts/adapter/program-answers.js';
import { namesNoLeader, type System } from '../../core/contracts/system.js';
import type { NodeStatus } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';

/**
 * The leader that a cluster agrees on. Either all nodes name it, or it alone claims to be leader and no node names
 * another. The second case is for systems whose followers do not know their leader.
 */
export function agreedLeader(statuses: ReadonlyMap<NodeId, NodeStatus>): NodeId | undefined {
  const answers = [...statuses.values()];
  if (!answers.every(({ up }) => up)) return undefined;
  const named = new Set(answers.map(({ leader }) => leader));
  const [first] = named;
  if (named.size === 1 && first !== undefined) return first;
  const [leader, ...others] = [...statuses].filter(([, { role }]) => role === 'leader').map(([node]) => node);
  if (leader === undefined || others.length > 0) return undefined;
  return [...named].every((name) => name === undefined || name === leader) ? leader : undefined;
}

/** What each node answered: "n1: leader, term 2; n2: follower of n3". */
export function describeAnswers(statuses: ReadonlyMap<NodeId, NodeStatus>): string {
  return [...statuses].map(([node, status]) => `${node}: ${describeAnswer(status)}`).join('; ');
}

function describeAnswer({ up, role, leader, term }: NodeStatus): string {
  if (!up) return 'no answer';
  const facts = [
    role ?? 'no role',
    ...(role === 'leader' && !leader ? [] : [leader ? `names ${leader}` : 'names no leader']),
    ...(term === undefined ? [] : [`term ${term}`]),
  ];
  return facts.join(', ');
}

/** Whether the start of a cluster includes its first election. A client program can tell of that only after the start. */
export function startsWithLeader(system: System): boolean {
  return !namesNoLeader(system) && !isAnsweredByProgram(system, 'status');
}
