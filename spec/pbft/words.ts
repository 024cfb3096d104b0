import { entriesOf } from '../log.js';
import { nodeName, type Words } from '../specification.js';
import type { Facts } from './facts.js';
import type { PbftMessage } from './messages.js';
import type { Certificate, Decision, Digest, History, Node, SignedViewChange, Slot } from './replica.js';
import type { Assignment } from './view-change.js';

export const PBFT_WORDS: Words<Node, PbftMessage, Facts> = {
  node: (node) =>
    node === null
      ? {}
      : {
          view: `${node.view}${node.active ? '' : ', not entered'}`,
          low: `${node.low}`,
          slots: listed(node.slots, slotInWords),
          prepared: listed(node.prepared, certificateInWords),
          committed: listed(node.committed, decisionInWords),
          executed: listed(entriesOf(node.executed), decisionInWords),
          service: listed(node.service, requestName),
          checkpoints: listed(
            node.checkpoints,
            ({ sequence, history, replicas }) => `${sequence} ${historyInWords(history)} by ${names(replicas)}`,
          ),
          viewChanges: listed(node.viewChanges, viewChangeInWords),
          ...(node.accepted && { accepted: listed(node.accepted, certificateInWords) }),
          ...(node.proved !== undefined && { proved: `${node.proved}` }),
        },
  shared: () => ({}),
  message(message) {
    switch (message.type) {
      case 'PrePrepare':
      case 'Prepare':
      case 'Commit':
        return { kind: message.type, content: `view ${message.view}, ${assignmentInWords(message)}` };
      case 'Decided':
        return { kind: message.type, content: assignmentInWords(message) };
      case 'Checkpoint':
        return { kind: message.type, content: `${message.sequence} ${historyInWords(message.history)}` };
      case 'ViewChange':
        return { kind: message.type, content: viewChangeInWords(message.content) };
      case 'Other':
        return { kind: message.kind, content: '' };
      case 'NewView': {
        const { view, viewChanges, prePrepares } = message;
        const by = names(viewChanges.map(({ replica }) => replica));
        return {
          kind: message.type,
          content: `view ${view}, ${listed(prePrepares, assignmentInWords)} after VIEW-CHANGEs of ${by}`,
        };
      }
    }
  },
};

export function requestName(digest: Digest | null): string {
  return typeof digest === 'number' ? `r${digest + 1}` : shortened(digest ?? 'null');
}

/**
 * Shortens a base64url SHA-256 digest to its first characters. These are enough to tell a run's digests apart, and to
 * search for one.
 */
export function shortened(digest: string): string {
  return digest.length === 43 ? digest.slice(0, 8) : digest;
}

/** Describes an assignment, for counterexamples: "r1 as 2" is request 1 at sequence number 2. */
export function assignmentLabel({ sequence, digest }: Assignment<Digest>): string {
  return `${requestName(digest)} as ${sequence}`;
}

function assignmentInWords({ sequence, digest }: Assignment<Digest>): string {
  return `${sequence}:${requestName(digest)}`;
}

function slotInWords(slot: Slot): string {
  const votes = slot.votes.length === 0 ? '' : ` with ${names(slot.votes)}`;
  return `${assignmentInWords(slot)} ${slot.phase}${votes}`;
}

function certificateInWords(certificate: Certificate): string {
  return `${assignmentInWords(certificate)} in view ${certificate.view}`;
}

function decisionInWords(decision: Decision): string {
  return `${assignmentInWords(decision)}${decision.view === null ? '' : ` of view ${decision.view}`}`;
}

export function historyInWords(history: History): string {
  return typeof history === 'string' ? shortened(history) : `[${history.map(requestName).join(' ')}]`;
}

function viewChangeInWords({ view, stable, prepared, prePrepared = [], replica }: SignedViewChange): string {
  const accepted = prePrepared.length === 0 ? '' : `, pre-prepared ${listed(prePrepared, certificateInWords)}`;
  return `for view ${view} by ${nodeName(replica)}, checkpoint ${stable}, prepared ${listed(prepared, certificateInWords)}${accepted}`;
}

function names(replicas: readonly number[]): string {
  return replicas.map(nodeName).join(', ');
}

function listed<Item>(items: readonly Item[], inWords: (item: Item) => string): string {
  return items.length === 0 ? 'nothing' : items.map(inWords).join('; ');
}
