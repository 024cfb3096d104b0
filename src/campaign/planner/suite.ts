import { areGuests, nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { protocolOf } from '../../core/contracts/peer-messages.js';
import { OF_CLIENTS, OF_RAFT, OF_RAFT_MESSAGES } from '../../core/contracts/property-catalogue.js';
import { QUORUM_WORDS, type QuorumRule, quorumProperty } from '../../core/contracts/quorum-properties.js';
import { declaredQuorums } from '../../core/contracts/quorums.js';
import { RAFT_STEPS } from '../../core/contracts/raft-steps.js';
import { withNemesisOptions } from '../../core/contracts/scenario-steps.js';
import { groupBy } from '../../core/kernel/maps.js';
import type { FaultKind } from '../../core/ports/faults.js';
import { canSteer, NO_STEERING_REASON } from '../../core/ports/steering.js';
import { wasCutShort } from '../../results/store/cases.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { type CaseRow, hasViolation, NO_MESSAGES, type SuiteState, wasSteered } from '../../results/store/suite.js';
import { backendNameOf } from '../../results/words/describe-result.js';
import { isBuiltInNemesis, traitsOf } from '../../run/catalogue/catalogue.js';
import {
  ALL_CASES,
  type ConformanceCase,
  fittedTo,
  stepsByLot,
  stepsOfCase,
} from '../../scenarios/conformance/index.js';
import type { RunDrawer } from '../drawing/draw-run.js';
import { CONFORMANCE, isLeftOut, LOT_SOURCE } from '../drawing/scenario-table.js';
import {
  faultsForSteps,
  missingFeatureFor,
  obstacleToSize,
  obstacleToSteps,
  setupOf,
  steeredRun,
} from '../drawing/steered-runs.js';
import { isInterrupted, type RunSummary } from '../runs/run-summary.js';

/** A start of the cluster is costly, but a violation costs the later cases of its run their results. */
const CASES_IN_A_RUN = 12;

/** A case that was not reached is played once more. */
const MOST_TRIES = 2;

/** The runs by lot have the first two of these sizes that the cluster can have. */
const LOT_SIZES = [3, 5, 4] as const;

const PROPERTIES = { ...OF_RAFT, ...OF_RAFT_MESSAGES, Linearizability: OF_CLIENTS.linearizability };

/** A run that is unknown only for one of these reasons has still been judged to its end. */
const HARMLESS_DOUBTS: readonly (string | undefined)[] = ['thin-evidence', 'probe-failed', 'excused'];

const NO_SITUATION = { result: 'ruled-out', reason: "with the adapter's quorums, its situation cannot arise" } as const;

type PlayedRun = Pick<RunSummary, 'cases' | 'verdict' | 'doubt' | 'stoppedBy' | 'cause' | 'runId' | 'exampleId'>;

/** The conformance suite on one cluster: which cases it can have, their runs, and what has become of each. */
export class Suite {
  private readonly rows: ReadonlyMap<string, CaseRow>;

  /** @param faults the kinds of fault that the steps may use */
  private constructor(
    private readonly drawer: RunDrawer,
    readonly state: SuiteState,
    readonly faults: readonly FaultKind[],
    private readonly playable: readonly ConformanceCase[],
    readonly lotSizes: readonly number[],
  ) {
    this.rows = new Map(state.cases.map((row) => [row.name, row]));
  }

  /**
   * Undefined if no backend can steer the system.
   *
   * @param stored what an earlier part of the campaign has played
   */
  static async of(drawer: RunDrawer, stored?: SuiteState, cases = ALL_CASES): Promise<Suite | undefined> {
    const { target } = drawer;
    if (await whyNotSteered(drawer)) return undefined;
    const ofAll = await obstacleToAllSteps(drawer);
    const obstacle = ofAll ?? (isLeftOut(CONFORMANCE, target) ? '--without leaves out the cases' : undefined);
    const faults = ofAll ? [] : await faultsForSteps(drawer);
    const rows: CaseRow[] = [];
    const playable: ConformanceCase[] = [];
    const protocol = protocolOf(target.system.peerMessages?.(target.chosenOptions));
    const nameOf = (key: ConformanceCase['properties'][number]): string =>
      (protocol && key !== 'Linearizability'
        ? quorumProperty(key as QuorumRule, QUORUM_WORDS[protocol])
        : PROPERTIES[key as keyof typeof PROPERTIES]
      ).name;
    for (const written of cases.filter(({ protocols }) => (protocol ? protocols?.includes(protocol) : !protocols))) {
      const { name, rule, section, nodes } = written;
      const each = fittedTo(written, declaredQuorums(target.system, target.chosenOptions, nodes));
      const own = !obstacle && (each ? await whyUnplayable(each, faults, drawer) : NO_SITUATION);
      const row = { name, rule, section, properties: written.properties.map(nameOf) };
      const played = stored?.cases.find((other) => other.name === name && other.tries);
      rows.push(played ?? { ...row, ...(own || { result: 'unplayed' }) });
      if (each && !obstacle && !own) playable.push(each);
    }
    const isPresumed = stored
      ? stored.isPresumed
      : (!protocol && nodeTraitsOf(target.system).program !== undefined) || undefined;
    const state = { ...stored, cases: rows, obstacle, isPresumed, noMessages: undefined };
    // The lot draws its candidates by Raft's rule for votes.
    const suite = new Suite(drawer, state, faults, playable, ofAll || protocol ? [] : await lotSizesOf(drawer, faults));
    if (stored?.noMessages) suite.giveUpAll();
    return suite;
  }

  get hasLot(): boolean {
    return this.lotSizes.length > 0 && !this.state.noMessages;
  }

  /** Whether the cases and the lot take the place of what is written for nodes whose messages Assay cannot read. */
  get replacesScenarios(): boolean {
    return this.hasLot && !this.state.isPresumed && 2 * this.playable.length > this.state.cases.length;
  }

  /** The cases that the cluster can have, the cheapest first. */
  all(): readonly ConformanceCase[] {
    return this.playable;
  }

  /** Those that need a run. */
  open(): ConformanceCase[] {
    if (this.state.noMessages) return [];
    return this.playable.filter(({ name, nodes }) => {
      if (this.drawer.target.unstartedSizes.has(nodes)) return false;
      const { result, tries = 0, isCutShort, departure } = this.rowOf(name);
      // A second try that happens to go well would not undo a violation, or a cluster that did not recover.
      const isDue = result === 'unplayed' || this.needsFreshCluster(name);
      return isDue || (result === 'not-reached' && tries < MOST_TRIES && !isCutShort && !departure);
    });
  }

  /** What earlier episodes have left behind may have kept a wrong decision from doing harm. */
  needsFreshCluster(name: string): boolean {
    const { result, isReplayed } = this.rowOf(name);
    return result === 'departed' && !isReplayed;
  }

  /** Divides the cases into runs of about equal length. The runs with the earliest cases come first. */
  batchesOf(cases: readonly ConformanceCase[]): ConformanceCase[][] {
    const alike = groupBy(cases, (each) =>
      this.needsFreshCluster(each.name)
        ? each.name
        : JSON.stringify([each.nodes, setupOf(stepsOfCase(each, this.faults), this.drawer.target)]),
    );
    const batches = [...alike.values()].flatMap((all) => {
      const runs = Math.ceil(all.length / CASES_IN_A_RUN);
      const startOf = (run: number) => Math.ceil((run * all.length) / runs);
      return Array.from({ length: runs }, (_, run) => all.slice(startOf(run), startOf(run + 1)));
    });
    return cases.flatMap((each) => batches.filter(([first]) => first === each));
  }

  /** @param options for each case, further options of its script */
  runOf(
    batch: readonly ConformanceCase[],
    seed: number,
    options: readonly (Record<string, string> | undefined)[] = [],
  ): Promise<RunOptions> {
    const scripts = batch.map((each, index) =>
      stepsOfCase(each, this.faults).map((step) => withNemesisOptions(step, options[index] ?? {})),
    );
    return steeredRun(this.drawer, scripts, { nodes: batch[0]?.nodes ?? 0, seed });
  }

  runByLot(nodes: number, episodes: number, seed: number): Promise<RunOptions> {
    return steeredRun(this.drawer, Array(episodes).fill(stepsByLot(nodes, this.faults)), { nodes, seed });
  }

  /** Notes the results of a run. @param batch its cases; none for a run by lot */
  learn(batch: readonly ConformanceCase[], run: PlayedRun): void {
    this.noteResults(batch, run);
    const { target } = this.drawer;
    for (const { name, nodes } of this.playable) {
      const row = this.rowOf(name);
      if (!target.unstartedSizes.has(nodes) || row.result === 'passed' || hasViolation(row)) continue;
      Object.assign(row, { result: 'not-reached', step: undefined, reason: obstacleToSize(nodes, target) });
    }
  }

  private noteResults(batch: readonly ConformanceCase[], run: PlayedRun): void {
    const { state } = this;
    const { cases: all = [], verdict, doubt, cause, runId = run.exampleId } = run;
    const results = all.filter(({ noMessages }) => !noMessages);
    if (results.length > 0) delete state.isPresumed;
    if (batch.length === 0)
      state.electionsByLot = results.reduce((sum, { elections }) => sum + elections, state.electionsByLot ?? 0);
    // Nodes that other runs have steered were only silent this time.
    if (results.length === 0 && all.length > 0 && !wasSteered(state)) this.giveUpAll();
    if (state.noMessages || isInterrupted(run)) return;
    const isJudged = verdict !== 'unknown' || HARMLESS_DOUBTS.includes(doubt?.reason);
    const why =
      verdict === 'invalid'
        ? `had a violation before it (${cause})`
        : doubt
          ? `was unknown (${doubt.reason})`
          : 'ended first';
    const unjudged = {
      result: 'not-reached',
      step: undefined,
      reason: `its run ${why}`,
      departure: undefined,
    } as const;
    for (const { name } of batch) {
      const own = results.find((each) => each.name === name);
      // A case that its run did not get to needs another, unless that run got to none: the next might end alike.
      if (!own && results.length > 0) continue;
      const row = this.rowOf(name);
      const tries = (row.tries ?? 0) + 1;
      if (row.result === 'departed') {
        Object.assign(row, { tries, isReplayed: true });
        // Only its harm says more than the departure.
        if (own?.result !== 'failed') continue;
      }
      const { result, step, reason, departure } = own && (isJudged || own.result !== 'passed') ? own : unjudged;
      const isCutShort = own !== undefined && wasCutShort(own);
      const told = result === 'failed' ? cause : isCutShort ? `${reason} (${cause})` : reason;
      Object.assign(row, { result, step, reason: told, departure, tries, runId }, isCutShort && { isCutShort });
    }
  }

  rowOf(name: string): CaseRow {
    return this.rows.get(name) as CaseRow;
  }

  private giveUpAll(): void {
    for (const { name } of this.open())
      Object.assign(this.rowOf(name), { result: 'not-reached', step: undefined, reason: NO_MESSAGES });
    this.state.noMessages = true;
  }
}

/** The result of a case that this cluster cannot play. A flag or a limit rules nothing out. */
async function whyUnplayable(
  wanted: ConformanceCase,
  faults: readonly FaultKind[],
  drawer: RunDrawer,
): Promise<Pick<CaseRow, 'result' | 'reason'> | undefined> {
  const missing = await missingFeatureFor(wanted.needs, drawer);
  if (missing) return { result: 'ruled-out', reason: missing };
  const reason = await obstacleToSteps({ ...wanted, steps: stepsOfCase(wanted, faults) }, drawer);
  return reason ? { result: 'not-reached', reason } : undefined;
}

/** Why not even the simulator can steer the system. Undefined if it can. */
export async function whyNotSteered({ target, hasClients }: RunDrawer): Promise<string | undefined> {
  const { system, catalogue } = target;
  if (!hasClients || target.declaresNoLeader(target.plain(0))) return 'it needs clients, and nodes that elect a leader';
  const simulator = [...catalogue.backends.values()].find(({ name }) => traitsOf(name, catalogue).virtualTime);
  if (!simulator || !isBuiltInNemesis(RAFT_STEPS, catalogue))
    return `it needs Assay's simulator and its nemesis ${RAFT_STEPS}`;
  const abilities = await simulator.abilities(system, undefined, target.chosenOptions);
  return canSteer(abilities) ? undefined : NO_STEERING_REASON;
}

/** Why this campaign can play no steps, although the simulator could. */
async function obstacleToAllSteps(drawer: RunDrawer): Promise<string | undefined> {
  const { traits, backend, givenOptions } = drawer.target;
  if (!traits.virtualTime) return `${backendNameOf(backend)} cannot stage the cases; try --backend sim`;
  // Each step cuts links.
  const isAllowed =
    !givenOptions.without?.includes('partition') && (await (await drawer.possible()).allows(RAFT_STEPS));
  return isAllowed ? undefined : 'the cases need faults that this campaign does not allow';
}

/** Empty if there is no lot. A reference needs none, because its random runs have so many elections. */
async function lotSizesOf(drawer: RunDrawer, faults: readonly FaultKind[]): Promise<number[]> {
  const { target } = drawer;
  if (isLeftOut(LOT_SOURCE, target) || !areGuests(target.system, target.traits)) return [];
  const sizes: number[] = [];
  for (const nodes of LOT_SIZES)
    if (!(await obstacleToSteps({ nodes, steps: stepsByLot(nodes, faults) }, drawer))) sizes.push(nodes);
  return sizes.slice(0, 2);
}
