import type { WeakerModelResult } from '../../../linearizability-checker/weaker-models/result.js';

/** Which weaker consistency models a history satisfies although it is not linearizable. */
export function describeWeakerModels(results: readonly WeakerModelResult[]): string[] {
  const withVerdict = (verdict: WeakerModelResult['verdict']) => results.filter((result) => result.verdict === verdict);
  const holding = withVerdict('holds').map(nameOf);
  return [
    holding.length > 0
      ? `The history still satisfies: ${holding.join(', ')}.`
      : 'The history is not known to satisfy any weaker consistency model.',
    ...[...byReason(withVerdict('violated'))].map(
      ([reason, names]) => `The history also violates ${names.join(', ')}. Counterexample: ${reason}.`,
    ),
    ...[...byReason(withVerdict('unknown'))].map(([reason, names]) => `Undecided: ${names.join(', ')}: ${reason}.`),
  ];
}

function byReason(results: readonly WeakerModelResult[]): Map<string, string[]> {
  const names = new Map<string, string[]>();
  for (const result of results) names.set(result.reason, [...(names.get(result.reason) ?? []), nameOf(result)]);
  return names;
}

function nameOf({ model, scope }: WeakerModelResult): string {
  return model === 'sequential consistency' ? `${model} of ${scope}` : model;
}
