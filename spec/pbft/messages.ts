import type { Digest, History, SignedViewChange } from './replica.js';
import type { Assignment } from './view-change.js';

/** A message of an honest replica, signed by `from`. It stays in the network for ever and may be delivered several times. */
export type PbftMessage =
  | PrePrepare
  | Prepare
  | Commit
  | Decided
  | Checkpoint
  | ViewChangeMessage
  | NewViewMessage
  | Other;

interface Envelope {
  readonly from: number;
  readonly to: number;
}

interface Vote extends Envelope, Assignment<Digest> {
  readonly view: number;
}

export interface PrePrepare extends Vote {
  readonly type: 'PrePrepare';
}

export interface Prepare extends Vote {
  readonly type: 'Prepare';
}

export interface Commit extends Vote {
  readonly type: 'Commit';
}

/** Reports that `from` has executed this request at this sequence number. It holds in every view. */
export interface Decided extends Envelope, Assignment<Digest | null> {
  readonly type: 'Decided';
}

export interface Checkpoint extends Envelope {
  readonly type: 'Checkpoint';
  readonly sequence: number;
  readonly history: History;
}

export interface ViewChangeMessage extends Envelope {
  readonly type: 'ViewChange';
  readonly content: SignedViewChange;
}

export interface NewViewMessage extends Envelope {
  readonly type: 'NewView';
  readonly view: number;
  /** V in the paper: the VIEW-CHANGEs that justify the new view. */
  readonly viewChanges: readonly SignedViewChange[];
  /** O in the paper: the pre-prepares with which the view begins. */
  readonly prePrepares: readonly Assignment<Digest>[];
}

/** A message of a real replica that no rule handles, such as a STATUS or a piece of a state. */
export interface Other extends Envelope {
  readonly type: 'Other';
  readonly kind: string;
}

type Unaddressed<Message> = Message extends Envelope ? Omit<Message, keyof Envelope> : never;
export type Content = Unaddressed<PbftMessage>;
