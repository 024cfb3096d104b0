import { runOptions } from 'assay';
import { campaign } from './multiraft/campaign.js';
import { type Load, measure } from './multiraft/cluster.js';

/** Goals: eight groups do at least this many times the writes of one, and 64 idle groups send less than this many times the messages. */
const LEAST_SPEEDUP = 6;
const MOST_MESSAGES = 2;

/** Nodes that need 0.1 ms for each request and each message of Raft, with more clients than they can serve. */
const BUSY: Omit<Load, 'groups'> = {
  nodes: 9,
  clients: 2400,
  workUs: 100,
  settleMs: 3000,
  measuredMs: 500,
};
const IDLE: Omit<Load, 'groups'> = { nodes: 5, clients: 0, workUs: 0, settleMs: 5000, measuredMs: 10_000 };

const NEMESES = ['partition', 'kill', 'pause', 'clock', 'packet', 'power', 'disk', 'transfer'];
const SECONDS = 15;

/**
 * Measures MultiRaft in virtual time: the throughput of eight groups and of one, and the messages of idle groups. With `seeds`,
 * it looks for false alarms instead: runs with splits and moves under all nemeses, one for each seed.
 *
 * `npm run bench -- multiraft [seeds [count] [first seed]]`
 */
export default async function multiraft(args: readonly string[]): Promise<void> {
  if (args[0] === 'seeds') return seeds(Number(args[1] ?? 1000), Number(args[2] ?? 1));
  const one = await measure({ ...BUSY, groups: 1 });
  const eight = await measure({ ...BUSY, groups: 8 });
  const speedup = eight.writesPerS / one.writesPerS;
  console.log(
    `${BUSY.nodes} nodes, writes a second: ${one.writesPerS.toFixed(0)} with 1 group, ${eight.writesPerS.toFixed(0)} with 8: ` +
      `${speedup.toFixed(1)} times as many (at least ${LEAST_SPEEDUP}): ${outcome(speedup >= LEAST_SPEEDUP)}`,
  );
  const quiet = await measure({ ...IDLE, groups: 1 });
  const many = await measure({ ...IDLE, groups: 64 });
  const messages = many.messagesPerS / quiet.messagesPerS;
  console.log(
    `${IDLE.nodes} idle nodes, messages a second: ${quiet.messagesPerS.toFixed(0)} with 1 group, ${many.messagesPerS.toFixed(0)} ` +
      `with 64: ${messages.toFixed(1)} times as many (below ${MOST_MESSAGES}): ${outcome(messages < MOST_MESSAGES)}`,
  );
}

function outcome(isReached: boolean): string {
  if (!isReached) process.exitCode = 1;
  return isReached ? 'reached' : 'missed';
}

function seeds(count: number, first: number): Promise<void> {
  return campaign({
    count,
    first,
    seconds: SECONDS,
    every: 50,
    where: 'sim, all nemeses on, with splits and moves',
    optionsOf: (seed) =>
      runOptions({
        system: 'multiraft',
        systemOptions: {
          groups: 1 + (seed % 8),
          ...(seed % 3 === 0 && { snapshotEntries: 50 }),
          ...(seed % 5 === 0 && { reads: 'lease' }),
        },
        workload: seed % 2 === 0 ? 'append' : 'register',
        nemeses: NEMESES.map((name) => ({ name, options: {}, ifPossible: name === 'disk' })),
        timeLimitMs: SECONDS * 1000,
        seed,
      }),
  });
}
