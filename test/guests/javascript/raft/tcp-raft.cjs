// A plain Raft server: JSON lines over one connection to each peer, and HTTP for clients.
//
//   tcp-raft.cjs ID NODES [MISTAKE [BATCH]]
//
// It is correct unless MISTAKE names one of the places below that ask `makes`. With BATCH, a leader begins its term with a
// no-op, and sends at most so many entries at once. `unmarked-pre-votes` is no mistake, but a design that the adapter does not map.
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');
const readline = require('node:readline');

const [me, all, mistake, batchText = '0'] = process.argv.slice(2);
const batch = Number(batchText);
const peers = all.split(',').filter((node) => node !== me);
const [PEER_PORT, CLIENT_PORT, ELECTION_MS, HEARTBEAT_MS] = [7000, 8080, 200, 50];

const stored = fs.existsSync('state') ? JSON.parse(fs.readFileSync('state', 'utf8')) : {};
let { term = 0, vote = null } = stored;
const { log = [{ term: 0 }] } = stored;
/** No mistake is made before the first entry, so that the cluster starts well. */
const makes = (name) => mistake === name && log.length > 1;
if (makes('forgets-vote')) vote = null;
if (makes('forgets-term')) term = log.at(-1).term;

let [role, committed, applied, timer] = ['follower', 0, 0, undefined];
let [votes, hasHeardLeader] = [new Set(), false];
const [next, match, values, waiting] = [{}, {}, new Map(), new Map()];
const last = () => log.length - 1;
const isQuorum = (count) => 2 * count > peers.length + (makes('half-is-enough') ? 0 : 1);

function sync(path) {
  const file = fs.openSync(path, 'r');
  fs.fsyncSync(file);
  fs.closeSync(file);
}

function store() {
  fs.writeFileSync('state.new', JSON.stringify({ term, vote, log }));
  sync('state.new');
  fs.renameSync('state.new', 'state');
  if (!makes('no-folder-sync')) sync('.');
}

const connections = new Map();

function onLines(socket, handle) {
  readline
    .createInterface({ input: socket })
    .on('line', (line) => handle(JSON.parse(line)))
    .on('error', () => {});
  socket.on('error', () => {});
}

function send(peer, message) {
  if (!connections.has(peer)) {
    const socket = net.connect(PEER_PORT, peer);
    socket.on('close', () => connections.delete(peer));
    onLines(socket, (answer) => receive(peer, answer));
    connections.set(peer, socket);
  }
  connections.get(peer).write(`${JSON.stringify({ ...message, term, from: me })}\n`);
}

function wait() {
  clearTimeout(timer);
  timer = setTimeout(campaign, ELECTION_MS * (1 + Math.random()));
}

function campaign(hasPreVotes = mistake !== 'unmarked-pre-votes') {
  wait();
  if (role === 'leader') return;
  const request = { type: 'RequestVote', lastLogIndex: last(), lastLogTerm: log.at(-1).term };
  if (!hasPreVotes) {
    [role, votes] = ['follower', new Set([me])];
    for (const peer of peers) send(peer, { ...request, trial: true });
    return;
  }
  [role, term, vote] = ['candidate', term + 1, makes('no-own-vote') ? null : me];
  votes = new Set(makes('keeps-votes') ? [me, ...votes] : [me]);
  store();
  for (const peer of peers) send(peer, request);
}

function lead() {
  role = 'leader';
  for (const peer of peers) [next[peer], match[peer]] = [log.length, (makes('keeps-match') && match[peer]) || 0];
  votes.clear();
  if (batch > 0) append({});
  peers.forEach(replicate);
}

function append(command) {
  log.push({ term, command });
  if (!makes('counts-unsynced-self')) return store();
  fs.writeFileSync('state.new', JSON.stringify({ term, vote, log }));
  const file = fs.openSync('state.new', 'r');
  fs.fsync(file, () => {
    fs.closeSync(file);
    store();
  });
}

function replicate(peer) {
  const prevLogIndex = next[peer] - 1;
  const previous = { prevLogIndex, prevLogTerm: log[prevLogIndex].term };
  const entries = log.slice(next[peer], batch > 0 ? next[peer] + batch : undefined);
  send(peer, { type: 'AppendEntries', ...previous, entries, leaderCommit: committed });
}

function commit() {
  for (let index = committed + 1; index <= last(); index++) {
    const copies = 1 + peers.filter((peer) => match[peer] >= index).length;
    if (isQuorum(copies) && (log[index].term === term || makes('commits-old-terms'))) committed = index;
  }
  apply();
}

function apply() {
  while (applied < committed) {
    const { term: ofEntry, command } = log[++applied];
    if ('value' in command) values.set(command.key, command.value);
    const client = waiting.get(applied);
    waiting.delete(applied);
    if (client?.term === ofEntry || makes('answers-by-index')) client?.answer(200, values.get(command.key) ?? null);
    else client?.answer(500, null);
  }
}

const HANDLERS = {
  RequestVote(from, { term: asked, lastLogIndex, lastLogTerm, trial }) {
    const byTerm = makes('compares-only-lengths') ? 0 : lastLogTerm - log.at(-1).term;
    const isUpToDate = (byTerm || (makes('compares-only-terms') ? 0 : lastLogIndex - last())) >= 0;
    if (trial) return { type: 'RequestVoteResponse', voteGranted: asked === term && isUpToDate, trial };
    const voteGranted = asked === term && isUpToDate && ((vote ?? from) === from || makes('votes-twice'));
    if (voteGranted) {
      vote = from;
      store();
      wait();
    }
    return { type: 'RequestVoteResponse', voteGranted };
  },
  RequestVoteResponse(from, { term: given, voteGranted, trial }) {
    if (trial) return void (role === 'follower' && voteGranted && isQuorum(votes.add(from).size) && campaign(true));
    const counts = (given === term || makes('counts-old-votes')) && role === 'candidate';
    if (counts && voteGranted && isQuorum(votes.add(from).size + (makes('half-elects') ? 0.5 : 0))) lead();
  },
  AppendEntries(_, { term: led, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    const refusal = { type: 'AppendEntriesResponse', success: false };
    if (led < term && !makes('obeys-old-leaders')) return refusal;
    [role, hasHeardLeader] = ['follower', true];
    if (makes('heartbeat-clears-vote')) vote = null;
    wait();
    if (makes('commits-before-check')) committed = Math.max(committed, Math.min(leaderCommit, last()));
    apply();
    if (prevLogIndex > last() || (log[prevLogIndex].term !== prevLogTerm && !makes('ignores-previous-term')))
      return refusal;
    for (const [at, entry] of entries.entries()) {
      const index = prevLogIndex + 1 + at;
      if (log[index]?.term === entry.term || (log[index] && makes('keeps-conflicts'))) continue;
      log.splice(index, log.length, entry);
    }
    if (entries.length > 0) store();
    const matchIndex = makes('acknowledges-own-log') ? last() : prevLogIndex + entries.length;
    committed = Math.max(committed, Math.min(leaderCommit, matchIndex));
    apply();
    return { type: 'AppendEntriesResponse', success: true, matchIndex };
  },
  AppendEntriesResponse(from, { term: given, success, matchIndex }) {
    if (role !== 'leader' || (given !== term && !makes('counts-old-acknowledgements'))) return;
    if (!success) {
      if (next[from] <= match[from] + 1) return;
      next[from]--;
      return void replicate(from);
    }
    match[from] = Math.max(match[from], makes('acknowledges-whole-log') ? last() : matchIndex);
    next[from] = Math.min(match[from], last()) + 1;
    commit();
  },
};

function receive(from, message) {
  if (message.term > term) {
    [role, term, vote] = ['follower', message.term, null];
    store();
  }
  return HANDLERS[message.type](from, message);
}

net
  .createServer((socket) =>
    onLines(socket, (request) => socket.write(`${JSON.stringify({ ...receive(request.from, request), term })}\n`)),
  )
  .listen(PEER_PORT);

const clients = http.createServer((request, response) => {
  const answer = (status, value) => response.writeHead(status).end(JSON.stringify(value));
  const [, kind, key, value] = request.url.split('/');
  if (kind === 'status') return answer(200, { role, term });
  if (role !== 'leader') return answer(421, null);
  if (kind === 'read' && makes('reads-locally')) return answer(200, values.get(key) ?? null);
  append({ key, ...(kind === 'write' && { value: Number(value) }) });
  waiting.set(last(), { term, answer });
  peers.forEach(replicate);
});

function serve() {
  if (clients.listening) return;
  if (makes('serves-only-with-leader') && role !== 'leader' && !hasHeardLeader) setTimeout(serve, HEARTBEAT_MS);
  else clients.listen(CLIENT_PORT);
}

setInterval(() => role === 'leader' && peers.forEach(replicate), HEARTBEAT_MS);
wait();
serve();
