import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import { isOperation, type RunEvent } from '../../../core/history/events.js';
import { OperationPairer } from '../../../core/history/pairing.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import { UNRECORDED_POLLS_LABEL } from '../../models/kafka-operations.js';
import { showShort } from '../../models/operation.js';
import { LogObserver, type SuccessCount } from './observations.js';
import { anomalyOf } from './story.js';
import { ANOMALY_KINDS, type Violation, violationsIn } from './violations.js';

const NAME = 'kafka';
const SHOWN_OF_A_KIND = 2;
/** If a kind of request was tried this often and never succeeded, bad luck does not explain it. */
const ENOUGH_TRIES = 5;

/** Checks append-only logs with offsets, as in Maelstrom's and Jepsen's kafka workloads. `assay docs kafka` has the rules. */
export function kafkaLogs(): Checker {
  const pairing = new OperationPairer();
  const observations = new LogObserver();
  return {
    name: NAME,
    reads: 'history',
    class: 'needs-end',
    observe(event: RunEvent) {
      if (!isOperation(event)) return;
      if (event.kind === 'invoke') observations.invoked(event);
      const operation = pairing.observe(event);
      if (operation !== undefined) observations.ended(operation);
    },
    conclude() {
      for (const operation of pairing.pending()) observations.ended(operation);
      return judge(observations);
    },
  };
}

function judge(observations: LogObserver): CheckResult {
  const found = new Map(ANOMALY_KINDS.map((kind) => [kind, [] as Violation[]]));
  let polled = 0;
  let unpolled = 0;
  for (const log of observations.logs.values()) {
    for (const violation of violationsIn(log, observations)) found.get(violation.kind)?.push(violation);
    for (const { polledBy } of log.messages.values()) if (polledBy !== undefined) polled++;
    unpolled += log.unpolled().length;
  }
  const kinds = [...found].filter(([, violations]) => violations.length > 0);
  const anomalies = kinds.flatMap(([, violations]) => violations.slice(0, SHOWN_OF_A_KIND).map(anomalyOf));
  const { logs, sends, polls, commits, unrecordedPolls } = observations;
  const facts = {
    keys: logs.size,
    'acknowledged sends': sends.succeeded,
    'successful polls': polls.succeeded,
    'polled messages': polled,
    'never polled': unpolled,
    ...(unrecordedPolls > 0 && { [UNRECORDED_POLLS_LABEL]: unrecordedPolls }),
    ...(commits.tried > 0 && { commits: commits.succeeded, 'unsuccessful commits': commits.tried - commits.succeeded }),
    ...Object.fromEntries(kinds.map(([kind, violations]) => [kind, violations.length])),
  };
  const result = { checker: NAME, anomalies, facts, properties: [claim(OF_CLIENTS.logs, sends.succeeded, 'send')] };
  if (anomalies[0] !== undefined) {
    const counts = kinds.map(([kind, violations]) => `${grouped(violations.length)} ${kind}`).join(', ');
    return { ...result, verdict: 'invalid', summary: `The logs are wrong (${counts}): ${anomalies[0].title}.` };
  }
  if (sends.tried === 0 || polls.tried === 0) {
    const summary = `Nothing was ${sends.tried === 0 ? 'sent' : 'polled'}, so there is little to check.`;
    return { ...result, verdict: 'unknown', reason: 'thin-evidence', summary };
  }
  const unknownReason = unknownReasonOf(observations, polled, unpolled);
  if (unknownReason !== undefined) return { ...result, verdict: 'unknown', summary: unknownReason };
  const warnings = warningsAbout(observations, unpolled);
  const holds = `Polls returned ${count(polled, 'message')} of ${count(logs.size, 'key')}: none lost, skipped, repeated or out of order.`;
  const summary = [holds, ...warnings].join(' ');
  return { ...result, verdict: 'valid', ...(warnings.length > 0 && { caveat: 'warning' }), summary };
}

const neverSucceeded = ({ tried, succeeded }: SuccessCount) => tried >= ENOUGH_TRIES && succeeded === 0;

function unknownReasonOf(observations: LogObserver, polled: number, unpolled: number): string | undefined {
  const { oddAnswers, sends, assigns, commits, isInFinalPolls, unrecordedPolls } = observations;
  const [odd] = oddAnswers;
  if (odd !== undefined) {
    const { process, f, timeUs } = odd.invoke;
    const answer = showShort(odd.completion?.value ?? null);
    return `${count(oddAnswers.length, 'answer')} cannot be read. The first is the answer to the ${f} of process ${process} at ${showTime(timeUs)}: ${answer}.`;
  }
  if (unpolled > 0 && unrecordedPolls > 0) {
    return `The history lacks the answers of ${count(unrecordedPolls, 'successful poll')}, and ${count(unpolled, 'acknowledged message')} appeared in no other poll. Maelstrom's history.txt has those answers, so pass the run's folder.`;
  }
  if (unpolled > 0 && isInFinalPolls) {
    return `${count(unpolled, 'acknowledged message')} appeared in no poll, but the final polls did not finish.`;
  }
  if (polled === 0) return sends.succeeded === 0 ? 'No send succeeded.' : 'No poll returned a message.';
  if (neverSucceeded(assigns))
    return `None of ${assigns.tried} assigns succeeded: an assign needs an answer to list_committed_offsets.`;
  if (neverSucceeded(commits)) return `None of ${commits.tried} commit_offsets succeeded.`;
  return undefined;
}

function warningsAbout(observations: LogObserver, unpolled: number): string[] {
  const { shownCommits, unknownCommitsFromUs, logs, openFinalPolls, unrecordedPolls } = observations;
  const unjudged = [...logs.values()]
    .flatMap(({ listings }) => listings)
    .filter(({ operation }) => (operation.completion?.timeUs ?? 0) >= unknownCommitsFromUs).length;
  return [
    unpolled > 0 &&
      `${count(unpolled, 'acknowledged message')} at the ends of the logs appeared in no poll. There were no final polls, so this may be a delay rather than a loss.`,
    unrecordedPolls > 0 && `Not checked: ${count(unrecordedPolls, 'poll')} without a recorded answer.`,
    openFinalPolls.size > 0 && `${count(openFinalPolls.size, 'final poll')} did not succeed.`,
    neverSucceeded(shownCommits) && 'list_committed_offsets never showed an offset that had been committed.',
    unjudged > 0 &&
      `Not checked: ${count(unjudged, 'committed offset')}, because an earlier poll may have committed offsets without reporting them.`,
  ].filter((warning) => typeof warning === 'string');
}
