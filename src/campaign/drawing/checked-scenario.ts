import { type Scenario, USERS_SCENARIOS } from '../../core/contracts/scenario.js';
import type { ScenarioStep, Steps } from '../../core/contracts/scenario-steps.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { Random } from '../../core/kernel/random.js';
import { type Catalogue, findPlugin } from '../../run/catalogue/catalogue.js';
import { requireVariants } from '../../run/catalogue/check-scenario.js';
import { fileOf } from '../../run/catalogue/plugin-files.js';
import { requireStepOptions } from '../../run/plan/plan-nemesis.js';
import { drawNemesis } from './draw-steps.js';

/** The settings that take the place of these options of every nemesis. */
const SETTING_OF_OPTION = { duration: 'lastsMs', interval: 'pausesMs' } as const;

/**
 * A user's scenario whose steps are checked before any is drawn. The drawer would take a wrong step for one that the
 * cluster cannot have, and skip it.
 *
 * @throws AssayError `plugin`, naming the file, for a wrong step. If `variants` is a function, each of its calls does.
 */
export function checkedScenario(scenario: Scenario, { nemeses }: Catalogue): Scenario {
  const owner = fileOf(scenario) ?? `scenario ${scenario.name}`;
  const checked = (variants: unknown) => {
    requireVariants(variants, owner);
    for (const steps of variants)
      for (const [index, step] of steps.entries())
        blaming(`${owner}, step ${index + 1}`, () => requireNemesis(step, nemeses));
    return variants.map(withRoomForVictims);
  };
  const { variants } = scenario;
  return {
    ...scenario,
    source: USERS_SCENARIOS,
    variants:
      typeof variants === 'function'
        ? (context) => checked(blaming(`${owner}, in variants`, () => variants(context)))
        : checked(variants),
  };
}

/** A run of one scenario has three nodes, unless a step asks for more. */
function withRoomForVictims(steps: Steps): Steps {
  const nodes = Math.max(...steps.map(({ options }) => Number(options.victim ?? 0)));
  return nodes > 3 && steps.every((step) => !step.nodes) ? steps.map((step) => ({ ...step, nodes })) : steps;
}

function requireNemesis(step: ScenarioStep, nemeses: Catalogue['nemeses']): void {
  const nemesis = findPlugin('nemesis', step.name, nemeses);
  for (const [option, setting] of Object.entries(SETTING_OF_OPTION)) {
    if (!(option in step.options || setting in step.options)) continue;
    const wayOut = `Write it in the step's settings, after its options: { … }, { ${setting}: [200, 800] }.`;
    throw new AssayError('plugin', `the ${option} of a step is not one of its options`, wayOut);
  }
  // The values between the ends of a range are right if both ends are.
  for (const end of [0, 1] as const) {
    const options = Object.entries(step.options).map(([name, value]) => [
      name,
      typeof value === 'string' ? value : [value[end], value[end]],
    ]);
    const drawn = drawNemesis({ ...step, options: Object.fromEntries(options) }, new Random(0), { tempo: 1 });
    requireStepOptions(nemesis, drawn.options);
  }
}

function blaming<Result>(owner: string, act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    const wayOut = (error instanceof AssayError && error.wayOut) || 'Fix the file, or move it out of this folder.';
    throw new AssayError('plugin', `${owner}: ${messageOf(error)}`, wayOut, { cause: error });
  }
}
