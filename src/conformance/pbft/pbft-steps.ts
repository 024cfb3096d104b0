import type { Defect } from '../../../spec/pbft/defects.js';
import type { Facts } from '../../../spec/pbft/facts.js';
import type { PbftMessage } from '../../../spec/pbft/messages.js';
import { type PbftSpecification, pbft } from '../../../spec/pbft/pbft.js';
import type { Replica } from '../../../spec/pbft/replica.js';
import { type PbftBounds, settingOf } from '../../../spec/pbft/setting.js';
import type { Specification } from '../../../spec/specification.js';
import { type Checker, type CheckResult, markedIn } from '../../core/contracts/checker.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import { stepsChecker } from '../engine/steps-checker.js';
import { DutyChecker } from './duties/duties.js';
import { watcherOf } from './duties/watcher.js';
import { pbftMapping, type SharedCheckState } from './mapping.js';
import { Mailbox } from './network/mailbox.js';
import { ForgeryDetector } from './network/signatures.js';
import { PbftCoverage } from './reach/coverage.js';
import { PbftReader } from './reader.js';
import type { PbftSafety } from './safety/pbft-safety.js';

export interface PbftStepsContext {
  readonly nodes: readonly NodeId[];
  /** How messages of the normal case are authenticated. With MACs, VIEW-CHANGEs prove nothing by themselves (thesis §3.2.4). */
  readonly authentication: 'signatures' | 'macs';
  /** L, the distance between the watermarks, and K, the checkpoint interval (§4.3). Undefined if unknown. */
  readonly logWindow?: number | undefined;
  readonly checkpointInterval?: number | undefined;
  /** Time between two rounds of STATUS messages of a replica. Undefined if unknown. */
  readonly statusMs?: number | undefined;
  /**
   * The shortest view-change timeout. Set it only if time is virtual and `afterFault` is called for every fault.
   * Default: not checked.
   */
  readonly viewChangeTimeoutMs?: number | undefined;
  /** Whether events of different nodes are in the order in which they happened, and none is missing. Default: false. */
  readonly inOrder?: boolean | undefined;
  /** Whether all nodes' times come from one clock. Default: true. Otherwise, forged messages are not reported. */
  readonly oneClock?: boolean | undefined;
  /**
   * Whether the replicas must behave like Assay's reference PBFT where the papers leave a choice. The reference keeps
   * proposals that it cannot authenticate yet, needs no acknowledgements of VIEW-CHANGEs, and asks for missing messages
   * in its STATUS messages. Default: false.
   */
  readonly isReference?: boolean | undefined;
  readonly safety?: PbftSafety | undefined;
  /** A bug to switch on in the specification. */
  readonly defect?: Defect | undefined;
  /** Makes the specification. Default: `pbft`. */
  readonly specify?: (bounds: PbftBounds, defect?: Defect) => PbftSpecification;
}

/** The log window L to assume if it is unknown: larger than in any real configuration. */
const LARGE_WINDOW = 4096;

/**
 * The specification's bounds for checking a trace. Most are infinite, because the trace supplies the parameters of
 * every step.
 */
export function tracedBounds(context: PbftStepsContext): PbftBounds {
  const { nodes, authentication, logWindow = LARGE_WINDOW, checkpointInterval = 1, isReference } = context;
  const unbounded = Number.POSITIVE_INFINITY;
  return {
    replicas: nodes.length,
    traitors: [],
    requests: 0,
    views: unbounded,
    sequences: unbounded,
    restarts: unbounded,
    window: logWindow,
    interval: checkpointInterval,
    decisions: true,
    macs: authentication === 'macs',
    trace: isReference ? 'exact' : 'any',
  };
}

/**
 * Replays each event of an honest replica as a step of `spec/pbft`, and checks the duties that are not in the
 * specification. A replica counts as a traitor from its first `Turn` event whose `behaviour` is not null. Time is
 * linear in the length of the trace.
 */
export function pbftStepsChecker(context: PbftStepsContext): Checker {
  const { nodes, statusMs, inOrder = false, oneClock, isReference = false, safety, defect, specify = pbft } = context;
  const reader = new PbftReader(nodes);
  const bounds = tracedBounds(context);
  const setting = settingOf(bounds, defect);
  const mailboxes = nodes.map(() => new Mailbox(setting, reader));
  if (safety) safety.mailboxes = mailboxes;
  const signatures = isReference && inOrder ? new ForgeryDetector(mailboxes) : undefined;
  const cluster: SharedCheckState = { nodes, setting, reader, mailboxes, signatures };
  const statusUs = statusMs === undefined ? undefined : usFromMs(statusMs);
  const { checkpointInterval: interval, viewChangeTimeoutMs } = context;
  const viewChangeUs = viewChangeTimeoutMs && usFromMs(viewChangeTimeoutMs);
  const duties = new DutyChecker(cluster, { interval, statusUs, viewChangeUs, inOrder, isReference });
  const coverage = new PbftCoverage(cluster);

  const steps = stepsChecker({
    name: 'pbft-steps',
    title: 'PBFT',
    nodes,
    reader,
    inOrder,
    oneClock,
    isComplete: inOrder,
    // The cast is safe: only a replica that is a traitor from the start has a null state, and a trace has no such
    // replica.
    mapping: pbftMapping(cluster, specify(bounds, defect) as Specification<Replica, PbftMessage, Facts>),
    watcher: watcherOf(duties, coverage),
    safety,
    coverage: (ofSpecification) => [...coverage.conclude(), ...ofSpecification],
    unknownReasons: (consumed, { receipts: { total: receipts } }) => ({
      unknownReason:
        (receipts === 0 || coverage.times.executed === 0) &&
        `Few rules were checked, because the honest replicas received no message or executed no batch. The trace has ${consumed}.`,
    }),
  });
  return {
    ...steps,
    afterFault(event) {
      steps.afterFault?.(event);
      duties.timing.afterFault(event);
    },
    conclude: () => withDuties(steps.conclude(), duties),
  };
}

function withDuties(ofSteps: CheckResult, duties: DutyChecker): CheckResult {
  duties.finish();
  const result = { ...ofSteps, ...markedIn([ofSteps, duties.timing]) };
  const { violations, unobserved } = duties;
  const facts = { ...result.facts, unobserved: Number(result.facts.unobserved) + unobserved };
  if (violations.total === 0) return { ...result, facts };
  const { reason: _, ...rest } = result;
  const lapses = violations.anomalies();
  const summary = `A replica broke protocol rules that Assay checks in addition to the specification (${violations.rules().join(', ')}): ${lapses[0]?.title}.`;
  const counts = Object.entries(violations.byRule()).map(([kind, times]) => [
    kind,
    times + Number(result.facts[kind] ?? 0),
  ]);
  return {
    ...rest,
    verdict: 'invalid',
    facts: { ...facts, ...Object.fromEntries(counts) },
    summary: result.verdict === 'invalid' ? `${result.summary} ${summary}` : summary,
    anomalies: [...result.anomalies, ...lapses].sort((one, other) => (one.fromUs ?? 0) - (other.fromUs ?? 0)),
  };
}
