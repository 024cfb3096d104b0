/** The limit of time or memory was reached, so the verdict is unknown. */
export class OutOfBudget extends Error {
  constructor(readonly what: 'time' | 'memory') {
    super(`out of ${what}`);
  }
}

/** Returns `undefined` if a limit was reached. */
export function unlessOutOfBudget<Result>(attempt: () => Result): Result | undefined {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
}
