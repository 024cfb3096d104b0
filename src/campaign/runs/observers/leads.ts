import { RAFT_MESSAGES } from '../../../core/contracts/program.js';
import { QUORUM_MESSAGES } from '../../../core/contracts/quorum-properties.js';
import { nodeIdsOfRun } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { RunOptions, RunRecord } from '../../../results/store/run-record.js';
import { withDefaultsOf } from '../../../run/record/relocated.js';
import type { ScheduleRecorder } from '../../shrink/schedule-recorder.js';
import type { FollowUpName, RunSummary, RunWithWarning } from '../run-summary.js';
import type { ErrorWatch } from './new-errors.js';

type WarnedStep = Omit<RunWithWarning, 'run' | 'nodes' | 'atUs'> & { readonly timeUs: Micros };

/** The departures from Raft that have a follow-up of their own. */
const FOLLOW_UP_OF_RULE: Readonly<Record<string, FollowUpName>> = {
  PersistentBeforeAnswer: 'forgetting',
  BecomeLeader: 'hiding-term',
};

/** The steps of a run from which a hunt may continue it. */
export function warnedIn(
  { verdict, checks, options: planned }: RunRecord,
  options: RunOptions,
  recorder: ScheduleRecorder,
  errors?: ErrorWatch,
): Pick<RunSummary, 'warned'> {
  const { startUs, healUs = Number.POSITIVE_INFINITY } = recorder;
  // A run with episodes is too costly to repeat for a step outside its load, or for the reason why it was unknown.
  const isWorthIt = ({ timeUs }: WarnedStep): boolean =>
    !planned.lean || (verdict === 'valid' && timeUs >= startUs && timeUs < healUs);
  const ofChecks = checks
    .flatMap((check) => warnedStepsOf(check, planned).sort((left, right) => left.timeUs - right.timeUs))
    .sort((left, right) => Number(right.followUp === 'outvoting') - Number(left.followUp === 'outvoting'));
  // Only a hunt with episodes remembers which errors it has followed.
  const steps = [...ofChecks, ...(errors && planned.lean ? stepsOfErrors(errors, planned.nodes, ofChecks) : [])].filter(
    isWorthIt,
  );
  if (verdict === 'invalid' || steps.length === 0) return {};
  const checker = checks.find(({ suspect }) => suspect)?.checker ?? 'none';
  const run = recorder.scheduled(withDefaultsOf(options, planned), { rule: 'warning', checker });
  const nodes = nodeIdsOfRun(planned);
  return { warned: steps.map(({ timeUs, ...step }) => ({ ...step, run, nodes, atUs: Math.max(0, timeUs - startUs) })) };
}

/** A check of servers' messages marks the first departure of each kind, so that a harmless kind hides no other. */
function warnedStepsOf({ checker, suspect, marked = [] }: RunRecord['checks'][number], run: RunOptions): WarnedStep[] {
  if (suspect === undefined) return [];
  const isDeparture = checker === RAFT_MESSAGES || checker === QUORUM_MESSAGES;
  const departures = marked.flatMap(({ reason, kind, place, fromUs: timeUs, nodes: [node, peer] = [] }) =>
    reason === 'no-safety-property' && timeUs !== undefined
      ? [
          {
            kind: [kind, place].filter(Boolean).join(' '),
            followUp: FOLLOW_UP_OF_RULE[kind],
            timeUs,
            node,
            peer,
            isDeparture,
          },
        ]
      : [],
  );
  if (departures.length > 0) return departures;
  const { timeUs, node, lacksEntries } = suspect;
  if (lacksEntries) return [{ kind: checker, followUp: 'outvoting', timeUs, node }];
  const differs = run.lean && marked.some(({ reason, fromUs }) => reason === 'unrepeated-digest' && fromUs === timeUs);
  return [
    differs ? { kind: 'digest', followUp: 'reading', timeUs, node } : { kind: checker, timeUs, node, isDeparture },
  ];
}

/** The unusual errors, and the crashes at file operations after which a node had one or had lost entries. */
function stepsOfErrors(errors: ErrorWatch, nodes: number, ofChecks: readonly WarnedStep[]): WarnedStep[] {
  const logged = errors
    .unusual(nodes)
    .map(({ template, ...step }): WarnedStep => ({ ...step, kind: 'error', followUp: 'reading', sign: template }));
  const harms = [...ofChecks.filter(({ followUp }) => followUp === 'outvoting'), ...logged];
  const crashes = harms.flatMap(({ node, timeUs: harmUs, sign }): WarnedStep[] => {
    const timeUs = errors.fileCrashUs(node, harmUs);
    return timeUs === undefined ? [] : [{ kind: 'harmful crash', followUp: 'crashing-all', sign, timeUs, node }];
  });
  return [...crashes, ...logged];
}
