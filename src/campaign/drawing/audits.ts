import { clamp } from '../../core/kernel/bounds.js';
import type { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import type { RunFeasibility } from './possible-runs.js';

type Nemesis = RunOptions['nemeses'][number];

/** How an audit crashes the nodes. `unsynced` loses all that a power failure can, and `power` a random part. */
export type AuditCrash = 'unsynced' | 'power' | 'kill' | 'none';

/** An entry is repeated to make it more likely. */
const CRASHES: readonly AuditCrash[] = ['unsynced', 'unsynced', 'unsynced', 'power', 'kill', 'kill'];

/** A crash of all nodes costs as much as a start. On average, audits spend about `ofEpisode` of an episode on it. */
const CRASH_SHARE = { ofEpisode: 0.25, from: 0.125, to: 0.4 } as const;

/** A node that acknowledges before its sync is still syncing when a client hears of it. No timeout is so short. */
const SLOW_DISK: Nemesis = { name: 'disk', options: { kind: 'slow', delay: '30ms', after: 'episode' } };

/**
 * The share of the audits that crash all nodes. Without a crash, damage in memory stays for the next episode.
 *
 * @param startCost how many episodes cost as much as a start of the cluster
 */
export function crashShare(startCost = 0): number {
  return clamp(CRASH_SHARE, CRASH_SHARE.ofEpisode / startCost);
}

export function drawAuditCrash(faults: readonly Nemesis[], startCost: number | undefined, random: Random): AuditCrash {
  // A race may have damaged a snapshot, which the next one replaces.
  return random.chance((faults.some(pausesThreads) ? 2 : 1) * crashShare(startCost)) ? random.pick(CRASHES) : 'none';
}

/** Whether the nemesis holds threads at functions. */
export function pausesThreads({ name, options }: Pick<Nemesis, 'name' | 'options'>): boolean {
  return name === 'stall' && options.at !== undefined;
}

/** The nemeses that give this crash to the audit of an episode. Empty if the run cannot have it. */
export async function auditNemeses(crash: AuditCrash, run: RunOptions, possible: RunFeasibility): Promise<Nemesis[]> {
  const { catalogue, givenOptions } = possible.target;
  const name = crash === 'kill' ? 'kill' : 'power';
  if (crash === 'none' || !possible.kinds.includes(name) || !isBuiltInNemesis(name, catalogue)) return [];
  const damage = {
    ...(crash === 'unsynced' && { damage: givenOptions.posixDisk ? 'posix-unsynced' : 'unsynced' }),
    ...(crash === 'unsynced' && givenOptions.without?.includes('recent-names') && { without: 'recent-names' }),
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
  possible: RunFeasibility,
  random: Random | undefined,
): Promise<Nemesis[] | undefined> {
  const { target } = possible;
  const kept = faults.filter(({ options }) => options.cue !== 'hold');
  const isGentle = (nemesis: Nemesis) => pausesThreads(nemesis) || nemesis.options.kind === 'delay';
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

/** Like {@link auditNemeses}, but with a kill if the power cannot fail. */
export async function possibleAuditNemeses(
  crash: AuditCrash,
  run: RunOptions,
  possible: RunFeasibility,
): Promise<Nemesis[]> {
  const wished = await auditNemeses(crash, run, possible);
  return wished.length > 0 || crash === 'none' ? wished : auditNemeses('kill', run, possible);
}
