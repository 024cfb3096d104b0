import type { Addressed, Rule, Specification } from '../../spec/specification.js';
import type { Checker, CheckResult } from '../../src/core/contracts/checker.js';
import type { RunEvent } from '../../src/core/history/events.js';

/**
 * One way to break one rule of a specification. A check that really executes the specification then rejects a correct
 * run that uses the rule.
 */
export interface Breakage {
  /** For example, "Timeout is never enabled". */
  readonly title: string;
  /** A copy of the specification with the broken rule. */
  applyTo<Node, Message extends Addressed, Shared>(
    specification: Specification<Node, Message, Shared>,
  ): Specification<Node, Message, Shared>;
}

const OF_STEPS: Readonly<Record<string, object>> = {
  'is never enabled': { guards: [{ name: 'Never', statement: 'This guard never holds.', holds: () => false }] },
  'does nothing': { effect() {} },
  throws: {
    effect() {
      throw new Error('this effect is broken');
    },
  },
};

const OF_INVARIANTS: Readonly<Record<string, object>> = {
  'reports a violation': { violation: () => 'this invariant is broken' },
};

/** All ways to break each action, handler and invariant of the specification. */
export function breakagesOf<Node, Message extends Addressed, Shared>(
  specification: Specification<Node, Message, Shared>,
): Breakage[] {
  const { actions, handlers, invariants, stepInvariants } = specification;
  return [
    ...breakages([...actions, ...handlers], OF_STEPS),
    ...breakages([...invariants, ...stepInvariants], OF_INVARIANTS),
  ];
}

function breakages(rules: readonly Rule[], ways: Readonly<Record<string, object>>): Breakage[] {
  return rules.flatMap(({ name }) =>
    Object.entries(ways).map(([way, change]): Breakage => {
      const broken = <R extends Rule>(all: readonly R[]): R[] =>
        all.map((rule) => (rule.name === name ? { ...rule, ...change } : rule));
      return {
        title: `${name} ${way}`,
        applyTo: (specification) => ({
          ...specification,
          actions: broken(specification.actions),
          handlers: broken(specification.handlers),
          invariants: broken(specification.invariants),
          stepInvariants: broken(specification.stepInvariants),
        }),
      };
    }),
  );
}

/** Feeds a recorded run to a fresh checker, and returns its result. */
export async function judged(checker: Checker, events: readonly RunEvent[]): Promise<CheckResult> {
  for (const event of events) checker.observe(event);
  return checker.conclude(10_000);
}

/**
 * Whether the broken specification rejects one of these correct runs. Stops at the first, so list short runs first.
 *
 * @param checkerFor makes the check of a run with the broken specification
 */
export async function isNoticed<Run extends { readonly events: readonly RunEvent[] }>(
  runs: readonly Run[],
  checkerFor: (run: Run) => Checker,
): Promise<boolean> {
  for (const run of runs) if ((await judged(checkerFor(run), run.events)).verdict !== 'valid') return true;
  return false;
}
