import { type Addressed, nodeName, type Specification } from '../specification.js';
import type { PathStep } from './counterexample.js';

/** A step of a counterexample, formatted for display. */
export interface DescribedStep {
  readonly node: string;
  /** The name of the action or handler: `HandleRequestVoteRequest`. */
  readonly action: string;
  /** The rule's section in the paper: `§5.2, §5.4.1`. */
  readonly section: string;
  /** The choice that the step made, or the message that it handled: `from n1: term 2, last entry 0 of term 0`. */
  readonly about: string | undefined;
  /** The variables that the step changed: `votedFor none → n1`. */
  readonly changes: readonly string[];
  /** The messages that the step sent: `RequestVoteResponse to n1: term 2, granted`. */
  readonly sent: readonly string[];
}

/** Describes the steps of a path that starts with the initial state. */
export function describePath(
  { actions, handlers, words }: Specification<unknown, Addressed, unknown>,
  path: readonly PathStep[],
): DescribedStep[] {
  const rules = new Map([...actions, ...handlers].map((rule) => [rule.name, rule]));
  return path.flatMap((step, index) => {
    const before = path[index - 1];
    const { action, node, choice, message, sent = [], cluster } = step;
    if (before === undefined || action === undefined || node === undefined) return [];
    return {
      node: nodeName(node),
      action,
      section: rules.get(action)?.section ?? '',
      about:
        message === undefined ? choice : received(words.message(message as Addressed), message as Addressed, action),
      changes: [
        ...changes(words.node(before.cluster.nodes[node]), words.node(cluster.nodes[node])),
        ...changes(words.shared(before.cluster.shared), words.shared(cluster.shared)),
      ],
      sent: sent.map((each) => {
        const { kind, content } = words.message(each as Addressed);
        return `${kind} to ${nodeName((each as Addressed).to)}${content && `: ${content}`}`;
      }),
    };
  });
}

/** Describes a handled message. Leaves out its type if the name of the action ends with it. */
function received({ kind, content }: { kind: string; content: string }, { from }: Addressed, action: string): string {
  return `${action.endsWith(kind) ? '' : `on ${kind} `}from ${nodeName(from)}${content && `: ${content}`}`;
}

function changes(before: Readonly<Record<string, string>>, after: Readonly<Record<string, string>>): string[] {
  return Object.entries(after).flatMap(([name, value]) =>
    before[name] === value ? [] : [`${name} ${before[name] ?? 'none'} → ${value}`],
  );
}
