/** How a client says the right thing. The words differ between a function in the adapter and a program. */
export type ClientFixHints = Readonly<Record<keyof typeof CLIENT_FUNCTION_ADVICE, string>>;

export const CLIENT_FUNCTION_ADVICE = {
  write: 'Return `outcomes.ok()` for a write',
  missingKey: 'Return `outcomes.ok(null)` for a missing key.',
  mismatch: 'Return `outcomes.casMismatch()`',
  unknown: 'Return `outcomes.unknown(…)` for this error.',
  refusal: "return 'elsewhere', or with `connectedClient`, list it in `surelyNot`. Clients then try the next node.",
  home: '`context.home`',
} as const;

export const CLIENT_PROGRAM_ADVICE: ClientFixHints = {
  write: 'Answer a write without `value`',
  missingKey: 'Answer with "type":"ok" and "value":null for a missing key.',
  mismatch: 'Answer with "type":"fail" and "error":"cas-mismatch"',
  unknown: 'Answer with "type":"unknown" after this error.',
  refusal: 'try the next node in `nodes`. If every node refuses, answer with "type":"fail".',
  home: "the request's `node`",
};
