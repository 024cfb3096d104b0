/** What shared code needs to know about a backend. It asks for one of these, never for the backend's name. */
export interface BackendTraits {
  /** Time passes only while the cluster works, so a busy machine delays no node and spoils no probe. */
  readonly virtualTime: boolean;
  /** The same options and seed give the same events. */
  readonly replayable: boolean;
  /** The traces of all nodes arrive in one true order. */
  readonly orderedTraces: boolean;
  /** Several runs can go on at a time without disturbing each other. */
  readonly sideBySide: boolean;
}

export const SIMULATED_TRAITS: BackendTraits = {
  virtualTime: true,
  replayable: true,
  orderedTraces: true,
  sideBySide: true,
};

export const REAL_TIME_TRAITS: BackendTraits = {
  virtualTime: false,
  replayable: false,
  orderedTraces: false,
  sideBySide: false,
};
