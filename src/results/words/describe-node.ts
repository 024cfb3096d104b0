import type { NodeWords } from '../../core/contracts/node-words.js';

/** Labels for a node's state on the timeline, longest first. The timeline draws the first that fits. */
export function stateLabels(words: NodeWords, state: NodeState, term: number | undefined): string[] {
  if (state === 'down') return ['no answer'];
  const name = state === 'unknown' ? '' : words[state];
  if (term === undefined) return state === 'leader' || state === 'candidate' ? [name] : [];
  const number = `${words.term} ${term}`;
  return state === 'leader' || state === 'candidate' ? [`${name}, ${number}`, String(term)] : [number, String(term)];
}

/** A node's state in full: "primary, view 3", "no answer". */
export function stateText(words: NodeWords, state: NodeState, term?: number): string {
  if (state === 'down') return 'no answer';
  return `${state === 'unknown' ? state : words[state]}${term === undefined ? '' : `, ${words.term} ${term}`}`;
}

export type NodeState = 'leader' | 'candidate' | 'follower' | 'down' | 'unknown';
