import type { Occurrence } from '../../results/store/bugs.js';
import type { CampaignRun } from '../../results/store/campaign-record.js';
import type { FailureOccurrence } from '../../results/store/occurrences.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { lacksExample } from '../../results/verdict/caveats.js';
import {
  anomaliesOf,
  type FailureId,
  firstFailureOf,
  keyFailuresOf,
  nameOf,
  sameFailure,
} from '../../results/verdict/failure.js';
import { sortByTime, verdictSentences } from '../../results/verdict/findings.js';
import { AFTERMATH_US, setAsideKnownFailures } from '../../results/verdict/known-findings.js';
import { isOnlySlow } from '../../results/verdict/slow-service.js';
import { countTriggers } from '../../results/verdict/triggers.js';
import { unknownReasonOf } from '../../results/verdict/unknown-reason.js';
import { mayBeBug } from '../../results/verdict/unknowns.js';
import { occurrencesIn } from './occurrences.js';
import type { RunRequest } from './run-request.js';
import { isNewVariant } from './variants.js';

type LaterFailure = NonNullable<CampaignRun['later']>[number];

/** Further failures of one run are mostly consequences of these. */
const MOST_LATER = 24;

/** What the record of a run means to the campaign that asked for it. */
export interface RunAssessment {
  /** The record, with the known failures and what the request excuses marked. */
  readonly news: RunRecord;
  readonly failures: FailureId[];
  readonly later: LaterFailure[];
  /** The same failures, each with its place. */
  readonly placed: FailureId[];
  readonly occurrences: Occurrence[];
  /** Whether its only violation is slow service, which the request excuses. */
  readonly isExcused: boolean;
  /** Whether the run gets a folder. */
  readonly isKept: boolean;
  /** Whether it gets one all the same, to show a marked finding or a warning. */
  readonly isExample: boolean;
}

/** @param isInterrupted whether the user has ended the run, so that its error is no failure */
export function assessRun(record: RunRecord, request: RunRequest, isInterrupted: boolean): RunAssessment {
  const { keeps, judgesService = true, observes, known = [], samples } = request;
  const news = { ...record, checks: setAsideKnownFailures(record.checks, known, judgesService).checks };
  // An exploration injects faults to expose the harm that a broken rule does, so it counts both the broken rule and the
  // harm as failures, once for all places. Other runs count only their first failure.
  const placed = observes === 'moments' ? keyFailuresOf(news) : [firstFailureOf(news) ?? []].flat();
  const failures = observes === 'moments' ? withoutPlaces(placed) : placed;
  const later = observes !== 'moments' && failures.length > 0 ? laterFailures(record, failures, request) : [];
  const isExcused = !judgesService && isOnlySlow(record);
  const all = [...failures, ...later.map(({ failure }) => failure)];
  const occurrences = isExcused ? [] : occurrencesIn(record, all, request);
  const isSample = ({ key, isKnown, isLater }: Occurrence) =>
    (!isLater || known.some(({ bug }) => bug)) &&
    (isKnown ? samples?.wantsKnown : samples?.wantsNew) &&
    !samples?.stored.includes(key);
  const isWanted = (): boolean => {
    if (keeps === 'never' || keeps === 'always') return keeps === 'always';
    if (mayBeBug(unknownReasonOf(record))) return true;
    if (keeps === 'failed') return record.verdict === 'invalid' || (record.error !== undefined && !isInterrupted);
    const [first] = failureOccurrencesIn({ news, failures, later: [] }, undefined);
    if (keeps.unless.some((each) => isNewVariant(first, each))) return true;
    return occurrences.some(isSample) || all.some((seen) => !keeps.unless.some((each) => sameFailure(each, seen)));
  };
  const isExample =
    (request.isExample === true && !isExcused) ||
    (request.excused !== undefined && lacksExample(request.excused, news.checks));
  return { news, failures, later, placed, occurrences, isExcused, isKept: !isExcused && isWanted(), isExample };
}

/** What the run would show if its `first` failures were known, then if the next one were known too, and so on. */
function laterFailures(record: RunRecord, first: readonly FailureId[], request: RunRequest): LaterFailure[] {
  const known = [...(request.known ?? []), ...first];
  const later: LaterFailure[] = [];
  while (later.length < MOST_LATER) {
    const { checks, after } = setAsideKnownFailures(record.checks, known, request.judgesService);
    const failure = firstFailureOf({ checks });
    if (failure === undefined) break;
    later.push({ failure, ...(after && { after }), headline: verdictSentences({ ...record, checks }).join(' ') });
    known.push(failure);
  }
  return later;
}

/** The run's new failures in the order of time, each with what came with it. */
export function failureOccurrencesIn(
  { news, failures, later }: Pick<RunAssessment, 'news' | 'failures' | 'later'>,
  after: string | undefined,
): FailureOccurrence[] {
  const all = [
    ...failures.map((failure) => ({ failure, after, headline: verdictSentences(news).join(' ') })),
    ...later,
  ];
  const names = all.map(({ failure }) => nameOf(failure));
  const occurrences = all.map(({ failure }) => anomaliesOf(failure, news.checks));
  return all.map(({ failure, headline, after: known }, index) => {
    const own = occurrences[index] ?? [];
    const [{ fromUs = Number.NaN, nodes: [node] = [], circumstances: { staleFiles } = {} } = {}] = sortByTime(
      own,
      (each) => each,
    );
    const earlier = names.slice(0, index);
    const atOnce = earlier.filter((_, other) =>
      occurrences[other]?.some(
        (each) =>
          node !== undefined &&
          each.nodes?.[0] === node &&
          Math.abs(fromUs - (each.fromUs ?? Number.NaN)) <= AFTERMATH_US,
      ),
    );
    const others = { beside: names.toSpliced(index, 1), behind: [...new Set([known ?? [], earlier].flat())], atOnce };
    return { ...failure, headline, runs: 1, ...others, ...(staleFiles && { staleFiles }), ...countTriggers(own) };
  });
}

function withoutPlaces(failures: readonly FailureId[]): FailureId[] {
  return [...new Map(failures.map(({ rule, checker }) => [`${checker} ${rule}`, { rule, checker }])).values()];
}
