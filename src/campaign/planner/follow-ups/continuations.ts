import { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type AuditCrash, auditNemeses } from '../../drawing/audits.js';
import { electionMsOf } from '../../drawing/draw-ranges.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import type { TargetSystem } from '../../drawing/target.js';
import type { FollowUpName, RunSummary, RunWithWarning } from '../../runs/run-summary.js';
import type { FollowUp, HuntContext } from '../source.js';
import type { Continuation } from './continued-run.js';
import { crashingAll, crashOf, reading, readsOf } from './with-crashes.js';
import { chasingLeaders, forgetting, hidingStep, hidingTerm, outvoting } from './with-cuts.js';

/** The follow-up runs of a warning that has none of its own, in their order. No run gets more. */
export const CONTINUATIONS: readonly Continuation[] = [chasingLeaders, hidingStep, chasingLeaders, hidingStep];

const BY_NAME: Readonly<Record<FollowUpName, Continuation>> = {
  forgetting,
  'hiding-term': hidingTerm,
  outvoting,
  'crashing-all': crashingAll,
  reading,
};

/**
 * Chooses one of a run's warnings for its next continuation, and says how many that kind has had. Undefined: none.
 *
 * @param made how many continuations the run has had
 */
export type WarningChooser = (
  warnings: readonly RunWithWarning[],
  made: number,
) => { readonly warned: RunWithWarning; readonly turn: number } | undefined;

const mostTelling: WarningChooser = ([warned], made) => warned && { warned, turn: made };

/** Follow-up runs continue the run with this number from a warning, until one shows a violation. */
export async function nextContinuation(
  { state, drawer, options }: HuntContext,
  number: number,
  [run, ...later]: readonly RunSummary[],
  choose = mostTelling,
): Promise<FollowUp | undefined> {
  if (!run?.warned || !state.timing || later.length >= CONTINUATIONS.length || later.at(-1)?.verdict === 'invalid')
    return undefined;
  const chosen = choose(
    await followable(warningsToFollow(run.warned, drawer.target), run.options, await drawer.possible()),
    later.length,
  );
  if (!chosen) return undefined;
  const { warned, turn } = chosen;
  const title = `continuation ${later.length + 1}`;
  const random = new Random(options.seed).fork(`${title} of run ${number}`);
  const continued = continuationOf(warned, turn)(
    warned,
    electionMsOf(state.timing),
    random,
    drawer.target.quorumsOf(warned.run),
  );
  return { title: `run ${number}, ${title}`, number, options: continued, isFixed: true };
}

/** A departure from Raft needs no continuation where each case of the suite goes on to the harm. */
export function warningsToFollow(warned: readonly RunWithWarning[], { isSteered }: TargetSystem): RunWithWarning[] {
  return warned.filter(({ isDeparture }) => !(isSteered && isDeparture));
}

/** The follow-up run for this turn, from 0. */
export function continuationOf({ followUp }: RunWithWarning, turn: number): Continuation {
  const isUsual = followUp === undefined || (followUp === 'hiding-term' && turn % 2 === 1);
  return isUsual ? (CONTINUATIONS[turn % CONTINUATIONS.length] as Continuation) : BY_NAME[followUp];
}

/** The warnings whose continuations have only faults that a correct system tolerates, and that the user allows. */
export async function followable(
  warnings: readonly RunWithWarning[],
  earlier: RunOptions,
  possible: RunFeasibility,
): Promise<readonly RunWithWarning[]> {
  // The planner refuses `audits` once the run's episodes are replaced by the nemesis in question.
  const { audits: _, ...run } = earlier;
  const mayCut = await possible.mayCutLeader(run);
  const mayAll = async (crash: AuditCrash): Promise<boolean> =>
    !possible.target.limitsCrashes && (await auditNemeses(crash, run, possible)).length > 0;
  const isFollowable = async (warned: RunWithWarning): Promise<boolean> => {
    switch (warned.followUp) {
      case 'forgetting':
        return mayCut && mayAll('unsynced');
      case 'crashing-all': {
        const kind = crashOf(warned)?.fault.kind;
        // The continuation may also copy a kill to each node.
        const hasKill = warned.run.schedule.faults.some(({ fault }) => fault.kind === 'kill');
        return (kind === 'kill' || kind === 'power') && (await mayAll(kind)) && (!hasKill || mayAll('kill'));
      }
      case 'reading':
        return warned.node !== undefined && readsOf(warned).length > 0 && mayAll('kill');
      default:
        return mayCut;
    }
  };
  const answers = await Promise.all(warnings.map(isFollowable));
  const kept = warnings.filter((_warned, index) => answers[index]);
  const mayTransfer =
    kept.some(({ followUp }) => followUp === 'reading') &&
    mayCut &&
    (await possible.keeps(run, { name: 'transfer', options: { to: 'available' } }));
  return kept.map((warned) => ({ ...warned, mayTransfer }));
}
