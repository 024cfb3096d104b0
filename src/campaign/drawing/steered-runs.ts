// The runs whose episodes are steps in Raft's words: cases of the conformance suite, or steps by lot.

import { type Steps, withNemesisOptions } from '../../core/contracts/scenario-steps.js';
import { variedAmong } from '../../core/contracts/system-groups.js';
import type { Workload } from '../../core/contracts/workload.js';
import { clamp } from '../../core/kernel/bounds.js';
import { count } from '../../core/kernel/count.js';
import { Random } from '../../core/kernel/random.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../core/ports/faults.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { findPlugin } from '../../run/catalogue/catalogue.js';
import { parseOptions } from '../../run/catalogue/parse-options.js';
import { defaultAbilities } from '../../run/plan/unsupported-faults.js';
import { withEpisodes } from './draw-episodes.js';
import { electionMsOf } from './draw-ranges.js';
import type { RunDrawer } from './draw-run.js';
import { drawNemesis } from './draw-steps.js';
import { runPreferencesOf } from './fresh-run.js';
import { drawOptions, onlyDrawableOptions } from './option-space.js';
import { sparseRun } from './sparse-run.js';
import type { TargetSystem } from './target.js';

/**
 * The steps make their own operations, and need free clients while earlier ones wait at a deposed leader. Those may have to
 * outnumber the entries of a snapshot.
 */
const LOAD = { timeLimitMs: 1000, concurrency: 18, outrunningLog: 54, rates: { from: 0.5, to: 5 } } as const;

/** A client waits for so many `elections`, because a deposed leader may give its wrong answer only then. */
const PATIENCE = { elections: 3, leastMs: 2000 } as const;

/** In these workloads, an update that takes effect twice shows at once. */
const CUMULATIVE = ['append', 'counter'];

const NO_SPREAD = { shorter: 0, longer: 0 } as const;
const ONLY_TINY = { share: 0, isTiny: true, durations: NO_SPREAD, numbers: NO_SPREAD } as const;

/** What a script needs of its run, as far as Assay may choose. Scripts can share a run if theirs are equal. */
interface Setup {
  /** Whether the limits are so small that a node soon needs a snapshot. */
  readonly isTiny: boolean;
  readonly options: Readonly<Record<string, string>>;
  /** Whether a client must outlast an election, and an update must show if it takes effect twice. */
  readonly hasRetries: boolean;
}

export function setupOf(steps: Steps, { isVariable, givenOptions, system, chosenOptions }: TargetSystem): Setup {
  const { outrunsLog = false, favours = {} } = runPreferencesOf(steps);
  const mayChoose = isVariable && !givenOptions.fixed?.systemOptions;
  // Of the values in "lease|read-index", the first that the system has counts.
  const wanted = Object.entries(mayChoose ? favours : {}).flatMap(([name, values]) => {
    const value = values.split('|').find((each) => name in onlyDrawableOptions(system.options, { [name]: each }));
    return value === undefined || value === String(chosenOptions[name]) ? [] : [[name, value] as const];
  });
  const hasRetries = steps.some(({ options }) => String(options.script).includes(' is retried '));
  return { isTiny: mayChoose && outrunsLog, options: Object.fromEntries(wanted), hasRetries };
}

/** A run with one episode for each script, and no other fault. */
export async function steeredRun(
  drawer: RunDrawer,
  scripts: readonly Steps[],
  { nodes, seed }: Pick<RunOptions, 'nodes' | 'seed'>,
): Promise<RunOptions> {
  const { target } = drawer;
  const { system, givenOptions, scale } = target;
  const possible = await drawer.possible();
  const random = new Random(seed).fork('steered');
  const setup = setupOf(scripts.flat(), target);
  const calm = calmRun(target, nodes, seed, setup);
  const tiny = setup.isTiny ? drawOptions(system.options, random.fork('limits'), ONLY_TINY) : {};
  const systemOptions = { ...variedAmong(system, { ...tiny, ...setup.options }), ...givenOptions.systemOptions };
  const isChanged = setup.isTiny || Object.keys(setup.options).length > 0;
  const changed = isChanged && (await possible.tolerable({ ...calm, systemOptions }));
  const without = givenOptions.without?.includes('recent-names') ? { without: 'recent-names' } : {};
  const episodes = scripts.map((steps) => ({
    nemeses: nemesesOf(
      steps.map((step) => withNemesisOptions(step, without)),
      random,
      scale.measuredTempo,
    ),
  }));
  const wanted = await withEpisodes(changed || calm, episodes, possible);
  // With other options, the system may no longer tolerate the faults of a script.
  const { run } =
    changed && wanted.episodes.length < episodes.length ? await withEpisodes(calm, episodes, possible) : wanted;
  // The results of the scripts are their evidence.
  return { ...run, nemeses: run.nemeses.filter(({ options }) => options.until !== 'evidence') };
}

/** The kinds of fault that steps may use. */
export async function faultsForSteps(drawer: RunDrawer): Promise<FaultKind[]> {
  const possible = await drawer.possible();
  return (await allowedFaults(drawer)).filter((kind) => possible.tolerates(kind));
}

/** Those that the user's flags allow. The nemesis `disk` slows a state machine only if it is asked to. */
async function allowedFaults(drawer: RunDrawer): Promise<FaultKind[]> {
  const possible = await drawer.possible();
  const slowApply = (await possible.allows('disk', { kind: 'slow-apply' })) ? (['slow-apply'] as const) : [];
  return [...new Set([...possible.kinds, ...slowApply])];
}

/** What the adapter must be able to do for a kind of fault. */
const ADAPTER_FEATURES = [
  { kind: 'remove-member', field: 'changeMembership', action: 'change the members' },
  { kind: 'transfer-leadership', field: 'transferLeadership', action: 'transfer the leadership' },
  { kind: 'maintenance', field: 'runMaintenance', action: 'ask for a snapshot' },
  { kind: 'slow-apply', field: 'slowApply', action: 'slow the state machine down' },
] as const;

/** Says which feature the server lacks for these faults, such as changes of members or a durable state. Undefined if none. */
export async function missingFeatureFor(needs: readonly FaultKind[], drawer: RunDrawer): Promise<string | undefined> {
  const { system } = drawer.target;
  const lacking = ADAPTER_FEATURES.find(({ kind, field }) => needs.includes(kind) && !system[field]);
  if (lacking) return `the adapter cannot ${lacking.action}`;
  const possible = await drawer.possible();
  const spared = needs.find((kind) => (hasTrait(kind, 'kills') || kind === 'clock-rate') && !possible.tolerates(kind));
  return spared && `${system.name} is not expected to tolerate ${spared}`;
}

/** Why steps that need so many nodes cannot have them. Undefined if they can. */
export function obstacleToSize(nodes: number, target: TargetSystem): string | undefined {
  const forbidden = target.whyForbidsSize(nodes);
  return forbidden && `it needs ${count(nodes, 'node')}, and ${forbidden}`;
}

/** Why the cluster cannot have the steps. Undefined if it can. */
export async function obstacleToSteps(
  { nodes, needs = [], steps }: { nodes: number; needs?: readonly FaultKind[]; steps: Steps },
  drawer: RunDrawer,
): Promise<string | undefined> {
  const { target } = drawer;
  const { system, backend, catalogue, givenOptions } = target;
  const ofSize = obstacleToSize(nodes, target);
  if (ofSize) return ofSize;
  const possible = await drawer.possible();
  const options = target.chosenOptions;
  const all = await findPlugin('backend', backend, catalogue.backends).abilities(system, undefined, options);
  const abilities = defaultAbilities(all, system, options);
  const allowed = await allowedFaults(drawer);
  for (const kind of needs) {
    const ability = abilities[kind];
    if (!ability.able) return `it needs the fault ${kind}: ${ability.reason}`;
    if (!allowed.includes(kind)) return `your choice of faults rules out ${kind}`;
    if (!possible.tolerates(kind)) return `${system.name} is not expected to tolerate ${kind}`;
  }
  const { run } = await withEpisodes(
    calmRun(target, nodes, 0),
    [{ nemeses: nemesesOf(steps, new Random(0)) }],
    possible,
  );
  if (run.audits) return undefined;
  return givenOptions.nemeses || givenOptions.without
    ? 'your choice of faults rules out its steps'
    : `${system.name} is not expected to tolerate its faults`;
}

function nemesesOf(steps: Steps, random: Random, tempo = 1): RunOptions['nemeses'] {
  return steps.map((step) => drawNemesis(step, random, { tempo })).map(({ name, options }) => ({ name, options }));
}

function calmRun(target: TargetSystem, nodes: number, seed: number, setup?: Setup): RunOptions {
  const { timing, scale, system, givenOptions } = target;
  const promisedMs = target.electionMs();
  const electionMs = Math.max(promisedMs ?? 0, timing?.electionMs ?? 0) || electionMsOf({});
  const main = target.workloadOf(target.plain(seed));
  const cumulative = setup?.hasRetries ? target.workloads.filter(({ name }) => CUMULATIVE.includes(name)) : [];
  const workload = [...cumulative, main, ...target.workloads].find((each) => hasReads(each, target)) ?? main;
  const ownMs = system.runDefaults?.operationTimeoutMs ?? 0;
  return sparseRun(target, {
    nodes,
    seed,
    workload: workload.name,
    timeLimitMs: LOAD.timeLimitMs,
    recoveryMs: scale.recoveryMs,
    checkBudgetMs: givenOptions.fixed?.checkBudgetMs ?? scale.checkBudgetMs,
    concurrency: setup?.isTiny ? LOAD.outrunningLog : LOAD.concurrency,
    rate: Math.round(10 * clamp(LOAD.rates, 1000 / electionMs)) / 10,
    operationTimeoutMs: Math.round(
      (setup?.hasRetries ? 2 : 1) * Math.max(ownMs, PATIENCE.leastMs, PATIENCE.elections * electionMs),
    ),
  });
}

/** Whether the workload knows which reads show the effect of an update. */
function hasReads(workload: Workload, { givenOptions }: TargetSystem): boolean {
  const options = parseOptions(`workload ${workload.name}`, workload.options, givenOptions.workload?.options ?? {});
  return workload.create({ options, random: new Random(0), concurrency: LOAD.concurrency }).readsOf !== undefined;
}
