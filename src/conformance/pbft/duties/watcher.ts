import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import type { Replica } from '../../../../spec/pbft/replica.js';
import type { PbftStep } from '../../../core/history/pbft/steps.js';
import type { EventHooks } from '../../engine/event-hooks.js';
import type { Mailbox } from '../network/mailbox.js';
import type { PbftCoverage } from '../reach/coverage.js';
import type { DutyChecker, WatchedReplica } from './duties.js';
import { PromptnessChecker } from './promptness.js';
import { RetransmissionChecker } from './retransmission.js';
import { TimerChecker } from './timers.js';
import { ViewChangeTimer } from './view-change-timer.js';

interface OfReplica {
  readonly promptness: PromptnessChecker;
  readonly retransmission: RetransmissionChecker;
  readonly timers: TimerChecker;
  readonly viewChangeTimer: ViewChangeTimer | undefined;
}

/** Passes each event of an honest replica to the duty checks and to the coverage counters. */
export function watcherOf(duties: DutyChecker, coverage: PbftCoverage): EventHooks<Replica, PbftMessage> {
  const { mailboxes, reader } = duties.cluster;
  const replicas: OfReplica[] = [];

  function started(node: WatchedReplica): OfReplica {
    const mailbox = mailboxes[node.self] as Mailbox;
    const promptness = new PromptnessChecker(duties, node, mailbox);
    const timers = replicas[node.self]?.timers ?? new TimerChecker(duties, node, mailbox);
    const retransmission = new RetransmissionChecker(duties, node, promptness.batches);
    const { viewChangeUs } = duties.settings;
    const viewChangeTimer = viewChangeUs ? new ViewChangeTimer(duties, node, mailbox, viewChangeUs) : undefined;
    replicas[node.self] = { promptness, retransmission, timers, viewChangeTimer };
    return replicas[node.self] as OfReplica;
  }

  return {
    beforeEvent(node) {
      if (node.current.name === 'Receive') replicas[node.self]?.promptness.settle();
      if (node.current.name !== 'Send') coverage.beforeEvent(node);
    },
    afterEvent(node) {
      const { name, message } = node.current;
      const event = node.current.event as PbftStep;
      const { promptness, retransmission, timers, viewChangeTimer } =
        (name !== 'InitReplica' && replicas[node.self]) || started(node);
      duties.lastUs = node.current.timeUs;
      viewChangeTimer?.afterEvent(event);
      if (message === undefined) {
        promptness.afterStep(event);
        retransmission.afterStep(event);
        timers.afterStep(event);
        return;
      }
      const isStatus = message.type === 'Other' && message.kind === 'Status';
      if (event.name === 'Send') {
        promptness.afterSend(message);
        if (retransmission.afterSend(message, event.message)) coverage.times.voteSentAgain++;
        if (isStatus) timers.afterStatus();
      } else if (event.name === 'Receive') {
        const carrier = reader.nodeIndexOf(event.from);
        promptness.afterReceive(message, carrier, event.message);
        if (isStatus) retransmission.hearStatus(event.message, carrier);
      }
    },
  };
}
