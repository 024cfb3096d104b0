/** What shared code needs to know about a backend. Shared code tests these traits, never the backend's name. */
export interface BackendTraits {
  /** Time is simulated, so a busy machine cannot delay a node or make a probe fail. */
  readonly virtualTime: boolean;
  /** The same options and seed give the same events. */
  readonly replayable: boolean;
  /** The traces of all nodes arrive in one true order. */
  readonly orderedTraces: boolean;
  /** Several runs can execute concurrently without disturbing each other. */
  readonly sideBySide: boolean;
  /** The harness relays the messages between nodes, so it can wait for a particular message. */
  readonly seesMessages: boolean;
}

export const SIMULATED_TRAITS: BackendTraits = {
  virtualTime: true,
  replayable: true,
  orderedTraces: true,
  sideBySide: true,
  seesMessages: true,
};

export const REAL_TIME_TRAITS: BackendTraits = {
  virtualTime: false,
  replayable: false,
  orderedTraces: false,
  sideBySide: false,
  seesMessages: false,
};

/** Real programs whose messages the harness relays. They are mostly idle, so several clusters fit on one core. */
export const PROCESS_TRAITS: BackendTraits = { ...REAL_TIME_TRAITS, sideBySide: true, seesMessages: true };

/**
 * Whether runs take real time but can still execute concurrently. Their number is then limited by the machine's load,
 * not to one per core.
 */
export function isConcurrentRealTime({ sideBySide, virtualTime }: BackendTraits): boolean {
  return sideBySide && !virtualTime;
}

/**
 * Whether the backend runs real servers: runs take real time, and concurrent clusters would compete for the machine.
 */
export function runsServers({ virtualTime, sideBySide }: BackendTraits): boolean {
  return !virtualTime && !sideBySide;
}

const BUILT_IN: ReadonlyMap<string, BackendTraits> = new Map([
  ['sim', SIMULATED_TRAITS],
  ['docker', REAL_TIME_TRAITS],
  ['process', PROCESS_TRAITS],
]);

/** The names of Assay's own backends. */
export const BACKEND_NAMES: readonly string[] = [...BUILT_IN.keys()];

/**
 * Looks up a backend's traits by name alone, for example for a stored run of any version. A backend that is not built
 * in gets the weakest traits. Code that has a catalogue should call `traitsOf`.
 */
export function traitsByName(backend: string): BackendTraits {
  return BUILT_IN.get(backend) ?? REAL_TIME_TRAITS;
}
