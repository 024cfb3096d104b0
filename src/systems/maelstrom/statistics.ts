import type { Anomaly, CheckResult, Micros, Outcome } from 'assay/plugin';
import { count, grouped, isTwin } from 'assay/plugin';
import type { TrackedMessage } from './message.js';
import type { Observer } from './observer.js';
import type { Options } from './options.js';

/** The name of the check in a run's record. */
export const STATISTICS_CHECK = 'figures';

interface Context {
  readonly limits: Pick<Options, 'maxMsgsPerOp' | 'availability'>;
  readonly isClient: (name: string) => boolean;
  /** How many duplicates of forwarded requests were withheld from the nodes. */
  readonly withheld: () => number;
}

/** Counts messages and operations as Maelstrom does, and compares the counts with the user's limits. */
export class MessageStatistics implements Observer {
  private readonly clients = { sent: 0, delivered: 0 };
  private readonly servers = { sent: 0, delivered: 0 };
  private readonly outcomes = { ok: 0, fail: 0, info: 0 };
  /**
   * The time span of the last operation that timed out. The timeout may be excused if the test machine was stalled for
   * half of that span.
   */
  private lastTimeout: Anomaly['late'];
  /** The operations that went to traitors. They cause messages, but need not succeed. */
  private atTraitors = 0;

  constructor(private readonly context: Context) {}

  sent(_timeUs: Micros, message: TrackedMessage): void {
    if (!isTwin(message.writer)) this.countsOf(message).sent++;
  }

  delivered(_timeUs: Micros, message: TrackedMessage): void {
    if (!isTwin(message.writer)) this.countsOf(message).delivered++;
  }

  completed({ type }: Outcome, fromUs: Micros, toUs: Micros): void {
    if (type === 'info') this.lastTimeout = { fromUs, toUs, byUs: Math.ceil((toUs - fromUs) / 2) };
    this.outcomes[type]++;
  }

  completedAtTraitor(): void {
    this.atTraitors++;
  }

  conclude(): CheckResult {
    const { clients, servers } = this;
    const { ok, fail, info } = this.outcomes;
    const operations = ok + fail + info;
    const causes = operations + this.atTraitors;
    const withheld = this.context.withheld();
    const counts = {
      operations,
      clientMessages: clients.sent,
      clientMessagesDelivered: clients.delivered,
      serverMessages: servers.sent,
      serverMessagesDelivered: servers.delivered,
      ...(this.atTraitors > 0 && { operationsAtTraitors: this.atTraitors }),
      ...(withheld > 0 && { duplicateRequestsWithheld: withheld }),
    };
    if (operations === 0) {
      const summary = 'No operation ended, so there are no statistics.';
      return {
        checker: STATISTICS_CHECK,
        verdict: 'valid',
        caveat: 'not-judged',
        summary,
        anomalies: [],
        facts: counts,
      };
    }
    const facts = {
      msgsPerOp: rounded(servers.sent / causes),
      allMsgsPerOp: rounded((servers.sent + clients.sent) / causes),
      okFraction: Math.floor((1e4 * ok) / operations) / 1e4,
      ...counts,
    };
    const messages = `servers sent ${facts.msgsPerOp} messages per operation`;
    const served = `${grouped(ok)} of ${count(operations, 'operation')} succeeded (${percent(facts.okFraction)})`;
    const { maxMsgsPerOp = Number.POSITIVE_INFINITY, availability = 0 } = this.context.limits;
    const anomalies: Anomaly[] = [];
    if (servers.sent / causes > maxMsgsPerOp) {
      const story = [`Servers sent ${count(servers.sent, 'message')} for ${count(causes, 'operation')}.`];
      const title = `${messages}, but --max-msgs-per-op allows ${maxMsgsPerOp}`;
      anomalies.push({ kind: 'too-many-messages', title, story, operations: [] });
    }
    if (ok / operations < availability) {
      const story = [`${grouped(fail)} failed, and ${grouped(info)} had no known outcome.`];
      const title = `${served}, but --availability demands ${percent(availability)}`;
      const late = (ok + info) / operations >= availability ? this.lastTimeout : undefined;
      anomalies.push({ kind: 'too-unavailable', title, story, operations: [], ...(late && { late }) });
    }
    const summary = anomalies[0]
      ? `Over a limit: ${anomalies.map(({ title }) => title).join('; ')}.`
      : `${served}, and ${messages} (${facts.allMsgsPerOp} including client messages).`;
    return { checker: STATISTICS_CHECK, verdict: anomalies[0] ? 'invalid' : 'valid', summary, anomalies, facts };
  }

  private countsOf({ src, dest }: TrackedMessage): { sent: number; delivered: number } {
    const { isClient } = this.context;
    return isClient(src) || isClient(dest) ? this.clients : this.servers;
  }
}

function rounded(number: number): number {
  return Number(number.toFixed(2));
}

function percent(share: number): string {
  return `${rounded(100 * share)} %`;
}
