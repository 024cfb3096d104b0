import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';

/** A message between two nodes. */
export interface Message {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly sentUs: Micros;
  /** Undefined if the message was lost, or if the trace ends before it arrived. */
  readonly receivedUs: Micros | undefined;
  /** "AppendEntries" */
  readonly type: string;
  /** The message as JSON, cut if it is long. */
  readonly content: string;
}

/** A step of a node other than sending or receiving a message. */
export interface LocalStep {
  readonly node: NodeId;
  readonly timeUs: Micros;
  /** "BecomeLeader" */
  readonly name: string;
  /** The step as JSON, cut if it is long. */
  readonly content: string;
}

/** The nodes' messages and steps around one moment, in the order of time. */
export interface MessageWindow {
  readonly momentUs: Micros;
  readonly messages: readonly Message[];
  readonly steps: readonly LocalStep[];
}

/** The nodes' messages and steps around several moments, in the order of time. */
export interface Traffic extends Pick<MessageWindow, 'messages' | 'steps'> {
  /** The time spans whose messages were read. They may overlap. */
  readonly spans: readonly { readonly fromUs: Micros; readonly toUs: Micros }[];
}

/** A time, and how many messages around it to read. */
export interface FocusTime {
  readonly momentUs: Micros;
  readonly messages: number;
}

/** An operation of a client, as a figure of messages shows it. */
export interface ClientCall {
  /** "process 3" */
  readonly client: string;
  /** The node that answered. Empty if the history does not name it. */
  readonly node: NodeId;
  readonly invokeUs: Micros;
  readonly endUs: Micros;
  readonly isAnswered: boolean;
  /** "read k2 → 41" */
  readonly text: string;
  /** Whether it is one of the operations that prove the anomaly. */
  readonly proves: boolean;
}
