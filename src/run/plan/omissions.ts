import { areGuests } from '../../core/contracts/node-traits.js';
import type { Ignores } from '../../core/contracts/options.js';
import { untestedWithoutStatus } from '../../core/contracts/system.js';
import { runsTestCommands, TEST_COMMANDS_NAME } from '../../core/contracts/test-commands.js';
import { describePlace } from '../../core/ports/places.js';
import { optionsOfPart } from '../../results/store/workload-choice.js';
import { partsOf } from '../catalogue/combined/combined-workload.js';
import { isAuditNemesis, type PlannedNemesis, pausesAtFunctions } from './plan-nemesis.js';
import type { RunPlan } from './plan-run.js';

/**
 * The facts of a run's record that say what it leaves out: `notTested` and `notUsed`.
 *
 * @param spared what the run has left out on its way
 */
export function omissionsOf(plan: RunPlan, spared?: string): Record<string, string> {
  const notTested = [...untested(plan), ...(spared ? [spared] : [])];
  const lists = Object.entries({ notTested, notUsed: unusedOptions(plan) });
  return Object.fromEntries(lists.flatMap(([fact, items]) => (items.length > 0 ? [[fact, items.join('; ')]] : [])));
}

function untested({ leftOut, system, workload, options: { avoids = [] }, traits }: RunPlan): string[] {
  const notOffered = partsOf(workload).flatMap(({ name, uses = [] }) =>
    uses.filter((f) => !system.offers.includes(f)).map((f) => `${name} without ${f}`),
  );
  return [
    ...untestedWithoutStatus(system),
    ...(system.testCommands && !runsTestCommands({ system, workload })
      ? [`the test commands (pass --workload ${TEST_COMMANDS_NAME})`]
      : []),
    ...leftOut.map(({ nemesis, kind, reason }) => `${nemesis} without ${kind} (${reason})`),
    ...(areGuests(system, traits) ? avoids : []).map((place) => `${describePlace(place)} (left out by --avoid)`),
    ...notOffered.map((what) => `${what} (the client of ${system.name} does not offer it)`),
  ];
}

/** The options that were given but have no effect in this run, each with the reason. */
function unusedOptions(plan: RunPlan): string[] {
  const { options, system, workload, nemeses } = plan;
  const run = { backend: plan.backend.name, traits: plan.traits, offers: plan.offers };
  const unused = (owner: string, plugin: Ignores<object>, parsed: object, given: object): string[] =>
    Object.entries(plugin.ignores?.(parsed, run) ?? {}).flatMap(([name, reason]) =>
      reason && name in given ? [`option "${name}" of ${owner} (${reason})`] : [],
    );
  return [
    ...unused(`system ${system.name}`, system, plan.systemOptions, options.systemOptions),
    ...partsOf(workload).flatMap((part) => {
      const own = (all: Record<string, unknown>) => (part === workload ? all : optionsOfPart(part.name, all));
      return unused(`workload ${part.name}`, part, own(plan.workloadOptions), own(options.workloadOptions));
    }),
    ...nemeses.flatMap(({ nemesis, options: parsed, spec }) =>
      unused(`nemesis ${nemesis.name}`, nemesis, parsed, spec.options),
    ),
    ...(options.avoids && !areGuests(system, plan.traits)
      ? ['--avoid (it applies only to programs in the simulator)']
      : []),
    ...slowWithoutCrash(nemeses.filter(isAuditNemesis)).map(
      ({ nemesis, episode }) =>
        `nemesis ${nemesis.name} after episode ${episode} (it slows disks only before a crash: add kill or power with after=episode)`,
    ),
    ...cuedWithoutHold(nemeses).map(
      ({ nemesis, episode }) =>
        `nemesis ${nemesis.name} with cue=hold (no thread is paused: add stall:at=any${episode ? `,episode=${episode}` : ''})`,
    ),
  ];
}

function cuedWithoutHold(nemeses: readonly PlannedNemesis[]): PlannedNemesis[] {
  const holding = nemeses.filter(pausesAtFunctions).map(({ episode }) => episode);
  const meetsHold = (episode: number | undefined) => holding.some((each) => !each || !episode || each === episode);
  return nemeses.filter(({ cue, episode }) => cue === 'hold' && !meetsHold(episode));
}

function slowWithoutCrash(ofAudits: readonly PlannedNemesis[]): PlannedNemesis[] {
  const crashed = ofAudits
    .filter(({ kinds }) => kinds.some((kind) => kind !== 'disk-slow'))
    .map(({ episode }) => episode);
  return ofAudits.filter(({ kinds, episode }) => kinds.includes('disk-slow') && !crashed.includes(episode));
}
