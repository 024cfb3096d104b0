import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import type { RunEvent } from '../../../core/history/events.js';
import type { TraceEvent } from '../../../core/history/trace.js';
import { count, grouped } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { missingStartsReason, verdictOnTrace } from '../../verdict.js';
import { PbftReader } from '../reader.js';
import { installState, stabilizeCheckpoint, takeCheckpoint } from './checkpoints.js';
import { settleClaims } from './claims.js';
import { PbftSafetyState } from './cluster.js';
import { checkExecution, learnDecision } from './execution.js';
import { checkSend, recordReceive } from './messages.js';
import type { Replica } from './replica.js';
import { acceptPrePrepare, checkCommittedLocal, checkPrepared } from './slots.js';
import { enterView, initReplica, startViewChange } from './views.js';

export interface PbftSafetyContext {
  readonly nodes: readonly NodeId[];
  /** Whether events of different nodes are in the order in which they happened. True only in the simulator. */
  readonly inOrder?: boolean | undefined;
  /** L, the distance between the watermarks (§4.3). Undefined if unknown. */
  readonly logWindow?: number | undefined;
}

/**
 * Checks PBFT's invariants over the traces of a whole cluster, and the per-replica rules that those invariants depend
 * on. Only honest replicas are checked. A replica counts as a traitor from its first `Turn` event whose `behaviour` is
 * not null; its earlier events still count.
 *
 * Each node's events must be in order, but events of different nodes may be interleaved in any way. A replica may then
 * be revealed as a traitor late, so violations that depend on its honesty are decided at the end.
 *
 * If a process was killed, the end of its trace may be missing. An action that may be missing is counted as
 * `unobserved`, not as a violation. Traces do not show whether a client really made a request: a forgery shows only as
 * two different requests with the same client and timestamp.
 */
export function pbftSafety(context: PbftSafetyContext, reader = new PbftReader(context.nodes)): Checker {
  return new PbftSafety(context, reader);
}

class PbftSafety implements Checker {
  readonly name = 'pbft-safety';
  readonly reads = 'trace';
  readonly class = 'safety';
  readonly hasViolation = () => this.cluster.findings.violations.total > 0;
  private readonly cluster: PbftSafetyState;
  private events = 0;
  private messages = 0;
  private executed = 0;
  private highestExecuted = 0;
  private viewsEntered = 0;
  private checkpoints = 0;

  constructor(
    { nodes, inOrder = false, logWindow }: PbftSafetyContext,
    private readonly reader: PbftReader,
  ) {
    this.cluster = new PbftSafetyState(nodes, inOrder, logWindow);
  }

  observe(observed: RunEvent): void {
    const { cluster, reader } = this;
    const event = reader.read(observed);
    if (event === undefined) return;
    const replica = cluster.at(reader.node);
    if (replica === undefined) return;
    this.events++;
    cluster.findings.violations.step = event;
    cluster.nowUs = reader.timeUs;
    replica.lastUs = reader.timeUs;
    if (event.name === 'Turn') {
      if (event.behaviour !== null && !replica.turned) {
        replica.turned = true;
        cluster.forget();
      }
    } else if (!replica.turned) this.step(replica, event);
    else if (event.name === 'InitReplica') replica.started = true;
  }

  /** Checks a step of an honest replica. */
  private step(replica: Replica, event: TraceEvent): void {
    const { cluster, reader } = this;
    switch (event.name) {
      case 'Send':
        this.messages++;
        checkSend(cluster, replica, reader);
        break;
      case 'Receive':
        this.messages++;
        recordReceive(cluster, replica, reader);
        break;
      case 'AcceptPrePrepare':
        acceptPrePrepare(cluster, replica, event);
        break;
      case 'AcceptBatch':
        cluster.requests.learns(cluster, replica, event.digest, event.requests);
        break;
      case 'Prepared':
        checkPrepared(cluster, replica, event);
        break;
      case 'CommittedLocal':
        checkCommittedLocal(cluster, replica, event);
        break;
      case 'LearnDecision':
        learnDecision(cluster, replica, event);
        break;
      case 'Execute':
        this.executed++;
        this.highestExecuted = Math.max(this.highestExecuted, event.sequence);
        checkExecution(cluster, replica, event);
        break;
      case 'TakeCheckpoint':
        takeCheckpoint(cluster, replica, event);
        break;
      case 'StabilizeCheckpoint':
        this.checkpoints++;
        stabilizeCheckpoint(cluster, replica, event);
        break;
      case 'InstallState':
        installState(cluster, replica, event);
        break;
      case 'StartViewChange':
        startViewChange(cluster, replica, event.view);
        break;
      case 'EnterView':
        this.viewsEntered++;
        enterView(cluster, replica, event);
        break;
      case 'InitReplica':
        initReplica(cluster, replica, event);
        break;
    }
  }

  conclude(): CheckResult {
    const { cluster } = this;
    const { findings, all: replicas } = cluster;
    for (const facts of cluster.knownSequences()) settleClaims(cluster, facts, true);
    for (const facts of cluster.checkpoints.values()) facts.settle(cluster);
    findings.settle();
    const traitors = replicas.filter(({ turned }) => turned).map(({ id }) => id);
    const facts = {
      traceEvents: this.events,
      messages: this.messages,
      executed: this.highestExecuted,
      'views entered': this.viewsEntered,
      'checkpoints found stable': this.checkpoints,
      restarts: cluster.restarts,
      'states compared': cluster.states.compared,
      traitors: traitors.join(', ') || 'none',
      ...(findings.unobserved > 0 && { unobserved: findings.unobserved }),
      ...findings.violations.byRule(),
    };
    const beyond = findings.violations.total > 0 && traitors.length > cluster.quorums.faulty;
    const honest = replicas.length - traitors.length;
    const consumed = `${count(this.events, 'trace event')} of ${count(honest, 'honest replica')} with ${grouped(this.highestExecuted)} executed sequence numbers`;
    const silent = replicas.filter(({ started, turned }) => !started && !turned).map(({ id }) => id);
    return verdictOnTrace({
      checker: this.name,
      facts,
      violations: findings.violations,
      ifInvalid: 'Not PBFT',
      unknownReasons: [
        this.events === 0 && 'The trace is empty, so no rule was checked.',
        missingStartsReason(silent, consumed),
        this.executed === 0 &&
          `No honest replica executed a request, so few rules were checked. The trace has ${count(this.events, 'event')}.`,
      ],
      ifValid: `All rules hold over ${consumed}.`,
      remark: beyond
        ? ` There were ${traitors.length} traitors. PBFT tolerates only ${cluster.quorums.faulty} among ${replicas.length} replicas.`
        : '',
    });
  }
}
