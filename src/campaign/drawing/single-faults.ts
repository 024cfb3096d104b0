import type { ScenarioStep } from '../../core/contracts/scenario-steps.js';
import { isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import { kindChoices } from '../../run/plan/unsupported-faults.js';
import { onlyKnownOptions } from './option-space.js';
import type { RunFeasibility } from './possible-runs.js';

const PACE = { lastsMs: [150, 1500], pausesMs: [3, 300] } as const;
const ONE_NODE = { target: 'one', shape: 'isolate-one' } as const;

/** Each kind of fault that the built-in nemeses have for this cluster, aimed at one node. */
export async function singleFaults(possible: RunFeasibility): Promise<ScenarioStep[]> {
  const { catalogue } = possible.target;
  const faults: ScenarioStep[] = [];
  for (const [name, nemesis] of catalogue.nemeses) {
    if (name === 'byzantine' || nemesis.raftScript || !isBuiltInNemesis(name, catalogue)) continue;
    const kinds = kindChoices(nemesis).flatMap((kind) => (kind === 'any' ? [] : { kind }));
    const signals = name === 'kill' ? [{}, { signal: 'term' }] : [{}];
    for (const kind of kinds.length > 0 ? kinds : signals) {
      const options = { ...onlyKnownOptions(nemesis.options, ONE_NODE), ...kind };
      if (await possible.allows(name, options)) faults.push({ name, options, ...PACE });
    }
  }
  return faults;
}

/** As users type it: `disk:kind=full`. */
export function nameOfFault({ name, options: { kind, signal } }: ScenarioStep): string {
  if (signal) return `${name}:signal=${signal}`;
  return kind ? `${name}:kind=${kind}` : name;
}
