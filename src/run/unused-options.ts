import type { Ignores } from '../contracts/options.js';
import type { RunPlan } from './plan-run.js';

/** The options that were given but have no effect in this run, each with the reason. */
export function unusedOptions(plan: RunPlan): string[] {
  const { options, system, workload, nemeses } = plan;
  const run = { backend: plan.backend.name, traits: plan.traits, offers: system.offers };
  const unused = (owner: string, plugin: Ignores<object>, parsed: object, given: object): string[] =>
    Object.entries(plugin.ignores?.(parsed, run) ?? {}).flatMap(([name, reason]) =>
      reason && name in given ? [`option "${name}" of ${owner} (${reason})`] : [],
    );
  return [
    ...unused(`system ${system.name}`, system, plan.systemOptions, options.systemOptions),
    ...unused(`workload ${workload.name}`, workload, plan.workloadOptions, options.workloadOptions),
    ...nemeses.flatMap(({ nemesis, options: parsed, spec }) =>
      unused(`nemesis ${nemesis.name}`, nemesis, parsed, spec.options),
    ),
  ];
}
