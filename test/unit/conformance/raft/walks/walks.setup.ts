import fc from 'fast-check';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import { sized } from '../../../../support/nightly.js';
import { ALL_ACTIONS, type Move, type Plan, plans, walk } from './walk.js';

const walked = (plan: Plan) => ({ plan, moves: walk(plan) });
export const planOf = (seed: number, over: Partial<Plan> = {}): Plan => ({
  seed,
  length: 400,
  servers: 3,
  preVote: seed % 2 === 0,
  uses: ALL_ACTIONS,
  isRestless: seed % 3 === 0,
  ...over,
});

export type Happens = (move: Move) => boolean;

/** The first walk from this seed on that has each of these moves. */
export function walkWith(
  wanted: readonly (string | Happens)[],
  over: Partial<Plan> = {},
  first = 0,
): ReturnType<typeof walked> {
  for (let seed = first; seed < first + 300; seed++) {
    const found = walked(planOf(seed, over));
    if (wanted.every((each) => found.moves.some(typeof each === 'string' ? ({ rule }) => rule === each : each)))
      return found;
  }
  throw new Error(`no walk has ${wanted.join(', ')}`);
}

export const installs: Happens = ({ rule, before, after }) => rule === 'InstallSnapshot' && before.log !== after.log;

export const WALKS = [
  ...fc.sample(plans, { seed: 1, numRuns: sized(20, 200) }).map(walked),
  walkWith(['PromoteLearner'], { uses: ['membership'], servers: 4, isRestless: false }),
  walkWith(['AddServer', 'LeaveJointConsensus'], { uses: ['membership'], isRestless: false }),
  walkWith(['HandleTimeoutNow', 'LeaseRead', 'RejectSnapshot']),
];

/** The stories of the violations, and failures of the harness. */
export const alarms = (results: readonly CheckResult[]) =>
  results.flatMap(({ anomalies, reason, summary }) =>
    reason === 'harness' ? [summary] : anomalies.map(({ story }) => story.join(' ')),
  );
