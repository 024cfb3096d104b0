import { openSync, writeSync } from 'node:fs';
const [ids, inFlight, file] = [['a', 'b', 'c'], [], openSync(process.argv[2] ?? 'trace.ndjson', 'w')];
const write = (line) => writeSync(file, `${JSON.stringify(line)}\n`);
const recorded = ['starts', 'roles', 'appends', 'commits', 'sends', 'receives'];
write({ kind: 'header', format: 'assay-trace/1', protocol: 'raft', nodes: ids, recorded });
class Node {
  constructor(id) {
    Object.assign(this, { id, term: 0, votedFor: null, log: [], commit: 0, votes: new Set() });
    this.trace('InitState', { term: 0, votedFor: null, snapshotIndex: 0, snapshotTerm: 0, log: [] });
  }
  trace = (name, fields) => write({ kind: 'trace', node: this.id, name, ...fields });
  termAt = (index) => (index === 0 ? 0 : this.log[index - 1]?.term);
  toOthers = (type, fields) => ids.filter((id) => id !== this.id).forEach((id) => this.send(id, type, fields));
  send(to, type, fields) {
    const message = { type, term: this.term, ...fields };
    this.trace('Send', { to, message });
    inFlight.push({ from: this.id, to, message });
  }
  append(from, entries) {
    this.log.splice(from - 1, Infinity, ...entries);
    this.trace('Append', { term: this.term, from, entries: entries.map(({ term }) => ({ term })) });
  }
  campaign() {
    Object.assign(this, { term: this.term + 1, votedFor: this.id, votes: new Set([this.id]) });
    this.trace('BecomeCandidate', { term: this.term });
    this.toOthers('RequestVote', { lastLogIndex: this.log.length, lastLogTerm: this.termAt(this.log.length) });
  }
  receive(from, message) {
    this.trace('Receive', { from, message });
    if (message.term > this.term) {
      Object.assign(this, { term: message.term, votedFor: null });
      this.trace('UpdateTerm', { term: this.term });
    }
    if (message.term === this.term) this[message.type](from, message);
  }
  RequestVote(from, { lastLogIndex: index, lastLogTerm: term }) {
    const own = this.termAt(this.log.length);
    const granted = (this.votedFor ?? from) === from && (term > own || (term === own && index >= this.log.length));
    if (granted) this.trace('Vote', { term: this.term, candidate: (this.votedFor = from) });
    this.send(from, 'RequestVoteResponse', { granted });
  }
  RequestVoteResponse(from, { granted }) {
    if (!granted || this.votes.add(from).size !== 2) return;
    this.trace('BecomeLeader', { term: this.term });
    this.append(this.log.length + 1, [{ term: this.term, command: 'hello' }]);
    const [prevLogIndex, entries] = [this.log.length - 1, this.log.slice(-1)];
    this.toOthers('AppendEntries', { prevLogIndex, prevLogTerm: this.termAt(prevLogIndex), entries, leaderCommit: this.commit });
  }
  AppendEntries(from, { prevLogIndex, prevLogTerm, entries }) {
    const success = this.termAt(prevLogIndex) === prevLogTerm;
    if (success) this.append(prevLogIndex + 1, entries);
    this.send(from, 'AppendEntriesResponse', { success, matchIndex: prevLogIndex + entries.length });
  }
  AppendEntriesResponse(_from, { success, matchIndex: index }) {
    if (success && index > this.commit) this.trace('AdvanceCommit', { commitIndex: (this.commit = index), leader: true });
  }
}
const nodes = Object.fromEntries(ids.map((id) => [id, new Node(id)]));
nodes.a.campaign();
for (let next = inFlight.shift(); next; next = inFlight.shift()) nodes[next.to].receive(next.from, next.message);
