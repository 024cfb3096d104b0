import type { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import type { PossibleRuns } from './possible-runs.js';

type Nemesis = RunOptions['nemeses'][number];

/** How an audit crashes the nodes. `unsynced` loses all that a power failure can, and `power` a random part. */
export type AuditCrash = 'unsynced' | 'power' | 'kill' | 'none';

/** An entry is repeated to make it more likely. Without a crash, damage in memory stays for the next episode. */
const CRASHES: readonly AuditCrash[] = ['unsynced', 'unsynced', 'unsynced', 'power', 'kill', 'kill', 'none', 'none'];

/** The further share of the episodes with several leaders that have no crash. */
const SPARED = 0.6;

/** A node that acknowledges before its sync is still syncing when a client hears of it. No timeout is so short. */
const SLOW_DISK: Nemesis = { name: 'disk', options: { kind: 'slow', delay: '30ms', after: 'episode' } };

export function drawAuditCrash(faults: readonly Nemesis[], random: Random): AuditCrash {
  const crash = random.fork('audit').pick(CRASHES);
  // Each of several leaders has been asked, and a crash would cost as much as all of them.
  if (faults.some(({ options }) => options.after === 'leader') && random.fork('no crash').chance(SPARED)) return 'none';
  // A race may have damaged a snapshot, which the next one replaces.
  return crash === 'none' && faults.some(({ name, options }) => name === 'stall' && options.at) ? 'kill' : crash;
}

/** The nemeses that give this crash to the audit of an episode. Empty if the run cannot have it. */
export async function auditWith(crash: AuditCrash, run: RunOptions, possible: PossibleRuns): Promise<Nemesis[]> {
  const { catalogue, quarry } = possible.target;
  const name = crash === 'kill' ? 'kill' : 'power';
  if (crash === 'none' || !possible.kinds.includes(name) || !isBuiltInNemesis(name, catalogue)) return [];
  const damage = {
    ...(crash === 'unsynced' && { damage: quarry.posixDisk ? 'posix-unsynced' : 'unsynced' }),
    ...(crash === 'unsynced' && quarry.without?.includes('recent-names') && { without: 'recent-names' }),
  };
  const nemesis = { name, options: { after: 'episode', ...damage } };
  const mayHave = ({ name, options }: Nemesis) => possible.keeps(run, { name, options: { ...options, episode: '1' } });
  if (!(await mayHave(nemesis))) return [];
  const isSlow = crash === 'unsynced' && possible.kinds.includes('disk-slow') && isBuiltInNemesis('disk', catalogue);
  return isSlow && (await mayHave(SLOW_DISK)) ? [SLOW_DISK, nemesis] : [nemesis];
}

/** The share of the suitable episodes of a store without a leader that have bare quorums, and of those in which nodes are killed. */
const BARE = { share: 0.75, ofKills: 2 / 3 } as const;

/**
 * The episode with bare quorums in place of a crash. Undefined if the system has a leader, or the faults need the spare nodes.
 * After a cut, TCP may still deliver what a node has missed, so a kill is better.
 *
 * @param random undefined: nothing is left to chance
 */
export async function withBareQuorums(
  faults: readonly Nemesis[],
  run: RunOptions,
  possible: PossibleRuns,
  random: Random | undefined,
): Promise<Nemesis[] | undefined> {
  const { target } = possible;
  const kept = faults.filter(({ options }) => options.cue !== 'hold');
  const isGentle = ({ name, options }: Nemesis) => (name === 'stall' && options.at) || options.kind === 'delay';
  if (run.nodes < 3 || !target.hasNoLeader(run) || !kept.every(isGentle)) return undefined;
  if (random?.chance(BARE.share) === false) return undefined;
  const prefersCut = target.limitsCrashes || random?.chance(BARE.ofKills) === false;
  for (const name of prefersCut ? ['partition'] : ['kill', 'partition']) {
    const isPossible = await possible.keeps(run, { name, options: { after: 'quorum', episode: '1' } });
    if (isPossible && isBuiltInNemesis(name, target.catalogue))
      return [...kept, { name, options: { after: 'quorum' } }];
  }
  return undefined;
}

/** Like {@link auditWith}, but with a kill if the power cannot fail. */
export async function auditLike(crash: AuditCrash, run: RunOptions, possible: PossibleRuns): Promise<Nemesis[]> {
  const wished = await auditWith(crash, run, possible);
  return wished.length > 0 || crash === 'none' ? wished : auditWith('kill', run, possible);
}
