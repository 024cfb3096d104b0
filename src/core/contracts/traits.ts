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
  /** The harness carries the messages between nodes, so it can wait for one. */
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

/** Real programs, whose messages the harness carries. They mostly wait, so several clusters fit on a core. */
export const PROCESS_TRAITS: BackendTraits = { ...REAL_TIME_TRAITS, sideBySide: true, seesMessages: true };

/** Whether runs take real time and still go side by side: as many as the machine keeps up with, not one for each core. */
export function mostlyWaits({ sideBySide, virtualTime }: BackendTraits): boolean {
  return sideBySide && !virtualTime;
}

/** Whether the backend runs servers: in real time, and clusters compete for the machine. */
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
 * The traits of a backend of which only the name is known, as in a stored run of any version. Nothing is assumed of one that
 * is not Assay's own. Code that has a catalogue asks `traitsOf`.
 */
export function traitsByName(backend: string): BackendTraits {
  return BUILT_IN.get(backend) ?? REAL_TIME_TRAITS;
}
