import { repeated } from '../../../core/contracts/scenario-steps.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, findPlugin } from '../../../run/catalogue/catalogue.js';
import { kindChoices } from '../../../run/plan/unsupported-faults.js';
import { CUT_OFF_LEADER, EVEN_SPLIT, KILL_OF_ALL, type StandardScenario } from '../../../scenarios/standard.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import type { Search } from '../search.js';
import { planOf, type Source } from '../source.js';

type NemesisSpec = RunOptions['nemeses'][number];

/** The part of a profile's needs that the valid runs have not met yet. */
export interface MissingEvidence {
  readonly scenarios: readonly string[];
  readonly kinds: readonly FaultKind[];
  readonly nemeses: readonly string[];
  readonly workloads: readonly string[];
  readonly episodes: number;
}

/** A run whose episodes are chosen, and not drawn. */
interface ScriptedRun {
  /** What the run is for. */
  readonly label: string;
  /** One for each episode. */
  readonly scenarios: readonly StandardScenario[];
}

/** Two such faults last for somewhat more operations than each kind needs. */
const PACE = { lastsMs: [800, 850], pausesMs: [50, 100] } as const;

/** What each workload meets at least: a change of leader, and restarts. */
const OF_A_WORKLOAD = [CUT_OFF_LEADER, KILL_OF_ALL];

/** The source under which the episodes of scripted runs are counted. */
export const MISSING_EVIDENCE = 'missing-evidence';

/** Plays the scripts that a certification asks for, and notes which standard scenarios have had their turn. */
export function missingEpisodes({ drawer, record }: Search): Source {
  /** The scenario of each episode, by the number of the run. */
  const played = new Map<number, readonly (string | undefined)[]>();
  return {
    async next({ number, seed, script }) {
      if (!script) return undefined;
      const { run, episodes } = await drawer.drawScenarios(script, seed);
      const names = episodes.map(({ scenario }) => scenario);
      played.set(number, names);
      // Other shards have other runs under this number.
      return { ...planOf({ source: MISSING_EVIDENCE }, run), number: undefined };
    },
    learn({ number, script }, _plan, [run]) {
      const state = record.classics;
      if (!script || !state || run.verdict === 'unknown' || run.stoppedBy) return;
      const begun = (played.get(number) ?? []).slice(0, countEpisodes(run.options));
      const isIdle = ({ name, confirmedBy }: StandardScenario) =>
        state.unplayed.includes(name) && confirmedBy.every((kind) => !run.counts.faults[kind]?.confirmed);
      // A standard scenario may wait in vain, as holds do in a program whose functions Assay cannot see.
      const idle = script.filter((each) => begun.includes(each.name) && isIdle(each));
      record.leftOut.push(...idle.map(({ name }) => unfiredScenarioNote(name)));
      state.unplayed = state.unplayed.filter((name) => !begun.includes(name));
    },
  };
}

/** The entry of `leftOut` for a standard scenario whose episode was played, but injected none of its faults. */
export function unfiredScenarioNote(scenario: string): string {
  return `${scenario} (its episode found no moment for the fault)`;
}

/** The runs that give what the evidence lacks, apart from its number of episodes. */
export async function runsForMissingEvidence(
  lack: MissingEvidence,
  drawer: RunDrawer,
  mostEpisodes: number,
): Promise<ScriptedRun[]> {
  const { catalogue } = drawer.target;
  const possible = await drawer.possibleScenarios();
  const hasSpare = drawer.target.plain(0).nodes >= 3;
  const episodes = [
    ...lack.kinds.flatMap((kind) => {
      const spec = nemesisFor(kind, catalogue.nemeses.keys(), catalogue);
      return spec ? episodeWith(spec, hasSpare && hasTrait(kind, 'takes-away')) : [];
    }),
    ...lack.nemeses.map((name) => episodeWith({ name, options: {} }, false)),
  ];
  const unplayed = possible.filter(({ name }) => lack.scenarios.includes(name));
  const splits = unplayed.filter(({ name }) => name === EVEN_SPLIT.name);
  const faults = [
    ...unplayed.filter((each) => !splits.includes(each)),
    ...new Map(episodes.map((each) => [each.name, each])).values(),
  ];
  const runs = Math.ceil(faults.length / mostEpisodes);
  const usual = possible.filter(({ name }) => OF_A_WORKLOAD.some((each) => each.name === name));
  return [
    ...Array.from({ length: runs }, (_, run) => ({
      label: 'each kind of fault',
      scenarios: faults.filter((_, index) => index % runs === run),
    })),
    ...splits.map((scenario) => ({ label: scenario.name, scenarios: [scenario] })),
    ...lack.workloads.map((name) => ({
      label: `workload ${name}`,
      scenarios: (usual.length > 0 ? usual : possible.slice(0, 1)).map((each) => ({
        ...each,
        prefers: name,
        isAlone: true,
      })),
    })),
  ];
}

/** Of these nemeses, the one that injects this kind of fault and the fewest others, with the options for that. */
export function nemesisFor(kind: FaultKind, names: Iterable<string>, catalogue: Catalogue): NemesisSpec | undefined {
  const choices = [...new Set(names)].flatMap((name) => {
    const nemesis = findPlugin('nemesis', name, catalogue.nemeses);
    if (nemesis.raftScript) return [];
    return [{}, ...kindChoices(nemesis).map((choice) => ({ kind: choice }))].map((options) => ({
      spec: { name, options },
      kinds: nemesis.needs(nemesis.options.parse(options)),
    }));
  });
  const injecting = choices.filter(({ kinds }) => kinds.includes(kind));
  return injecting.sort((left, right) => left.kinds.length - right.kinds.length)[0]?.spec;
}

/**
 * An episode that has only this nemesis, in the form in which the standard scenarios are played.
 *
 * @param isReplaced whether other nodes take the place of the one that a fault hits. It then lasts until they serve.
 */
function episodeWith({ name, options }: NemesisSpec, isReplaced: boolean): StandardScenario {
  const waits = { after: 'calm', ...(isReplaced && { until: 'served' }) };
  const variants = [repeated(2, [{ name, options: { ...(options as Record<string, string>), ...waits }, ...PACE }])];
  const label = [name, ...Object.values(options)].join(' ');
  return { name: label, source: MISSING_EVIDENCE, weight: 0, needs: [], confirmedBy: [], variants };
}
