import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import type { Certificate, CheckpointOf, SignedViewChange } from '../../../../spec/pbft/replica.js';
import { nodeName } from '../../../../spec/specification.js';
import { SentMessages } from '../../engine/sent-messages.js';
import type { Mailbox } from './mailbox.js';
import { hashOf } from './messages.js';

/**
 * Detects forged signatures, although traces do not show signatures: a statement in a certificate is forged if its
 * author is honest and never made it. This works only if events are in order, and if a replica signs nothing before its
 * trace shows the step.
 */
export class ForgeryDetector {
  private readonly made = new SentMessages();

  constructor(private readonly mailboxes: readonly Mailbox[]) {}

  /**
   * Records that `author` has made this statement (a pre-prepare, PREPARE, CHECKPOINT or VIEW-CHANGE), so that its
   * signature counts as genuine from now on.
   */
  add(author: number, statement: Statement): void {
    this.made.add(hashOfStatement(author, statement));
  }

  /** Returns the message with `forged` set on each VIEW-CHANGE that contains a forged signature. */
  verified<Message extends PbftMessage>(message: Message): Message {
    if (message.type === 'ViewChange') return { ...message, content: this.marked(message.content) };
    if (message.type !== 'NewView') return message;
    const viewChanges = message.viewChanges.map((change) =>
      this.isForged(change.replica, change) ? { ...change, forged: 'its signature is forged' } : this.marked(change),
    );
    return { ...message, viewChanges };
  }

  private marked(change: SignedViewChange): SignedViewChange {
    const { stable: sequence, history, prepared, signers } = change;
    const author =
      sequence > 0 ? signers?.checkpoint.find((each) => this.isForged(each, { sequence, history })) : undefined;
    if (author !== undefined)
      return { ...change, forged: `the CHECKPOINT of ${nodeName(author)} for ${sequence} is forged` };
    for (const [index, claim] of prepared.entries()) {
      const voter = signers?.prepared[index]?.find((each) => this.isForged(each, claim));
      if (voter === undefined) continue;
      return {
        ...change,
        forged: `the vote of ${nodeName(voter)} for sequence number ${claim.sequence} in view ${claim.view} is forged`,
      };
    }
    return change;
  }

  private isForged(author: number, statement: Statement): boolean {
    return this.mailboxes[author]?.isTraitor === false && !this.made.has(hashOfStatement(author, statement));
  }
}

type Statement = Certificate | CheckpointOf | SignedViewChange;

function hashOfStatement(from: number, statement: Statement): number {
  if ('stable' in statement) return hashOf({ from, to: from, type: 'ViewChange', content: statement });
  if ('history' in statement) return hashOf({ from, to: from, type: 'Checkpoint', ...statement });
  const { view, sequence, digest } = statement;
  return hashOf({ from, to: from, type: 'Prepare', view, sequence, digest });
}
