import { didYouMean } from '../../../src/core/kernel/did-you-mean.js';

/** A switch of the server's build. */
export interface ClassicBug {
  readonly name: string;
  /** The flags of an `assay run` in which clients see the bug, and which is valid without it. */
  readonly directedRun: string;
  /** The check of the clients' history that this run fails. Default: `linearizability`. */
  readonly seenBy?: 'availability';
}

const ISOLATED_LEADER = 'partition:shape=isolate-leader,after=calm,interval=2s,duration=4s';
const BLACKOUT = 'power:target=all,duration=100ms,damage=unsynced';

/** Some clients stay with each node, and few writes cover what a node has lost. */
const LASTING_DAMAGE =
  '--rate 40 --concurrency 20 --node-clients 4 --operation-timeout 500ms --workload register:keys=100';

/** README.md says what each mistake is. */
export const BUGS: readonly ClassicBug[] = [
  {
    name: 'log-unsynced',
    directedRun: `--time-limit 4s --rate 20 --nemesis ${ISOLATED_LEADER},${BLACKOUT},after=fault,interval=1ms`,
  },
  {
    // The others elect a leader for the same term, so the isolated one keeps entries that nobody else has.
    name: 'vote-unsynced',
    directedRun: `--time-limit 12s ${LASTING_DAMAGE} --snapshot-entries 1000 --nemesis ${ISOLATED_LEADER},${BLACKOUT},after=fault,interval=900ms,kill:target=all,after=heal,interval=1500ms,duration=100ms`,
  },
  {
    // A crashed cluster that serves nobody for two operation timeouts ends the run, before `availability` can judge it.
    name: 'snapshot-unsynced',
    directedRun: `--time-limit 4s --rate 20 --operation-timeout 30s --snapshot-entries 5 --nemesis ${BLACKOUT},after=calm,interval=2s`,
    seenBy: 'availability',
  },
  {
    name: 'folder-unsynced',
    directedRun: `--time-limit 4s --rate 20 --nemesis ${BLACKOUT},after=calm,interval=2s`,
  },
  {
    // It shows only if the slow nodes are the followers, and if their last sync began before the partition. The
    // delay is therefore chosen so that the 2 s until the partition are no multiple of it.
    name: 'early-acknowledgement',
    directedRun: `--time-limit 4s --rate 60 --concurrency 40 --node-clients 4 --workload register:keys=100 --nemesis disk:kind=slow,target=majority,delay=370ms,interval=1ms,duration=3s,rounds=1,${ISOLATED_LEADER},${BLACKOUT},after=fault,interval=1ms`,
  },
  {
    // A node that stays down gets a snapshot, which repairs it. So the delays give the evidence for a verdict.
    name: 'index-apart',
    directedRun: `--time-limit 6s ${LASTING_DAMAGE} --snapshot-entries 25 --nemesis kill:at=replaceFile,entry=2,interval=1ms,duration=1s,rounds=1,packet:kind=delay,delay=5ms,after=rounds,interval=1ms,duration=1s`,
  },
  {
    name: 'replaced-entries-return',
    directedRun: `--time-limit 10s ${LASTING_DAMAGE} --snapshot-entries 1000 --nemesis partition:shape=isolate-leader,after=calm,interval=1s,until=served,duration=500ms,kill:target=leader,after=heal,interval=3s,duration=100ms`,
  },
  {
    name: 'unconfirmed-leader',
    directedRun:
      '--time-limit 4s --rate 20 --node-clients 2 --nemesis pause:target=leader,after=calm,interval=1s,until=served,duration=1s,partition:shape=isolate-leader,after=fault,interval=1ms,until=previous',
  },
  { name: 'read-before-apply', directedRun: heldAt('machine.applyBatch') },
  {
    name: 'retry-applies-twice',
    directedRun:
      '--time-limit 4s --rate 40 --concurrency 30 --node-clients 4 --workload register:keys=2,cas=0 --nemesis packet:kind=delay,links=one-node,delay=400ms,interval=500ms',
  },
  {
    // The load outlasts the election after the kill, which the correct server needs as evidence.
    name: 'snapshot-race',
    directedRun: `--time-limit 6s ${LASTING_DAMAGE} --snapshot-entries 40 --nemesis stall:at=machine.lastApplied,duration=700ms,interval=1ms,rounds=1,kill:target=all,after=rounds,interval=100ms,duration=100ms`,
  },
  { name: 'read-race', directedRun: heldAt('machine.apply') },
];

function heldAt(place: string): string {
  return `--time-limit 3s --rate 40 --node-clients 2 --workload register:keys=1 --nemesis stall:at=${place},duration=200ms,interval=100ms`;
}

export function bugNamed(name: string): ClassicBug {
  const bug = BUGS.find((each) => each.name === name);
  if (bug) return bug;
  const names = BUGS.map((each) => each.name);
  throw new Error(`There is no bug "${name}". ${didYouMean(name, names)}`);
}
