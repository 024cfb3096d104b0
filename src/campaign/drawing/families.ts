import type { Random } from '../../core/kernel/random.js';
import type { ChosenNemesis } from '../../results/store/strategy-states.js';
import { isBuiltInNemesis, usualNemeses } from '../../run/catalogue/catalogue.js';
import { isScripted } from './chosen-nemeses.js';
import type { RunFeasibility } from './possible-runs.js';
import { chosenSchedules, withAnyOptions } from './schedules/any-nemesis.js';
import { COMPOUND_SCENARIOS } from './schedules/compound.js';
import { CONTESTED_TERMS, RIVAL_CANDIDATES } from './schedules/contested.js';
import { CRASHES, LOST_VOTES } from './schedules/crashes.js';
import { FAILED_WRITES } from './schedules/failed-writes.js';
import { FAULTS_DURING_CATCH_UP, RECONFIGURED_LAGGARDS } from './schedules/laggards.js';
import {
  FAULTS_DURING_JOIN,
  MEMBER_CHANGES_UNDER_FAULTS,
  RESTARTS_AFTER_MEMBER_CHANGE,
  SLOW_MEMBER_CHANGES,
} from './schedules/member-changes.js';
import {
  BAD_NETWORKS,
  BROKEN_CONNECTIONS,
  CLOCK_FAULTS,
  FAILING_DISKS,
  LAGGARDS,
  MEMBER_CHANGES,
  NEW_LEADERS,
  PARTITIONS,
  RESTARTS,
  SLOW_PARTS,
} from './schedules/mixing.js';
import type { ScheduleTemplate } from './schedules/notation.js';
import { CHANGES_WHILE_DOWN, GRACEFUL_STOPS, MAINTENANCE, ROLLING_RESTARTS } from './schedules/operations.js';
import { OUTAGES } from './schedules/outages.js';
import { AFTER_ACKNOWLEDGEMENTS, AFTER_VOTES } from './schedules/promises.js';
import { FAULTS_AT_FUNCTIONS } from './schedules/races.js';
import { HALTED_MEMBER_CHANGES, ONE_WAY_FOLLOWERS, timedElections } from './schedules/rare.js';
import { sampleScriptedScenarios, scriptedScenariosFor } from './schedules/scripted-scenarios.js';
import { EXPOSING_BYZANTINE_FAULTS, EXPOSING_FAULTS, SECOND_FAULTS } from './schedules/second-faults.js';
import { TRAITORS } from './schedules/traitors.js';
import { LASTING_TWINS, TWINS } from './schedules/twins.js';

/** What a family may need, beside the faults of its schedules. */
export type FamilyRequirement =
  /** One node leads. */
  | 'leader'
  /** One node leads, and the others can go on without it. */
  | 'successor'
  /** No node leads, and the cluster can spare one. */
  | 'no-leader'
  /** The nodes are simulated or child processes, so that a hunt plays many schedules. */
  | 'cheap-runs'
  /** Assay's own host runs the nodes in the simulator. */
  | 'reference'
  /** The nodes are a user's program or a simulated server, and their timing is measured. */
  | 'program'
  /** Such a program is no server, and loses nothing in a power failure or cannot be given one. */
  | 'no-disk'
  /** Such a program has a disk, and is asked through messages that Assay reads. */
  | 'messages'
  /** Such a program is a server, and its `peerMessages` lets faults wait for Raft's messages. */
  | 'peer-messages'
  /** Such a program is a server, whose runs have episodes. */
  | 'episodes'
  /** Assay sees the functions of that server, and so can pause threads at them. */
  | 'functions'
  /** The nodes are servers or child processes outside the simulator. */
  | 'real-time'
  /** The nodes are calibrated servers in real time. */
  | 'servers'
  /** No checker reads the steps of the simulated nodes, so a client must see the damage. */
  | 'no-traces'
  /** The nodes can follow a traitor's script. */
  | 'traitors'
  /** The nodes are guests that are to have traitors. */
  | 'twins'
  | 'no-traitors'
  /** All nodes may crash in one run. */
  | 'any-crashes'
  /** A check knows how soon the nodes must serve under a fault. */
  | 'promised-service';

export interface FaultFamily {
  readonly name: string;
  readonly needs: readonly FamilyRequirement[];
  /** How often it is drawn. If 0, a certification plays each of its schedules, beside the runs that it draws. */
  readonly weight: number;
  /** A run takes one of those whose faults are all possible. */
  readonly schedules: readonly ScheduleTemplate[] | ((cluster: ClusterShape, random: Random) => ScheduleTemplate[]);
  /** Whether further faults would spoil what the schedules set up. Default: false. */
  readonly isAlone?: true;
}

/** The cluster of one run. */
export interface ClusterShape {
  readonly has: (need: FamilyRequirement) => boolean;
  readonly possible: RunFeasibility;
}

/** Only an episode can restrict the load. */
const WITHOUT_EPISODES = Object.values(COMPOUND_SCENARIOS).filter((steps) =>
  steps.every(({ options }) => !options.load),
);

/**
 * Everything that is drawn for a run without episodes. The README says why each family is here. A short hunt misses these known bugs
 * without their family:
 *
 * - new leaders: `lease-not-dropped-on-transfer`
 * - splits: `snap-chunk-offset-restart`
 * - laggards: `member-promote-lagging-learner`
 * - meetings: `read-dirty-applied-at-append`
 * - failing disks: `storage-no-checksum`
 * - setbacks: `snap-nonatomic-install-crash`
 *
 * A family for one kind of cluster has a weight in the hundreds, so that it gets a large share of that cluster's runs.
 */
// biome-ignore format: a table
export const FAULT_FAMILIES: readonly FaultFamily[] = [
  // Faults that a run mixes.
  { name: 'new leaders',        weight: 28,  needs: ['leader'],                  schedules: NEW_LEADERS },
  { name: 'splits',             weight: 14,  needs: [],                          schedules: PARTITIONS },
  { name: 'laggards',           weight: 16,  needs: [],                          schedules: LAGGARDS },
  { name: 'members',            weight: 12,  needs: [],                          schedules: MEMBER_CHANGES },
  { name: 'meetings',           weight: 18,  needs: ['leader'],                  schedules: MEMBER_CHANGES_UNDER_FAULTS },
  { name: 'restarts',           weight: 20,  needs: [],                          schedules: RESTARTS },
  { name: 'crashes',            weight: 18,  needs: ['program'],                 schedules: CRASHES },
  { name: 'bad networks',       weight: 26,  needs: [],                          schedules: BAD_NETWORKS },
  { name: 'broken connections', weight: 12,  needs: [],                          schedules: BROKEN_CONNECTIONS },
  { name: 'slow parts',         weight: 12,  needs: [],                          schedules: SLOW_PARTS },
  { name: 'failing disks',      weight: 12,  needs: [],                          schedules: FAILING_DISKS },
  { name: 'clocks',             weight: 4,   needs: [],                          schedules: CLOCK_FAULTS },
  { name: 'functions',          weight: 24,  needs: ['program'],                 schedules: FAULTS_AT_FUNCTIONS },
  { name: 'second faults',      weight: 20,  needs: ['no-traces'],               schedules: SECOND_FAULTS },
  { name: 'any options',        weight: 12,  needs: [],                          schedules: nemesesOf('built-in') },
  { name: 'plugins',            weight: 24,  needs: [],                          schedules: nemesesOf('other') },
  // Faults that have a run to themselves.
  { name: 'outages',            weight: 20,  needs: ['promised-service'],        schedules: OUTAGES,          isAlone: true },
  { name: 'setbacks',           weight: 70,  needs: ['successor', 'cheap-runs'], schedules: FAULTS_DURING_CATCH_UP,         isAlone: true },
  { name: 'contested terms',    weight: 64,  needs: ['successor', 'cheap-runs'], schedules: CONTESTED_TERMS,  isAlone: true },
  { name: 'changed laggards',   weight: 40,  needs: ['successor', 'program'],    schedules: RECONFIGURED_LAGGARDS, isAlone: true },
  { name: 'joins',              weight: 40,  needs: ['leader', 'program'],       schedules: FAULTS_DURING_JOIN,            isAlone: true },
  { name: 'slow changes',       weight: 50,  needs: ['leader', 'program'],       schedules: SLOW_MEMBER_CHANGES,     isAlone: true },
  { name: 'recalled members',   weight: 40,  needs: ['successor', 'program'],    schedules: RESTARTS_AFTER_MEMBER_CHANGE, isAlone: true },
  { name: 'failed writes',      weight: 50,  needs: ['successor', 'program'],    schedules: FAILED_WRITES,    isAlone: true },
  { name: 'maintenance',        weight: 40,  needs: ['program'],                 schedules: MAINTENANCE,      isAlone: true },
  { name: 'changes while down', weight: 30,  needs: ['successor', 'program'],    schedules: CHANGES_WHILE_DOWN, isAlone: true },
  // The same, for one kind of cluster each.
  { name: 'rival candidates',   weight: 215, needs: ['leader', 'no-disk'],       schedules: RIVAL_CANDIDATES, isAlone: true },
  { name: 'lost votes',         weight: 215, needs: ['leader', 'messages'],      schedules: LOST_VOTES,       isAlone: true },
  { name: 'broken promises',    weight: 80,  needs: ['successor', 'peer-messages'], schedules: [...AFTER_VOTES, ...AFTER_ACKNOWLEDGEMENTS], isAlone: true },
  { name: 'compound faults',    weight: 200, needs: ['successor', 'messages'],   schedules: WITHOUT_EPISODES, isAlone: true },
  { name: 'sequences',          weight: 100, needs: ['servers'],                 schedules: scriptedScenarios,        isAlone: true },
  { name: 'server maintenance', weight: 35,  needs: ['servers'],                 schedules: MAINTENANCE,      isAlone: true },
  { name: 'rolling restarts',   weight: 35,  needs: ['real-time'],               schedules: ROLLING_RESTARTS, isAlone: true },
  { name: 'graceful stops',     weight: 35,  needs: ['real-time'],               schedules: GRACEFUL_STOPS,   isAlone: true },
  { name: 'traitors',           weight: 380, needs: ['traitors'],                schedules: TRAITORS,         isAlone: true },
  { name: 'twins',              weight: 1400, needs: ['twins'],                  schedules: [...TWINS, ...LASTING_TWINS], isAlone: true },
  { name: 'exposed damage',     weight: 90,  needs: ['no-traces', 'no-traitors', 'leader'], schedules: EXPOSING_FAULTS, isAlone: true },
  { name: 'exposed treason',    weight: 300, needs: ['no-traces', 'traitors'],   schedules: EXPOSING_BYZANTINE_FAULTS, isAlone: true },
  // Faults that only a certification plays.
  { name: 'held changes',       weight: 0,   needs: ['reference'],               schedules: HALTED_MEMBER_CHANGES },
  { name: 'one-way followers',  weight: 0,   needs: ['reference'],               schedules: ONE_WAY_FOLLOWERS },
  { name: 'timed elections',    weight: 0,   needs: ['reference'],               schedules: timedElections },
];

export function schedulesOf(
  { schedules }: Pick<FaultFamily, 'schedules'>,
  cluster: ClusterShape,
  random: Random,
): readonly ScheduleTemplate[] {
  return typeof schedules === 'function' ? schedules(cluster, random) : schedules;
}

/** A table in which every run takes one of these schedules. */
export function singleFamilyTable(schedules: readonly ScheduleTemplate[]): readonly FaultFamily[] {
  return [{ name: 'given', weight: 1, needs: [], schedules }];
}

/** The table for `hunt --nemesis`. The other families count as far as the list allows their schedules. */
export function familiesForNemeses(chosen: readonly ChosenNemesis[]): readonly FaultFamily[] {
  const schedules: FaultFamily['schedules'] = ({ possible }, random) =>
    chosenSchedules(chosen, possible.target.catalogue, random);
  const own: FaultFamily = { name: 'chosen', weight: 600, needs: [], schedules, isAlone: true };
  return isScripted(chosen) ? [own] : [...FAULT_FAMILIES, own];
}

/** Each built-in nemesis, or each of the user's, with any options. */
export function nemesesOf(which: 'built-in' | 'other'): FaultFamily['schedules'] {
  return ({ possible: { target } }, random) => {
    const all = usualNemeses(target.catalogue);
    const chosen = all.filter(({ name }) => isBuiltInNemesis(name, target.catalogue) === (which === 'built-in'));
    return withAnyOptions(chosen, random);
  };
}

function scriptedScenarios({ possible, has }: ClusterShape, random: Random): ScheduleTemplate[] {
  return sampleScriptedScenarios(
    scriptedScenariosFor(possible.kinds, !has('successor'), possible.target.catalogue),
    random,
  );
}
