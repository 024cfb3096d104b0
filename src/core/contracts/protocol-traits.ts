import type { QuorumProtocol } from './quorum-facts.js';

/** What the steps and the judge of messages must allow for in a protocol. */
export interface ProtocolTraits {
  /** To accept a log is to promise its epoch. In Paxos, only a request for a promise need raise the promise. */
  readonly acceptingPromises?: true;
  /** A candidate raises its epoch and asks for promises without any peer's help. */
  readonly campaignsAlone?: true;
  /** An election picks the node with the best log, and only its winner asks for promises. */
  readonly electsBestLog?: true;
  /**
   * A node votes for one candidate in an epoch, and a value keeps its epoch for good in a log without holes (Raft §5.2, §5.3).
   * Every leader is elected. The reader must show all promises and acceptances, as only Raft's does.
   */
  readonly hasRaftLog?: true;
  /** A node closes its clients' connections at each election, and a leader serves none until it has synchronized a quorum. */
  readonly servesOnlyInSync?: true;
  /** A leader steps down as soon as its connections are reset. */
  readonly stepsDownOnReset?: true;
}

export const PROTOCOL_TRAITS: Readonly<Record<QuorumProtocol | 'raft', ProtocolTraits>> = {
  raft: { acceptingPromises: true, campaignsAlone: true, hasRaftLog: true },
  paxos: { campaignsAlone: true },
  vsr: { acceptingPromises: true },
  zab: { acceptingPromises: true, electsBestLog: true, servesOnlyInSync: true, stepsDownOnReset: true },
};
