import { measureFailureRate } from '../campaign/changed/measure.js';
import type { MeasuredFailureRate } from '../campaign/changed/measurement.js';
import { playTry } from '../campaign/changed/one-try.js';
import { count } from '../core/kernel/count.js';
import { type FailureId, nameOf } from '../results/verdict/failure.js';
import type { LoadedReplay } from './load-replay.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

/** Says how often a schedule that still fails does so with other timings. */
export async function printFailureRate(
  { options, catalogue }: LoadedReplay,
  failure: FailureId,
  tries: number,
  session: Session,
): Promise<MeasuredFailureRate> {
  const { played: _, ...measured } = await withProgress(session, (signal, view) =>
    measureFailureRate(options, {
      mostTries: tries,
      from: 1,
      isEnough: () => false,
      async play(timed, _upcoming, number) {
        view.show(`attempt ${number} of ${tries}`);
        const tried = await playTry(timed, failure, { catalogue, signal });
        return signal.aborted ? undefined : tried;
      },
    }),
  );
  const others = measured.others
    .map((each) => ` ${count(each.tries, 'attempt')} had ${nameOf(each.failure)}.`)
    .join('');
  session.print(
    `With different timings, ${nameOf(failure)} occurred in ${measured.failed} of ${count(measured.tries, 'attempt')}, and ${measured.reached} reached the situation that triggered the bug.${others}`,
  );
  return measured;
}
