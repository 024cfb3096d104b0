/** The fact of a check whose violation a second execution of one update explains. Its value is that update. */
export const EXECUTED_TWICE_FACT = 'explained by a second execution of';

/** Follows a sentence that says which update may have been executed twice. */
export const SECOND_EXECUTION_ADVICE =
  'Look for a retry that is not deduplicated, and see `assay docs at-least-once-execution`.';
