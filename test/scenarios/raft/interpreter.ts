import type { RaftMessage, RaftOptions } from '../../../src/consensus/raft/index.js';
import { READ_MODES } from '../../../src/consensus/raft/index.js';
import type { BuiltInStep } from '../../../src/core/history/trace.js';
import { type NodeId, nodeIds } from '../../../src/core/kernel/ids.js';
import { usFromMs } from '../../../src/core/kernel/units.js';
import { type InFlight, TestCluster } from '../../unit/consensus/raft/cluster.js';

/**
 * Executes the commands of a transcript on Raft's protocol without a host, in the style of etcd-io/raft's `testdata`.
 * The output of a command is what the nodes did, one step in each line. `2/1` is the entry with index 2 and term 1.
 *
 * - `cluster COUNT [option=value…]`   starts the nodes n1, n2, …
 * - `campaign NODE`                   waits until the node's election timer expires
 * - `stabilize [NODE…]`               delivers all messages between these nodes and completes their writes
 * - `deliver FROM->TO`                delivers the pending messages of a link
 * - `drop [FROM->TO]`                 drops the pending messages of a link, or of all links
 * - `sync NODE`                       completes the node's oldest write
 * - `advance MS`                      lets time pass without firing timers
 * - `heartbeat NODE`                  fires the leader's heartbeat timer
 * - `crash NODE`, `restart NODE`      power failure, and a start with the synced records
 * - `write NODE KEY VALUE`, `read NODE KEY`
 * - `transfer LEADER TARGET`         asks the leader to hand its leadership over
 * - `timeout LEADER`                  lets the time for the transfer pass
 * - `status`                          prints role, term, vote, commit index and log of every node
 */
export class Interpreter {
  private cluster = new TestCluster([]);
  private output: string[] = [];
  private readonly votes = new Map<NodeId, string>();

  execute(command: string): string {
    const [name = '', ...args] = command.split(/\s+/);
    this.output = [];
    this.perform(name, args);
    return this.output.length > 0 ? this.output.join('\n') : 'ok';
  }

  private perform(name: string, args: readonly string[]): void {
    const { cluster } = this;
    const [first = '', second = '', third = ''] = args;
    switch (name) {
      case 'cluster':
        this.startCluster(Number(first), args.slice(1));
        break;
      case 'campaign':
        this.campaign(first);
        break;
      case 'stabilize':
        this.stabilize(args.length > 0 ? args : cluster.ids);
        break;
      case 'deliver': {
        const count = cluster.messages.filter((each) => onLink(each, first)).length;
        for (let n = 0; n < count; n++) cluster.deliver(cluster.messages.findIndex((each) => onLink(each, first)));
        break;
      }
      case 'drop':
        cluster.messages = cluster.messages.filter((each) => first !== '' && !onLink(each, first));
        break;
      case 'sync':
        cluster.sync(first);
        break;
      case 'advance':
        cluster.nowUs += usFromMs(Number(first));
        break;
      case 'heartbeat':
        cluster.fire(first, 'heartbeat');
        break;
      case 'crash':
        cluster.crash(first);
        break;
      case 'restart':
        cluster.start(first);
        break;
      case 'write':
        cluster.request(first, { operation: { f: 'write', key: second, value: third } });
        break;
      case 'read':
        cluster.request(first, { operation: { f: 'read', key: second } });
        break;
      case 'transfer':
        cluster.transfer(first, second);
        break;
      case 'timeout':
        cluster.nowUs = Math.max(cluster.nowUs, cluster.node(first).timers.get('transfer') ?? 0);
        cluster.fire(first, 'transfer');
        break;
      case 'status':
        for (const id of cluster.ids) this.output.push(this.describe(id));
        break;
      default:
        throw new Error(`unknown command "${name}"`);
    }
  }

  private campaign(id: NodeId): void {
    const { cluster } = this;
    const before = this.output.length;
    // A postponed timer only re-arms itself when it fires, so fire it until the node reacts.
    for (let waits = 0; waits < 10 && this.output.length === before; waits++) {
      cluster.nowUs = Math.max(cluster.nowUs, cluster.node(id).timers.get('election') ?? 0);
      cluster.fire(id, 'election');
    }
  }

  private startCluster(count: number, settings: readonly string[]): void {
    const options: Record<string, number | boolean | string> = { snapshotEntries: 1000 };
    for (const setting of settings) {
      const [key = '', value = ''] = setting.split('=');
      const isWord = (READ_MODES as readonly string[]).includes(value);
      options[key] = isWord ? value : value === 'true' || (value !== 'false' && Number(value));
    }
    this.cluster = new TestCluster(nodeIds(count), options as Partial<RaftOptions>, 1);
    this.cluster.onTrace = (node, step) => {
      this.note(node.id, step);
      const line = describeStep(step);
      if (line !== undefined) this.output.push(`${node.id} ${line}`);
    };
    this.cluster.onReply = (node, _, response) => {
      this.output.push(`${node.id} answers the client: ${JSON.stringify(response)}`);
    };
    this.cluster.startAll();
  }

  private stabilize(ids: readonly NodeId[]): void {
    const { cluster } = this;
    const among = (each: InFlight) => ids.includes(each.from) && ids.includes(each.to) && cluster.node(each.to).up;
    for (;;) {
      let busy = false;
      for (const id of ids) busy = cluster.sync(id) || busy;
      const index = cluster.messages.findIndex(among);
      if (index >= 0) cluster.deliver(index);
      else if (!busy) return;
    }
  }

  /** Each node's log according to its trace, for `status`. */
  private readonly logs = new Map<NodeId, { base: number; terms: number[] }>();

  private note(id: NodeId, step: BuiltInStep): void {
    const log = this.logs.get(id) ?? { base: 0, terms: [] };
    const terms = (entries: readonly { term: number }[]) => entries.map(({ term }) => term);
    if (step.name === 'InitState') this.logs.set(id, { base: step.snapshotIndex, terms: terms(step.log) });
    else if (step.name === 'InstallSnapshot') this.logs.set(id, { base: step.index, terms: terms(step.log) });
    else if (step.name === 'Append') {
      log.terms = [...log.terms.slice(0, step.from - 1 - log.base), ...terms(step.entries)];
    } else if (step.name === 'Compact') {
      this.logs.set(id, { base: step.index, terms: log.terms.slice(step.index - log.base) });
    } else if (step.name === 'Vote') this.votes.set(id, `${step.candidate} in ${step.term}`);
  }

  private describe(id: NodeId): string {
    const { core } = this.cluster.node(id);
    if (!core) return `${id}: down`;
    const { role, term, commitIndex } = core.status();
    const { base, terms } = this.logs.get(id) ?? { base: 0, terms: [] };
    const entries = terms.map((entryTerm, offset) => `${base + offset + 1}/${entryTerm}`).join(' ');
    const vote = this.votes.get(id) ?? 'none';
    const behind = base > 0 ? `(snapshot to ${base}) ` : '';
    return `${id}: ${role}, term ${term}, last vote ${vote}, commit ${commitIndex}, log ${behind}${entries || 'empty'}`;
  }
}

function onLink({ from, to }: InFlight, link: string): boolean {
  return `${from}->${to}` === link;
}

/** One line for a step; undefined for steps that the transcript omits. */
function describeStep(step: BuiltInStep): string | undefined {
  switch (step.name) {
    case 'Receive':
    case 'Durable':
    case 'UseConfiguration':
      return undefined;
    case 'InitState':
      return `starts in term ${step.term} with ${step.snapshotIndex + step.log.length} entries`;
    case 'UpdateTerm':
      return `enters term ${step.term}`;
    case 'BecomeFollower':
      return `becomes follower in term ${step.term}, leader ${step.leader ?? 'unknown'}`;
    case 'BecomePreCandidate':
      return `asks whether it could win term ${step.term + 1}`;
    case 'BecomeCandidate':
      return `becomes candidate of term ${step.term}`;
    case 'BecomeLeader':
      return `becomes leader of term ${step.term} with the votes of ${step.voters.join(' ')}`;
    case 'Vote':
      return `votes for ${step.candidate} in term ${step.term}`;
    case 'Append':
      return `appends ${range(step.from, step.entries)}`;
    case 'AdvanceCommit':
      return `commits to ${step.commitIndex}`;
    case 'Apply':
      return `applies ${range(step.from, step.entries)}`;
    case 'Compact':
      return `drops its log up to ${step.index}`;
    case 'InstallSnapshot':
      return `installs a snapshot of ${step.index}/${step.term}`;
    case 'TransferLeadership':
      return `begins to hand its leadership over to ${step.target}`;
    case 'ResumeLeadership':
      return 'takes requests again';
    case 'Send':
      return `-> ${step.to}: ${describeMessage(step.message as RaftMessage)}`;
  }
}

function describeMessage(message: RaftMessage): string {
  const { type, term } = message;
  switch (type) {
    case 'RequestVote':
      return `${message.preVote ? 'pre-vote' : 'vote'} for term ${term}? log ends at ${message.lastLogIndex}/${message.lastLogTerm}${message.transfer ? ', told by its leader' : ''}`;
    case 'RequestVoteResponse':
      return `${message.preVote ? 'pre-vote' : 'vote'} ${message.granted ? 'granted' : 'refused'}, term ${term}`;
    case 'AppendEntries': {
      const entries = range(message.prevLogIndex + 1, message.entries) || 'nothing';
      return `AppendEntries term ${term}, after ${message.prevLogIndex}/${message.prevLogTerm}: ${entries}; commit ${message.leaderCommit}`;
    }
    case 'AppendEntriesResponse':
      return message.success
        ? `accepted, term ${term}, match ${message.matchIndex}`
        : `rejected, term ${term}, conflict of term ${message.conflictTerm} from ${message.conflictIndex}`;
    case 'InstallSnapshot':
      return `InstallSnapshot term ${term}, ${message.lastIncludedIndex}/${message.lastIncludedTerm}, from character ${message.offset}${message.done ? ', last chunk' : ''}`;
    case 'TimeoutNow':
      return `campaign now, term ${term}`;
    case 'InstallSnapshotResponse':
      return `snapshot ${message.lastIncludedIndex} ${message.installed ? 'installed' : `wanted from character ${message.nextOffset}`}, term ${term}`;
  }
}

function range(from: number, entries: readonly { readonly term: number }[]): string {
  return entries.map(({ term }, offset) => `${from + offset}/${term}`).join(' ');
}
