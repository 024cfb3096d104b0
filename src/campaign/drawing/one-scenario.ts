import { CLUSTER_TRAITS, LEFT_OUT_SCENARIO, type Scenario } from '../../core/contracts/scenario.js';
import type { Steps } from '../../core/contracts/scenario-steps.js';
import type { System } from '../../core/contracts/system.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { hash32 } from '../../core/kernel/hash.js';
import { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import { planRun } from '../../run/plan/plan-run.js';
import { ALL_CASES, type ConformanceCase } from '../../scenarios/conformance/index.js';
import { BUILT_IN_SCENARIOS } from '../../scenarios/index.js';
import { checkedScenario } from './checked-scenario.js';
import { chosenEntryFor } from './chosen-nemeses.js';
import { RunDrawer } from './draw-run.js';
import { drawNemesis, requiringScripts } from './draw-steps.js';
import { type ClusterShape, CONFORMANCE, variantsOf } from './scenario-table.js';
import type { GivenOptions } from './target.js';
import { usersScenariosOf } from './users-plugins.js';

/** How often a function of variants is called before a campaign. It may be wrong for only some of its draws. */
const TRIAL_CALLS = 20;

/** How many runs are drawn to find one with all steps. The drawn options of a system may rule out a fault. */
const MAX_DRAWINGS = 10;

/** A scenario's name as one word of a command line: `a-rolling-restart`. */
export function scenarioArgument(name: string): string {
  return name.replaceAll(' ', '-');
}

/** The cases that `assay run --scenario` plays under this name. None if the user has a scenario of that name. */
export function casesNamed(name: string, { scenarios, broken = [] }: Catalogue): readonly ConformanceCase[] {
  const users = [
    ...(scenarios?.keys() ?? []),
    ...broken.flatMap(({ kind, names }) => (kind === 'scenarios' ? names : [])),
  ];
  if (users.some((own) => scenarioArgument(own) === scenarioArgument(name))) return [];
  return ALL_CASES.filter((each) => name === CONFORMANCE || each.name === scenarioArgument(name));
}

/**
 * The run of `assay run --scenario`.
 *
 * @param name of a user's scenario, or else of a built-in one
 * @throws AssayError if there is no such scenario, if it is wrong, or if the cluster cannot have it
 */
export async function drawNamedScenario(
  name: string,
  givenOptions: GivenOptions,
  catalogue: Catalogue,
  seed: number,
): Promise<RunOptions> {
  const scenario = findScenario(name, catalogue);
  const drawer = new RunDrawer(givenOptions, catalogue, [scenario]);
  // A wrong flag is not the scenario's fault.
  await planRun(drawer.target.plain(seed), catalogue);
  const run = await drawWhole(scenario, drawer, seed);
  if (run) return requiringScripts(withinDefaults(run, drawer.target.system));
  const other = await otherBackendFor(scenario, drawer, seed);
  throw new AssayError(
    'unsupported',
    `${givenOptions.system} in ${drawer.target.backend} cannot play the scenario "${scenario.name}": ${await obstacleTo(scenario, drawer)}`,
    other === undefined
      ? 'Choose another scenario or number of nodes. `assay list nemeses` shows what each backend supports.'
      : `Pass --backend ${other}, which can do this with ${givenOptions.system}.`,
  );
}

async function otherBackendFor(scenario: Scenario, { target }: RunDrawer, seed: number): Promise<string | undefined> {
  const { givenOptions, catalogue } = target;
  const plays = async (backend: string): Promise<boolean> =>
    (await drawWhole(scenario, new RunDrawer({ ...givenOptions, backend }, catalogue, [scenario]), seed)) !== undefined;
  for (const backend of catalogue.backends.keys())
    if (backend !== target.backend && (await plays(backend).catch(() => false))) return backend;
  return undefined;
}

/** Nothing has measured the cluster, so only its adapter can say that it needs less load or more patience. */
function withinDefaults(run: RunOptions, { runDefaults: own = {} }: System): RunOptions {
  return {
    ...run,
    rate: Math.min(run.rate, own.rate ?? Infinity),
    concurrency: Math.min(run.concurrency, own.concurrency ?? Infinity),
    operationTimeoutMs: Math.max(run.operationTimeoutMs, own.operationTimeoutMs ?? 0),
    recoveryMs: Math.max(run.recoveryMs, own.recoveryMs ?? 0),
  };
}

function findScenario(name: string, catalogue: Catalogue): Scenario {
  const isMeant = (other: string) => scenarioArgument(other) === scenarioArgument(name);
  const users = [...(catalogue.scenarios?.values() ?? [])];
  const own = users.find((each) => isMeant(each.name));
  if (own) return checkedScenario(own, catalogue);
  const broken = catalogue.broken?.find(({ kind, names }) => kind === 'scenarios' && names.some(isMeant));
  if (broken) throw broken.error;
  const builtIn = BUILT_IN_SCENARIOS.find((each) => isMeant(each.name));
  if (builtIn) return builtIn;
  const names = [...users, ...BUILT_IN_SCENARIOS, { name: CONFORMANCE }, ...ALL_CASES].map((each) =>
    scenarioArgument(each.name),
  );
  throw new AssayError('unknown-name', `there is no scenario "${name}"`, didYouMean(scenarioArgument(name), names));
}

/** A run with every step of one variant. Undefined if the cluster can have none. */
export async function drawWhole(scenario: Scenario, drawer: RunDrawer, seed: number): Promise<RunOptions | undefined> {
  if (!(await drawer.canPlay(scenario))) return undefined;
  for (let attempt = 0; attempt < MAX_DRAWINGS; attempt++) {
    const ownSeed = attempt === 0 ? seed : hash32(`scenario ${attempt}`, seed % 0x1_0000_0000);
    const { run, scenarios = [], steps = [] } = await drawer.drawScenario(scenario, ownSeed);
    if (scenarios.includes(scenario.name) && hasAll(run, steps)) return { ...run, seed };
  }
  return undefined;
}

function hasAll({ nemeses }: RunOptions, steps: Steps): boolean {
  const countIn = (all: readonly { name: string }[], name: string) => all.filter((each) => each.name === name).length;
  return steps.every(({ name }) => countIn(nemeses, name) >= countIn(steps, name));
}

/**
 * The entries of `leftOut` for the user's scenarios that this cluster cannot have.
 *
 * @throws AssayError `plugin` if one of them is wrong
 */
export async function unplayableScenarios(drawer: RunDrawer): Promise<string[]> {
  const leftOut: string[] = [];
  for (const scenario of usersScenariosOf(drawer)) {
    const cluster = await drawer.clusterOf(drawer.target.plain(0));
    for (let seed = 0; seed < TRIAL_CALLS; seed++) variantsOf(scenario, cluster, new Random(seed));
    if (!(await drawer.canPlay(scenario))) leftOut.push(leftOutScenario(scenario, await obstacleTo(scenario, drawer)));
  }
  return leftOut;
}

export function leftOutScenario({ name }: Scenario, reason: string): string {
  return `${LEFT_OUT_SCENARIO}${name} (${reason})`;
}

/** Why the cluster cannot have the scenario, going by its first variant. */
export async function obstacleTo(scenario: Scenario, drawer: RunDrawer): Promise<string> {
  const { target } = drawer;
  const plain = target.plain(0);
  const cluster = await drawer.clusterOf(plain);
  const lacking = scenario.needs.find((trait) => !cluster.has(trait));
  if (lacking) return `it needs the trait "${lacking}": ${CLUSTER_TRAITS[lacking].replace(/\.$/, '')}`;
  const [steps] = variantsOf(scenario, cluster, new Random(0));
  if (!steps) {
    const has: ClusterShape['has'] = (trait) => trait === 'episodes' || cluster.has(trait);
    const ofEpisodes = variantsOf(scenario, { ...cluster, has }, new Random(0));
    return ofEpisodes.length > 0
      ? "only the episodes of a server's hunt can have its steps"
      : 'it has no variant for this cluster';
  }
  const { nemeses: chosen, without = [] } = target.givenOptions;
  const unwanted = steps.find((step) => without.includes(step.name) || (chosen && !chosenEntryFor(step, chosen)));
  if (unwanted) return `your choice of faults rules out its step ${unwanted.name}`;
  try {
    const nemeses = steps.map((step) => {
      const { load: _, ...options } = drawNemesis(step, new Random(0), { tempo: 1 }).options;
      return { name: step.name, options };
    });
    const plan = await planRun({ ...plain, nemeses }, target.catalogue);
    const excluded = plan.nemeses.flatMap(({ kinds }) => kinds).find((kind) => without.includes(kind));
    return excluded
      ? `your choice of faults rules out ${excluded}`
      : `${target.system.name} is not expected to tolerate its faults`;
  } catch (error) {
    if (!(error instanceof AssayError)) throw error;
    return error.message;
  }
}
