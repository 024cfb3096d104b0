/**
 * How messages of the normal case are authenticated. Signatures convince third parties too (OSDI '99). MACs are many
 * times cheaper, but then a view change has to rely on what a quorum claims instead of on certificates (thesis ch. 3).
 * Messages of view changes and checkpoints are signed in either mode.
 */
export const AUTHENTICATIONS = ['signatures', 'macs'] as const;
export type AuthenticationMode = (typeof AUTHENTICATIONS)[number];

/** How reads are answered: ordered like all requests, or at once if a quorum gives equal answers (§5.1.3). */
export const PBFT_READ_MODES = ['ordered', 'read-only'] as const;

export interface PbftOptions {
  readonly authentication: AuthenticationMode;
  /** Number of batches from one checkpoint to the next: K (§4.3). */
  readonly checkpointInterval: number;
  /** How far sequence numbers may be above the stable checkpoint: L, a small multiple of K (§4.3). */
  readonly logWindow: number;
  /** Maximum number of requests in one batch. */
  readonly batchRequests: number;
  /**
   * Maximum number of batches that the primary has in flight. Later requests wait for the next batch (thesis §5.1.4).
   */
  readonly batchesInFlight: number;
  /** Minimum time between two batches. Requests that arrive meanwhile share a batch and its signatures. */
  readonly batchIntervalMs: number;
  /**
   * How long a backup waits for a known request to be executed before it starts a view change. Doubles with every view
   * change that brings no progress (§4.4, §4.5.2).
   */
  readonly viewChangeTimeoutMs: number;
  /** Time between STATUS messages, which show the others what to resend. */
  readonly statusMs: number;
  readonly stateChunkCharacters: number;
  readonly maxSessions: number;
}

/** The timeouts suit containers on busy machines. */
export const DEFAULT_PBFT_OPTIONS: PbftOptions = {
  authentication: 'signatures',
  checkpointInterval: 100,
  logWindow: 200,
  batchRequests: 64,
  batchesInFlight: 1,
  batchIntervalMs: 25,
  viewChangeTimeoutMs: 1000,
  statusMs: 150,
  stateChunkCharacters: 32_768,
  maxSessions: 10_000,
};
