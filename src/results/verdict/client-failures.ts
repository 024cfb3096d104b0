// What the failures of a client program may explain. Its check lists them as marked findings.
import { AVAILABILITY_CHECK } from '../../checkers/liveness/availability.js';
import { CATCH_UP_CHECK } from '../../checkers/liveness/catch-up.js';
import { AT_REST_CHECK } from '../../checkers/liveness/rest/results.js';
import { type Anomaly, type CheckResult, periodOf } from '../../core/contracts/checker.js';

export const CLIENT_CHECK = 'client-program';

/** The checks that judge only the time after the load. */
const AFTER_LOAD: readonly string[] = [AVAILABILITY_CHECK, CATCH_UP_CHECK, AT_REST_CHECK];

/** Whether the program was down while the cluster made no progress, or was late for half of the clients. */
export function explainsOutage({ marked, facts }: CheckResult, checker: string, outage: Anomaly): boolean {
  // Older releases only counted the failures.
  if (!marked) return Number(AFTER_LOAD.includes(checker) ? facts.lapsesAfterLoad : facts.lapses) > 0;
  const { fromUs, toUs } = periodOf(outage);
  const during = marked.filter((each) => periodOf(each).fromUs <= toUs && fromUs <= periodOf(each).toUs);
  const late = during.reduce((sum, { times = 1 }) => sum + times, 0);
  return during.some(({ kind }) => kind !== 'late') || 2 * late >= Number(facts.clients);
}

/** Whether the program gave two answers to a request that it had got before the history was proven wrong. */
export function explainsAnswers({ marked, facts }: CheckResult, anomaly: Anomaly): boolean {
  if (anomaly.operations.length === 0) return false;
  if (!marked) return Number(facts.contradictions) > 0;
  // A loss is dated by its updates, but only a later read proves it.
  const provenUs = Math.max(periodOf(anomaly).toUs, ...anomaly.operations.map(({ invokeUs }) => invokeUs));
  return marked.some(({ kind, fromUs = 0 }) => kind === 'contradiction' && fromUs <= provenUs);
}
