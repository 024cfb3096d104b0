// `assay spec trace` reads traces of the network (spec/trace/README.md) and a run's log of Raft's messages. Both say the same.
import type { LogLine, LogListener, NodeFacts } from '../../contracts/message-log.js';
import { factsOfRaft, type RaftMessage, raftFieldsOf } from './facts.js';
import { type PartialStep, type PartialTraceEvent, TRACE_FORMAT } from './schema.js';

/** Shows an event of a trace of the network to a listener of logs. */
export function replayEvent(event: PartialTraceEvent, listener: LogListener<RaftMessage>): void {
  const { node, line: id, timeUs: sentUs = 0 } = event;
  if (event.name === 'Send') listener.sent([{ id, from: node, to: event.to, sentUs, ...factsOfRaft(event.message) }]);
  else if (event.name === 'Receive')
    listener.delivered([{ id, from: event.from, to: node, sentUs, ...factsOfRaft(event.message) }], event);
  else listener.noted(node, nodeFactsOf(event), event);
}

export function nodeFactsOf(step: PartialStep): NodeFacts {
  if (step.name === 'InitState') {
    const holds = { slot: step.snapshotIndex, epoch: step.snapshotTerm };
    return { started: { mayHaveForgotten: step.joinedIndex !== undefined, holds } };
  }
  if (step.name === 'InstallSnapshot') return { fetchedIn: step.term };
  if (step.name === 'Durable') return { synced: { epoch: step.term, upTo: step.lastIndex } };
  if (step.name !== 'State') return {};
  const { term: epoch, votedFor, lastIndex: upTo, voters, possibleVoters } = step;
  return { recovered: { epoch, votedFor, upTo }, voters: voters && (voters[0] ?? []), possibleVoters };
}

/** Restates the lines of a log as those of a trace. The trace's schema checks them. */
export class LogConverter {
  private readonly messages = new Map<number, RaftMessage>();

  /** Undefined for a line that a trace does not have. */
  convert(line: LogLine): object | undefined {
    if ('format' in line) {
      const { protocol, nodes, durable, isStrict, quorums } = line;
      const network = { durable, namesProperties: true, isStrict, quorums };
      return { kind: 'header', format: TRACE_FORMAT, protocol, nodes, network };
    }
    if ('id' in line) {
      const message = line as RaftMessage;
      const { id, from: node, to, sentUs: timeUs, isFormer } = message;
      this.messages.set(id, message);
      return isFormer ? undefined : { kind: 'trace', timeUs, node, name: 'Send', to, message: raftFieldsOf(message) };
    }
    const event = { kind: 'trace', timeUs: line.timeUs };
    if (!('delivered' in line)) return { ...event, node: line.node, ...stepOf(line) };
    const sent = this.messages.get(line.delivered);
    return sent && { ...event, node: sent.to, name: 'Receive', from: sent.from, message: raftFieldsOf(sent) };
  }
}

function stepOf({ started, synced, fetchedIn, recovered, voters, possibleVoters }: NodeFacts): PartialStep {
  if (started) {
    const { slot: snapshotIndex, epoch: snapshotTerm } = started.holds ?? {};
    return { name: 'InitState', snapshotIndex, snapshotTerm, joinedIndex: started.mayHaveForgotten ? 0 : undefined };
  }
  if (synced) return { name: 'Durable', term: synced.epoch, lastIndex: synced.upTo };
  if (fetchedIn !== undefined) return { name: 'InstallSnapshot', term: fetchedIn };
  const { epoch: term, votedFor, upTo: lastIndex } = recovered ?? {};
  return { name: 'State', term, votedFor, lastIndex, voters: voters && [voters], possibleVoters };
}
