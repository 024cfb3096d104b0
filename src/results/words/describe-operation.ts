export interface OperationTextParts {
  readonly f: string;
  readonly key: string;
  readonly argument: string;
  readonly result: string;
  readonly outcome: OutcomeName;
}

/**
 * An operation in one line: "read k2 → 41", "write k2 42", "cas k2 [41,42] failed: expected 41", "write k2 43 unknown:
 * timed out".
 */
export function operationText({ f, key, argument, result, outcome }: OperationTextParts): string {
  const asked = [f, key, argument].filter((part) => part !== '').join(' ');
  switch (outcome) {
    case 'ok':
      return result === '' || result === argument ? asked : `${asked} → ${result}`;
    case 'fail':
      return `${asked} failed: ${result}`;
    case 'info':
      return `${asked} unknown: ${result}`;
    case 'pending':
      return `${asked} never completed`;
  }
}

/** What each outcome means, for legends and tooltips. */
export const OUTCOME_MEANINGS: Readonly<Record<OutcomeName, string>> = {
  ok: 'acknowledged',
  fail: 'did not happen',
  info: 'may or may not have happened',
  pending: 'no answer before the run ended',
};

/** The outcome of an operation. `pending`: the run ended before the operation did. */
export type OutcomeName = (typeof OUTCOMES)[number];

export const OUTCOMES = ['ok', 'fail', 'info', 'pending'] as const;
