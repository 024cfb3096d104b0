export type Edit = readonly [file: string, from: string, to: string];

/** A mistake between threads or tasks, planted in the store of a built-in system. */
export interface Race {
  readonly name: string;
  readonly system: 'ratis' | 'openraft';
  /** Changes of the store's sources. The comment `// window` marks where another thread must come in between. */
  readonly edits: readonly Edit[];
  /** What clients get. */
  readonly harm: 'wrong answers' | 'no answers';
  /** The flags of an `assay run` that shows the harm, once a sleep has widened the window. */
  readonly trial: string;
}

const RULES: Readonly<Record<Race['harm'], RegExp>> = {
  'wrong answers': /-read$|^lost|-cas|-append|-order$|not-linearizable|differ/,
  'no answers': /^(outage|stuck.*|left-behind|not-following|not-recovered|no-leader|unanswered-request)$/,
};

/** Whether the race can break this rule. None crashes a node, which the libraries' own bugs do. */
export function canBreak({ harm }: Race, rule: string): boolean {
  return RULES[harm].test(rule);
}
