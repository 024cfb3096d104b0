import type { CheckResult } from '../../core/contracts/checker.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { GeneratedModel } from './model.js';
import type { CheckedScope } from './requests.js';
import { describeRandomCall } from './telling.js';
import { withUnknownReasons } from './warnings.js';

/**
 * The result of a search in which TLC found no error. TLC says that also if it has looked at nothing, or not at all that
 * the model allows.
 */
export function resultOfSuccess(
  scope: CheckedScope,
  model: GeneratedModel,
  distinct: number,
  result: (verdict: CheckResult['verdict'], summary: string) => CheckResult,
): CheckResult {
  const { checked, sources } = model;
  if (!scope.hasBehaviours && scope.assumptions > 0 && checked.length === 0) {
    return result('valid', 'The assumptions hold. The configuration names no behaviour, so TLC explored no state.');
  }
  const nothing = whyNothingWasJudged(scope, model, distinct);
  if (nothing !== undefined) return { ...result('unknown', nothing), reason: 'thin-evidence' };

  const states = `all ${count(distinct, 'state')}`;
  const held =
    checked.length === 0
      ? `TLC explored ${states}${scope.checksDeadlock ? ', and found no deadlock' : ''}. No invariant was checked: name invariants with --invariant.`
      : `${enumerated(checked)} ${checked.length === 1 ? 'holds' : 'hold'} in ${states}.`;
  const reasons = [
    ...(scope.hasLiveness && scope.cutSteps > 0
      ? [
          `${constraintsOf(model)} cut off ${count(scope.cutSteps, 'step')}. So liveness was checked only for the fair behaviours that stay within the constraints, and possibly no fair behaviour does. Bound the model in its actions, or check only its invariants with --invariant.`,
        ]
      : []),
    ...scope.ofFirstStates.map(
      (name) =>
        `The property ${name} has no temporal operator, so TLC checked it only in the initial states. Make it an INVARIANT.`,
    ),
    ...(scope.random ? [describeRandomCall(scope.random, sources)] : []),
  ];
  if (reasons.length > 0)
    return withUnknownReasons(result('valid', `TLC found no violation in ${count(distinct, 'state')}.`), reasons);
  return result(
    'valid',
    scope.steps === 0 ? `${held} All of these states are initial states: no step is possible.` : held,
  );
}

function whyNothingWasJudged(scope: CheckedScope, model: GeneratedModel, distinct: number): string | undefined {
  const { init = 'Init', step = 'Next', checked, hasPostcondition, sources } = model;
  if (!scope.hasBehaviours) {
    return 'The configuration names no behaviour, so nothing was checked. Add SPECIFICATION, or INIT and NEXT, to the configuration.';
  }
  if (scope.firstStates === 0) return `${init} allows no state, so nothing was checked.`;
  if (distinct === 0) return `${constraintsOf(model)} cut off every initial state, so no step was checked.`;
  if (scope.steps === 0 && scope.cutSteps > 0)
    return `${constraintsOf(model)} cut off every step from the initial states.`;
  if (distinct === 1) return `No step of ${step} leaves the initial state, so only that state was checked.`;
  if (checked.length > 0 || scope.checksDeadlock || hasPostcondition || sources.mentions('Assert')) return undefined;
  return `TLC explored all ${count(distinct, 'state')}, but had nothing to check in them. Name invariants with --invariant.`;
}

function constraintsOf({ constraints }: GeneratedModel): string {
  return `The ${constraints.length === 1 ? 'constraint' : 'constraints'} ${enumerated(constraints)}`;
}
