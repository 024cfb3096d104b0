import { LEGAL, PLANTED } from './planted-traces.js';

export const CASES = Object.entries(PLANTED).flatMap(([rule, planted]) =>
  Object.entries(planted).map(([what, steps]) => [rule, what, [...LEGAL, ...steps]] as const),
);
