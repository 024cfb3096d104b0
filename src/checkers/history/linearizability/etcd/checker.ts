import { type CheckResult, notChecked } from '../../../../core/contracts/checker.js';
import { claim } from '../../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../../core/contracts/property-catalogue.js';
import { isOperation, type OperationEvent, type RunEvent } from '../../../../core/history/events.js';
import { count, enumerated } from '../../../../core/kernel/count.js';
import { Deadline } from '../../../linearizability-checker/budget/deadline.js';
import { describeEtcdOperation } from '../../../models/describe-etcd.js';
import { detailsOf, type LinearizabilityChecker, type LinearizabilityDetails } from '../details.js';
import { describeLimitReached } from '../limits.js';
import { type Contradiction, catchContradiction, type EtcdOperation, isWatchDelivery } from './contradiction.js';
import { type Decision, decide, type EtcdHistory } from './decide.js';
import { RequestsByLease } from './leases.js';
import { type MissingClients, missingClients } from './missing-clients.js';
import { isUnclear, ReportReader } from './report-reader.js';
import { watchResult } from './watch-result.js';
import { checkWatchStream } from './watch-rules.js';

const ALGORITHM = 'revision order';
/**
 * Once a violation is found, the operations are checked again without the watches, to learn which of the two is to
 * blame. That second check gets this share of the remaining time.
 */
const BLAME_SHARE = 0.1;

/**
 * Judges a report of etcd's robustness tests: its operations, and its watches (`f` is `watch`).
 *
 * @param search the checker for a history whose answers lack their revisions
 */
export function etcdChecker(search: LinearizabilityChecker): LinearizabilityChecker {
  return new ReportChecker(search);
}

class ReportChecker implements LinearizabilityChecker {
  readonly name = 'linearizability';
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly report = new ReportReader();
  private readonly events: OperationEvent[] = [];
  private found: LinearizabilityDetails | undefined;
  private ofWatches: CheckResult | undefined;

  constructor(private readonly search: LinearizabilityChecker) {}

  observe(event: RunEvent): void {
    if (!isOperation(event)) return;
    this.report.observe(event);
    if (event.f !== 'watch') this.events.push(event);
  }

  details(): LinearizabilityDetails | undefined {
    return this.found;
  }

  further(): readonly CheckResult[] {
    return this.ofWatches ? [this.ofWatches] : [];
  }

  conclude(budgetMs: number): CheckResult | Promise<CheckResult> {
    const { report } = this;
    report.finish();
    const { operations, refusals, watches } = report;
    const deadline = new Deadline(budgetMs);
    const unordered = operations.filter(lacksRevision).length;
    const missing = missingClients(operations, watches);
    const partial = missing !== undefined || unordered > 0 || operations.length === 0;
    const history: EtcdHistory = { operations, refusals, leases: new RequestsByLease(operations), partial };
    const broken = watches.map((watch) => catchContradiction(() => checkWatchStream(watch)));
    const sound = watches.filter((_, index) => broken[index] === undefined);
    // Check the operations together with the watches first. Watch events reveal most of what the search would otherwise
    // have to guess.
    const together = decide(history, sound, deadline);
    const isBlameOpen = together.verdict === 'illegal' && sound.length > 0;
    const alone = isBlameOpen ? decide(history, [], deadline.part(BLAME_SHARE)) : together;
    if (watches.length > 0) {
      const violations = broken.filter((each) => each !== undefined);
      this.ofWatches = watchResult({ report, violations, together, alone, partial });
    }
    if (unordered > 0 && alone.verdict !== 'illegal') return this.searched(unordered, missing, deadline);
    this.found = this.detailsOf(alone, deadline);
    return this.resultOf(alone, history, missing);
  }

  private async searched(
    unordered: number,
    missing: MissingClients | undefined,
    deadline: Deadline,
  ): Promise<CheckResult> {
    const checker = this.search;
    for (const event of this.events) checker.observe(event);
    const result = await checker.conclude(deadline.leftMs());
    this.found = checker.details();
    const remarks = [
      `${count(unordered, 'answer')} had no revision, so the checker searched for an order. Reads of older revisions and compactions were only compared with the answers that have a revision.`,
      ...(missing ? [missing.text] : []),
      ...this.skipped(),
    ];
    return { ...result, summary: [result.summary, ...remarks].join(' ') };
  }

  private resultOf(decision: Decision, history: EtcdHistory, missing: MissingClients | undefined): CheckResult {
    const { operations, leases } = history;
    const among = (isSo: (operation: EtcdOperation) => boolean) => operations.filter(isSo).length;
    const acknowledged = among(({ end }) => end === 'ok');
    const pastReads = among(({ output }) => output?.past !== undefined);
    const unknownOutcomes = among((each) => each.return === undefined);
    const facts = { model: 'etcd', operations: operations.length, acknowledged, unknownOutcomes, pastReads };
    const properties = [claim(OF_CLIENTS.linearizability, operations.length, 'operation')];
    const base = { checker: this.name, anomalies: [], facts: { ...facts, statesVisited: decision.tried }, properties };
    const scope = count(operations.length, 'operation');
    const skipped = [
      ...this.skipped(),
      ...(leases.loose > 0
        ? [
            `The grants and revokes of ${count(leases.loose, 'lease')} have no clear order. Where a put used such a lease, Assay did not check that the lease existed.`,
          ]
        : []),
    ];
    const unused = [...this.report.unused].sort();
    const remarks = [
      ...(missing ? [missing.text] : []),
      ...skipped,
      ...(unused.length > 0 ? [`Ignored fields of the answers: ${enumerated(unused)}.`] : []),
    ];
    const said = (summary: string) => [summary, ...remarks].join(' ');
    if (decision.verdict === 'illegal') {
      const anomaly = decision.contradiction.anomaly('not-linearizable');
      return {
        ...base,
        verdict: 'invalid',
        summary: said(`Not linearizable: ${anomaly.title}.`),
        anomalies: [anomaly],
      };
    }
    if (decision.verdict === 'unknown') {
      const open = `No answer contradicts another directly, but Assay could not determine which of the ${count(unknownOutcomes, 'request')} with an unknown outcome took effect.`;
      const lacks = describeLimitReached(decision.reason, scope);
      return { ...base, verdict: 'unknown', summary: said(`${lacks} ${open}`), lacks };
    }
    if (operations.length === 0) {
      return {
        ...base,
        ...notChecked('the history contains only watches'),
      };
    }
    if (acknowledged === 0) {
      return {
        ...base,
        verdict: 'unknown',
        reason: 'thin-evidence',
        summary: 'No operation was acknowledged, so there is nothing to check.',
      };
    }
    if (missing?.certain === false)
      return { ...base, verdict: 'unknown', summary: remarks.join(' '), lacks: missing.text };
    const past = pastReads > 0 ? `, ${count(pastReads, 'read')} of an older revision included` : '';
    const summary = said(
      missing
        ? `${scope} agree with each other${past}.`
        : `${scope} ${operations.length === 1 ? 'is' : 'are'} linearizable${past}.`,
    );
    if (decision.suspicious.length > 0) {
      return { ...base, verdict: 'valid', caveat: 'warning', summary: `${summary} ${warningOf(decision.suspicious)}` };
    }
    return {
      ...base,
      verdict: 'valid',
      summary,
      ...((missing || skipped.length > 0) && {
        caveat: 'not-judged',
        isPartial: true,
        lacks: missing?.text ?? skipped[0],
      }),
    };
  }

  /** Sentences about results that were not judged. */
  private skipped(): string[] {
    const { operations, unsupported } = this.report;
    const bare = operations.filter(
      ({ input, output }) => input.f === 'txn' && output && !output.txn && !output.past && !isUnclear(input),
    ).length;
    return [
      ...(unsupported.size > 0
        ? [
            `Results of ranges with ${[...unsupported].sort().join(', ')} were not checked, because Assay does not support such ranges.`,
          ]
        : []),
      ...(bare > 0 ? [`${count(bare, 'answer')} had no result that could be checked.`] : []),
    ];
  }

  private detailsOf(decision: Decision, deadline: Deadline): LinearizabilityDetails {
    const { operations } = this.report;
    const { verdict } = decision;
    const witnesses = verdict === 'illegal' ? decision.contradiction.witnesses : [];
    const forced = [...new Set(witnesses)].filter((each): each is EtcdOperation => !!each && !isWatchDelivery(each));
    const partition = {
      key: '',
      verdict,
      operations: operations.length,
      algorithm: ALGORITHM,
      ...(verdict === 'legal' && decision.order && { order: decision.order }),
      ...(verdict === 'unknown' && { undecided: { reason: decision.reason } }),
      ...(verdict === 'illegal' && { violation: { minimal: false, forced, origins: [], all: operations } }),
    };
    const effort = {
      operations: operations.length,
      states: decision.tried,
      algorithms: { [ALGORITHM]: 1 },
      elapsedMs: deadline.elapsedMs(),
    };
    return detailsOf({ verdict, effort, partitions: [partition] }, 'etcd', ({ input, output }) =>
      describeEtcdOperation(input, output),
    );
  }
}

function lacksRevision({ input, output }: EtcdOperation): boolean {
  return output?.revision === 0 && input.f !== 'compact' && input.f !== 'defragment' && !isUnclear(input);
}

function warningOf(suspicious: readonly Contradiction[]): string {
  return `Nothing explains ${count(suspicious.length, 'refused read')}: ${suspicious[0]?.title}. etcd's own tests do not check refused reads.`;
}
