import { wordsOf } from '../../../core/ports/function-names.js';
import { shortName } from '../../../core/ports/functions.js';
import type { ChangedFunction } from '../../../results/store/change.js';

interface Topic {
  readonly words: RegExp;
  /** The scenarios that run such code and show its bugs, the most promising first. */
  readonly scenarios: readonly string[];
}

// biome-ignore format: a table
export const TOPICS: readonly Topic[] = [
  { words: /\b(snap\w*|compact\w*|restore|install\w*|catch ?up|purge|first index)\b/,
    scenarios: ['a node far behind', 'power failures while a snapshot is installed', 'a leader that has just caught up serves a laggard', 'a lost leader while a node catches up', 'faults while a node catches up', 'two crashes while a node catches up', 'restarts while a snapshot is sent', 'crashes at file operations'] },
  { words: /\b(wal|f?sync\w*|fdatasync|flush\w*|persist\w*|stable|\w*store|storage|save|recover\w*|replay|disk|file|backend|rename|bootstrap|consistent index)\b/,
    scenarios: ['a power failure of all nodes', 'crashes between writes', 'crashes at file operations', 'a kill of all nodes', 'failed writes', 'crashes as files are created and removed'] },
  { words: /\b(append\w*|commit\w*|match\w*|replicat\w*|conflict|truncat\w*|progress|quorum|unstable|inflights?|entries)\b/,
    scenarios: ['a leader with a minority', 'several leaders in a row', 'many updates in flight', 'varied leader changes in a row', 'faults right after acknowledgements', 'lost and reordered messages'] },
  { words: /\b(vot(e|es|ed|ing)|elect\w*|campaign|candidate|term|epoch|ballot|leader|follower|step ?down|up to date)\b/,
    scenarios: ['several leaders in a row', 'crashes right after votes', 'a leader with a minority', 'contested elections', 'crashes in elections', 'thread pauses in failovers'] },
  { words: /\b(reads?|lease|linearizable|stale|heartbeat|verify|barrier|range|get)\b/,
    scenarios: ['a paused leader', 'a cut-off leader', 'late answers reach a paused leader', 'a failover under a partial load', 'a node with slow links'] },
  { words: /\b(member\w*|conf (change|state)|confchange|configurations?|reconfig\w*|(add|remove) (peer|node|server)|learner|(non)?voters?|join\w*|promote)\b/,
    scenarios: ['changes of members', 'restarts after a change', 'changes during partitions', 'a node joins while another is down', 'changes while a node is cut off', 'changes that apply slowly', 'changes while a node is down', 'faults while a node joins'] },
  { words: /\b(retry|duplicates?|dedup\w*|forward\w*|propos\w+|transport|pipeline|conn|connection|dial)\b/,
    scenarios: ['late messages', 'lost and reordered messages', 'broken connections', 'partitions of many shapes'] },
  { words: /\b(transfer\w*|timeout now|move leader)\b/,
    scenarios: ['a failed transfer of leadership', 'a rolling restart', 'graceful stops'] },
  { words: /\b(defrag\w*|maintenance|backup|compact\w*)\b/,
    scenarios: ['maintenance during faults', 'crashes during maintenance', 'requests during thread pauses', 'maintenance while a snapshot is installed', 'maintenance on a full disk'] },
  { words: /\b(stop|close|shutdown|drain)\b/,
    scenarios: ['graceful stops', 'a rolling restart'] },
];

/** Code that only the workloads without keys reach. */
const OF_OTHER_WORKLOADS = /\b(watch\w*|lease\w*|lessor|keep ?alive|ttl|expire\w*|session|ephemeral)\b/;

const OF_CONCURRENCY = /\b(lock|unlock|mu|mutex|atomic|go|chan|select|synchronized|volatile|spawn|await|notify)\b/;

const OF_REQUESTS = /\b(raft|paxos|appl(y|ied)|index|log|revision|put|txn|transaction|kv)\b/;

/** How much a word counts in the function's name, in its changed lines and in its path. Every topic counts a little. */
const STRENGTHS = { name: 4, lines: 2, path: 1.5, any: 0.4 } as const;

/** What a scenario counts that no topic has. */
const OTHER = 0.05;

/** How likely each scenario is to run the function and to show a bug in it, by the words of its code. */
export function promiseFor(changed: ChangedFunction): (scenario: string) => number {
  const promises = new Map<string, number>();
  for (const { words, scenarios } of TOPICS) {
    const strength = STRENGTHS.any + strengthOf(words, changed);
    for (const [rank, name] of scenarios.entries())
      promises.set(name, (promises.get(name) ?? 0) + strength / (1 + rank / 2));
  }
  return (scenario) => promises.get(scenario) ?? OTHER;
}

/** Whether the function seems to serve watches, leases or locks. */
export function servesOtherWorkloads(changed: ChangedFunction): boolean {
  return OF_OTHER_WORKLOADS.test(`${nameWordsOf(changed)} ${pathWordsOf(changed)}`);
}

/** Whether its changed lines take locks, or deal with other threads. */
export function changesConcurrency({ words }: ChangedFunction): boolean {
  return OF_CONCURRENCY.test(words);
}

/** From 0 to 1: how much its words suggest code that faults can break, and not flags, metrics or other edges of a server. */
export function centralityOf(changed: ChangedFunction): number {
  const all = [...TOPICS.map(({ words }) => words), OF_OTHER_WORKLOADS, OF_CONCURRENCY];
  const strength = all.reduce((sum, words) => sum + strengthOf(words, changed), 0);
  // In a library for consensus, every name has such a word.
  return Math.min(1, (strength + Math.min(STRENGTHS.path, strengthOf(OF_REQUESTS, changed))) / STRENGTHS.name);
}

function strengthOf(words: RegExp, changed: ChangedFunction): number {
  const texts = { name: nameWordsOf(changed), lines: changed.words, path: pathWordsOf(changed) };
  return (['name', 'lines', 'path'] as const).reduce(
    (sum, where) => sum + (words.test(texts[where]) ? STRENGTHS[where] : 0),
    0,
  );
}

function nameWordsOf({ name }: ChangedFunction): string {
  return wordsOf(shortName(name));
}

function pathWordsOf({ file }: ChangedFunction): string {
  return wordsOf(file.split('/').slice(-2).join(' '));
}
