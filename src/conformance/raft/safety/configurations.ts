import { type Configuration, configurationAt } from '../../../../spec/raft/configurations.js';
import { type Server, sameConfiguration, termAt } from '../../../../spec/raft/server.js';
import { everyone } from '../../../../spec/raft/snapshots.js';
import type { Configuration as RecordedConfiguration } from '../../../core/history/trace.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { Breach } from '../../engine/safety-checker.js';
import type { TraceToSpec } from '../traced-messages.js';
import type { RaftFindings, RaftRule } from './rules.js';
import type { RaftNode } from './timers/timing.js';

/** How many violations are held back until a first `UseConfiguration` shows that the nodes record such steps. */
const KEPT = 16;

interface Use {
  readonly used: Configuration;
  readonly sinceUs: Micros;
  /** The node's state at the last comparison, so that the same configuration is not compared twice. */
  compared?: Server;
}

/**
 * The specification derives a node's configuration from its log and snapshot. These rules compare it with the one that
 * the node says it uses, and a snapshot's with that of the entries that it replaces.
 */
export class ConfigurationChecker {
  /** Number of `UseConfiguration` steps. */
  shown = 0;
  private readonly uses: (Use | undefined)[] = [];
  /** The configuration before the first entry. */
  private first: Configuration;
  private readonly held: Breach<RaftRule>[] = [];

  constructor(
    private readonly safety: RaftFindings,
    private readonly translation: TraceToSpec,
  ) {
    this.first = { configuration: [...safety.ids.keys()] };
  }

  started({ self, state }: RaftNode): void {
    this.first = state.startedWith ?? this.first;
    this.uses[self] = { used: this.first, sinceUs: this.safety.nowUs };
  }

  adopts({ self }: RaftNode, configuration: RecordedConfiguration): void {
    this.shown++;
    this.uses[self] = { used: this.translation.configuration(configuration), sinceUs: this.safety.nowUs };
    for (const breach of this.held.splice(0)) this.safety.report(breach);
  }

  /** Checks ConfigurationInUse (thesis §4.1). Called before the node handles a message. */
  receives({ self, state }: RaftNode): void {
    const use = this.uses[self];
    if (use === undefined || (use.compared && sameConfiguration(use.compared, state))) return;
    use.compared = state;
    const due = configurationAt(state.log, state.log.length) ?? state.startedWith ?? this.first;
    if (sameConfiguration(use.used, due)) return;
    const { ids, nowUs } = this.safety;
    const breach: Breach<RaftRule> = {
      rule: 'ConfigurationInUse',
      title: `${ids[self]} used a configuration other than the latest in its log`,
      nodes: [self],
      timeUs: nowUs,
      story: [
        `From ${showTime(use.sinceUs)} on, ${ids[self]} used the configuration with ${describeVoters(ids, use.used)}.`,
        `${showTime(nowUs)}: it handled a message. Its log ended at index ${state.log.length}, and the latest configuration in that log had ${describeVoters(ids, due)}.`,
        'A node must use its latest configuration immediately, even if that configuration is uncommitted or comes from a snapshot (thesis §4.1).',
      ],
    };
    if (this.shown > 0) this.safety.report(breach);
    else if (this.held.length < KEPT) this.held.push(breach);
  }

  /** Checks SnapshotConfiguration (thesis §5.1). Called before the node recovers or installs the snapshot. */
  restores(node: RaftNode, index: number, term: number, recorded: RecordedConfiguration | undefined): void {
    const { safety } = this;
    const { ids } = safety;
    const holder = [node, ...safety.engine.nodes].find((each) => termAt(each.shown('log'), index) === term);
    // If logs do not match, the same last entry does not imply the same configuration.
    if (index === 0 || holder === undefined || safety.isBroken('LogMatching')) return;
    const due = configurationAt(holder.shown('log'), index) ?? this.first;
    const own = recorded ? this.translation.configuration(recorded) : everyone(holder.state);
    if (sameConfiguration(own, due)) return;
    safety.report({
      rule: 'SnapshotConfiguration',
      title: `${ids[node.self]} has a snapshot up to index ${index} with a different configuration than the log had at that index`,
      nodes: [node.self, holder.self],
      story: [
        `${ids[holder.self]} had index ${index} of term ${term}. The latest configuration up to that index had ${describeVoters(ids, due)}.`,
        `${showTime(safety.nowUs)}: ${ids[node.self]} had a snapshot up to the same entry. Its configuration had ${describeVoters(ids, own)}.`,
        'A snapshot replaces the entries that changed the configuration, so the snapshot must contain the latest configuration (thesis §5.1). Otherwise the node counts the wrong votes.',
      ],
    });
  }
}

/** "the voters n1, n2, and the learner n3" */
export function describeVoters(ids: readonly NodeId[], servers: Partial<Configuration>): string {
  const { configuration = [], next, learners } = servers;
  const listed = (what: string, some: readonly number[]): string =>
    `the ${what}${some.length === 1 ? '' : 's'} ${some.map((server) => ids[server] ?? 'an unknown node').join(', ')}`;
  return `${listed('voter', configuration)}${next ? `, changing to ${listed('voter', next)}` : ''}${learners ? `, and ${listed('learner', learners)}` : ''}`;
}

/** For a story: which nodes vote, and why. Empty if all nodes vote. */
export function explainVoters(ids: readonly NodeId[], self: number, server: Server): string[] {
  if (sameConfiguration(server, everyone(server))) return [];
  const rule = server.next
    ? 'While two configurations overlap, a decision needs a majority of each (thesis §4.3).'
    : 'A node uses the latest configuration in its log, committed or not (thesis §4.1).';
  return [`The latest configuration in the log of ${ids[self]} had ${describeVoters(ids, server)}. ${rule}`];
}
