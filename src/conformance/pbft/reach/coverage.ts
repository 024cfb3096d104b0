import { certificateProblem, planProblem, setProblem } from '../../../../spec/pbft/certificates.js';
import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import { carriedAt } from '../../../../spec/pbft/pre-prepares.js';
import { type Certificate, itemAt, type Replica, takenAt } from '../../../../spec/pbft/replica.js';
import { primaryIn } from '../../../../spec/pbft/setting.js';
import type { CoverageClass, Reached } from '../../../core/contracts/coverage.js';
import type { PbftStep } from '../../../core/history/pbft/steps.js';
import type { WatchedReplica } from '../duties/duties.js';
import { mayJoinViewChange } from '../duties/timers.js';
import type { SharedCheckState } from '../mapping.js';
import { NULL_DIGEST } from '../message.js';
import type { Mailbox } from '../network/mailbox.js';
import { toSpecDigest } from '../network/messages.js';
import { COVERAGE_POINTS, type CoverageKey } from './points.js';

/** Counts how often a trace reached each coverage point. A point that no run of a campaign reached is untested. */
export class PbftCoverage {
  readonly times = Object.fromEntries(Object.keys(COVERAGE_POINTS).map((key) => [key, 0])) as Record<
    CoverageKey,
    number
  >;

  constructor(private readonly cluster: SharedCheckState) {}

  beforeEvent({ state, self, current }: WatchedReplica): void {
    if (current.message !== undefined) this.receives(state, current.message);
    const { times, cluster } = this;
    const event = current.event as PbftStep;
    switch (event.name) {
      case 'InitReplica':
        if (state.starts === 0) break;
        times.restarted++;
        if (!event.active) times.restartWaiting++;
        if (event.slots.some(({ prepared }) => prepared !== null)) times.restartPrepared++;
        break;
      case 'AcceptPrePrepare':
        if (carriedAt(state, event.sequence) === undefined) break;
        times[event.digest === NULL_DIGEST ? 'nullAccepted' : 'carried']++;
        if (event.requests === null) times.batchMissing++;
        break;
      case 'Execute':
        times.executed++;
        if (event.digest === NULL_DIGEST) times.nullExecuted++;
        if (event.skipped.length > 0) times.requestSkipped++;
        break;
      case 'StartViewChange':
        times.viewChangeStarted++;
        if (!state.active) times.newViewAfterNewView++;
        if (mayJoinViewChange(cluster.mailboxes[self] as Mailbox, event.view, cluster.setting.quorums.weak))
          times.joined++;
        break;
      case 'EnterView':
        times.viewChanged++;
        if (state.active || state.view < event.view) times.enteredUnasked++;
        if (event.stable > state.executed.length) times.beganBeyond++;
        for (const { sequence, digest } of event.proposals)
          if (itemAt(state.accepted ?? [], sequence, (own) => own.digest !== toSpecDigest(digest)))
            times.carriedConflict++;
        break;
      case 'Turn':
        if (event.behaviour !== null) times.turned++;
        break;
      default: {
        const key = OF_EVENTS[event.name];
        if (key !== undefined) times[key]++;
      }
    }
  }

  private receives(state: Replica, message: PbftMessage): void {
    const { times } = this;
    const { setting, mailboxes, signatures } = this.cluster;
    const isOfTraitor = mailboxes[message.from]?.isTraitor === true;
    switch (message.type) {
      case 'PrePrepare':
        if (message.from !== primaryIn(setting, message.view)) times.backupProposed++;
        else if (contradicts(state, message)) times.equivocationSeen++;
        break;
      case 'Prepare':
      case 'Commit':
        if (isOfTraitor && message.view >= state.view && contradicts(state, message)) times.otherVote++;
        break;
      case 'Checkpoint': {
        const { sequence, history } = message;
        if (sequence > state.low + setting.bounds.window) times.behind++;
        if (isOfTraitor && sequence > state.low && (takenAt(state, sequence)?.history ?? history) !== history)
          times.otherCheckpoint++;
        break;
      }
      case 'ViewChange':
        if (isOfTraitor && certificateProblem(setting, (signatures?.verified(message) ?? message).content))
          times.viewChangeInvalid++;
        break;
      case 'NewView':
        if (message.from !== primaryIn(setting, message.view)) times.backupBeganView++;
        else if (isOfTraitor && message.view >= state.view + (state.active ? 1 : 0)) {
          const verified = signatures?.verified(message) ?? message;
          if (setProblem(setting, verified) ?? planProblem(setting, verified)) times.newViewInvalid++;
        }
    }
  }

  conclude(): Reached[] {
    const listed: [string, CoverageClass][] = Object.entries(COVERAGE_POINTS);
    return listed.map(([key, told]) => ({ ...told, times: this.times[key as CoverageKey] }));
  }
}

/** The coverage points that every event of a given name reaches, whatever its content. */
const OF_EVENTS: Partial<Record<PbftStep['name'], CoverageKey>> = {
  AcceptBatch: 'batchFetched',
  LearnDecision: 'decisionLearnt',
  StabilizeCheckpoint: 'checkpointStable',
  InstallState: 'stateInstalled',
};

/** Whether the replica has accepted another digest for this view and sequence number. */
function contradicts({ accepted = [] }: Replica, { view, sequence, digest }: Certificate): boolean {
  return itemAt(accepted, sequence, (own) => own.view === view && own.digest !== digest) !== undefined;
}
