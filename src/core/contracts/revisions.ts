// The behaviours that the simulator has gained. An older schedule plays without them, because its failure may need that.

type Row =
  /** The revision that brought it, and what it changes, in the words of a replay whose events differ. */
  | { readonly revision: number; readonly what: string }
  /**
   * It came without a revision, so runs store it as an option of the same name, which `--turn-off` takes. By default it
   * is off with any `schedule`, or only with one that has shown a `failure`. A plan fills it in for guests, so a run that
   * lacks it was made without it. But if it `isImplicit`, no plan does, and such a run has the default.
   */
  | { readonly offWith: 'schedule' | 'failure'; readonly isImplicit?: true };

export const BEHAVIOURS = {
  judgesChanges: { offWith: 'failure', isImplicit: true },
  pacesFinalReads: { offWith: 'failure' },
  thrifty: { offWith: 'schedule' },
  freeLogs: { offWith: 'schedule' },
  tellsMembers: { offWith: 'schedule' },
  assertions: { offWith: 'schedule' },
  readsFirst: { offWith: 'schedule' },
  watchesElections: { offWith: 'schedule' },
  sparesRequests: { offWith: 'schedule' },
  pinsHost: { offWith: 'schedule' },
  linuxTcp: { offWith: 'schedule' },
  awaitsCatchUp: { offWith: 'schedule' },
  skipsIdleWakeups: { revision: 10, what: 'how often an idle Go program wakes' },
  sdkTools: { revision: 12, what: 'the set-up of test commands, and where assertions are collected' },
  newerLinux: { revision: 15, what: '/dev/sysgenid, hole punching, zeroed ranges and `RENAME_EXCHANGE`' },
  ext4Disk: { revision: 16, what: 'what a power failure loses, what a full disk refuses, and when files are written' },
  certificateDates: { revision: 16, what: 'the date at which the clocks start' },
  adapterDefaults: { revision: 16, what: 'the defaults of the built-in systems and of `connectedClient`' },
  asyncRust: { revision: 18, what: 'which functions and locks of Rust count, and where an inlined `async fn` begins' },
  preparesJvms: { revision: 18, what: 'how a JVM starts, if a node runs one' },
  promptFaults: { revision: 18, what: 'when a fault at a function begins' },
  earlyKills: { revision: 21, what: 'whether a node that is killed before its first start stays down' },
  variedPauses: { revision: 22, what: 'when a membership change that keeps failing is requested again' },
  steadyHeartbeats: { revision: 23, what: 'when a leader of a reference protocol skips a heartbeat' },
  leavesKeys: { revision: 23, what: 'when clients leave a key that has many unknown outcomes' },
  stopSignals: { revision: 24, what: 'the signal of a graceful stop, if an image or a compose file names one' },
  confirmsDigests: { revision: 25, what: 'when a digest in a status is read a second time' },
  finalRefusals: { revision: 25, what: 'what is recorded of a membership change that a leader kept refusing' },
  awaitsCommits: { revision: 27, what: 'when a new leader at rest is asked for a transfer or a change of members' },
  dropsBlanks: { revision: 29, what: "how the adapter's status is read if it has empty fields or numbers in strings" },
  asksLeader: { revision: 30, what: 'whether the leader at rest gets a request that failed at a follower' },
  repeatsChanges: { revision: 33, what: 'whether a membership change that was refused at rest is requested again' },
} as const satisfies Record<string, Row>;

export type RevisedBehaviour = keyof typeof BEHAVIOURS;

/** A behaviour that is stored as an option. */
export type BehaviourSwitch = {
  [Name in RevisedBehaviour]: (typeof BEHAVIOURS)[Name] extends { offWith: string } ? Name : never;
}[RevisedBehaviour];

/** {@link runHas} for one run, in the layers that do not see its options. */
export type HasBehaviour = (behaviour: RevisedBehaviour) => boolean;

interface Options extends Partial<Record<BehaviourSwitch, boolean | undefined>> {
  readonly schedule?: { readonly shows?: unknown; readonly revision?: number | undefined } | undefined;
}

const NAMES = Object.keys(BEHAVIOURS) as RevisedBehaviour[];
export const SWITCHES = NAMES.filter(isSwitch);
export const REVISIONS = NAMES.flatMap((name) => (isSwitch(name) ? [] : { name, ...BEHAVIOURS[name] }));

/**
 * Whether a run has this behaviour. For a switch, pass the options of the run's plan or record.
 *
 * @param madeIn for a stored run that is judged again: its revision
 */
export function runHas(options: Options, name: RevisedBehaviour, madeIn = Number.POSITIVE_INFINITY): boolean {
  const { shows, revision = 1 } = options.schedule ?? {};
  if (isSwitch(name)) return options[name] ?? (isImplicit(name) && isOnByDefault(options, name));
  return (shows === undefined ? madeIn : Math.min(revision, madeIn)) >= BEHAVIOURS[name].revision;
}

export function isOnByDefault({ schedule }: Options, name: BehaviourSwitch): boolean {
  return !(BEHAVIOURS[name].offWith === 'failure' ? schedule?.shows : schedule);
}

export function isImplicit(name: BehaviourSwitch): boolean {
  return 'isImplicit' in BEHAVIOURS[name];
}

function isSwitch(name: RevisedBehaviour): name is BehaviourSwitch {
  return 'offWith' in BEHAVIOURS[name];
}
