#!/usr/bin/env node
// A key-value store on Multi-Paxos ("Paxos Made Simple", §3). Nodes exchange JSON lines on port 7000, and clients use HTTP on 8080.
// It is correct unless MISTAKE names one of the textbook mistakes that `makes` asks for.
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');

const me = process.env.NODE;
const nodes = process.env.NODES.split(',');
const peers = nodes.filter((node) => node !== me);
const makes = (mistake) => process.env.MISTAKE === mistake;
const [HEARTBEAT_MS, ELECTION_MS] = [100, 500];

// A ballot is [round, node].
const compare = (one, other) => one[0] - other[0] || one[1] - other[1];
const isQuorum = (count) => 2 * count > nodes.length || (makes('half-is-enough') && 2 * count === nodes.length);

// The acceptor's state. Each line of the file is a promise or an acceptance.
let promised = [0, 0];
const accepted = new Map();
const file = fs.openSync('log', 'a+');

function store(record, syncs) {
  fs.writeSync(file, `${JSON.stringify(record)}\n`);
  if (syncs) fs.fsyncSync(file);
}

function recover() {
  let length = 0;
  for (const line of fs.readFileSync('log', 'latin1').split('\n').slice(0, -1)) {
    // A power failure may leave zeros in what was not synced.
    if (line.includes('\0')) break;
    const record = JSON.parse(line);
    if (record.slot) accepted.set(record.slot, record);
    else promised = record.ballot;
    length += line.length + 1;
  }
  fs.ftruncateSync(file, length);
  fs.fsyncSync(file);
  fs.fsyncSync(fs.openSync('.', 'r'));
}

function promise(ballot) {
  if (compare(ballot, promised) <= 0) return;
  if (!makes('forgets-promise')) store({ ballot }, !makes('promise-unsynced'));
  promised = ballot;
}

function accept(entry) {
  if (!makes('accepting-keeps-promise')) promise(entry.ballot);
  if (!makes('forgets-acceptance')) store(entry, !makes('acceptance-unsynced'));
  accepted.set(entry.slot, entry);
}

// The learner's state. A restarted node learns it again from the leader.
const chosen = new Map();
const values = new Map();
let applied = 0;

function learn(slot, value) {
  if (!chosen.has(slot)) chosen.set(slot, value);
  while (chosen.has(applied + 1)) {
    const command = chosen.get(++applied);
    if (command) values.set(command.key, command.value);
    writes.get(command?.id)?.(200);
  }
  serveReads();
}

// The proposer's state.
let role = 'follower';
let [ballot, highest] = [promised, promised];
let [nextSlot, beat] = [1, 0];
let timer;
let promises = [];
let reads = [];
const proposals = new Map();
const writes = new Map();

function follow() {
  role = 'follower';
  proposals.clear();
  for (const { answer } of reads.splice(0)) answer(421);
  clearTimeout(timer);
  timer = setTimeout(campaign, ELECTION_MS * (1 + Math.random()));
}

function campaign() {
  follow();
  role = 'candidate';
  const isReused = makes('reuses-ballot') && ballot[0] === 0 && promised[1] === nodes.indexOf(me) + 1;
  ballot = isReused ? promised : [Math.max(promised[0], highest[0]) + 1, nodes.indexOf(me) + 1];
  promise(ballot);
  promises = [{ from: me, entries: acceptedFrom(applied + 1) }];
  tick();
}

const acceptedFrom = (first) => [...accepted.values()].filter(({ slot }) => slot >= first);

/** Proposes again the value of the highest ballot for each open slot, and a no-op for each hole. */
function lead() {
  role = 'leader';
  clearTimeout(timer);
  const heard = promises.filter(({ from }) => !makes(from === me ? 'ignores-own-acceptances' : 'proposes-own-value'));
  const reported = heard.flatMap(({ entries }) => entries);
  reported.sort((one, other) => compare(one.ballot, other.ballot) * (makes('takes-lowest-ballot') ? -1 : 1));
  const found = new Map(reported.map(({ slot, value }) => [slot, value]));
  const last = Math.max(applied, ...found.keys());
  for (nextSlot = applied + 1; nextSlot <= last && (found.has(nextSlot) || !makes('stops-at-hole')); )
    propose(found.get(nextSlot) ?? null);
  tick();
}

function propose(value) {
  const slot = nextSlot++;
  proposals.set(slot, { value, backers: [] });
  for (const peer of peers) send(peer, { type: 'Accept', ballot, slot, value });
  accept({ ballot, slot, value });
  HANDLERS.Accepted({ from: me, ballot, slot });
}

/** Sends heartbeats, and repeats the requests that may have been lost. */
function tick() {
  beat++;
  for (const peer of peers) {
    if (role === 'candidate') send(peer, { type: 'Prepare', ballot, fromSlot: applied + 1 });
    if (role !== 'leader') continue;
    send(peer, { type: 'Heartbeat', ballot, beat });
    for (const [slot, { value, backers }] of proposals)
      if (!backers.includes(peer)) send(peer, { type: 'Accept', ballot, slot, value });
  }
}

/** A read waits for all earlier proposals, and for a quorum that answers a later heartbeat. */
function serveReads() {
  const isReady = ({ slot, backers }) => applied >= slot && (isQuorum(backers.size) || makes('reads-locally'));
  for (const { key, answer } of reads.filter(isReady)) answer(200, values.get(key));
  reads = reads.filter((read) => !isReady(read));
}

function refuses({ from, ballot: theirs }) {
  if (compare(theirs, promised) >= 0) return false;
  send(from, { type: 'Nack', ballot: promised });
  return true;
}

const isCurrent = (message) => compare(message.ballot, ballot) === 0;

const HANDLERS = {
  Prepare(message) {
    if (refuses(message)) return;
    promise(message.ballot);
    follow();
    send(message.from, { type: 'Promise', ballot: message.ballot, entries: acceptedFrom(message.fromSlot) });
  },
  Promise(message) {
    if (role !== 'candidate' || !(isCurrent(message) || makes('counts-old-promises'))) return;
    if (promises.some(({ from }) => from === message.from) && !makes('counts-promises-twice')) return;
    if (isQuorum(promises.push(message))) lead();
  },
  Accept(message) {
    const { from, ballot, slot, value } = message;
    if (!makes('accepts-old-ballots') && refuses(message)) return;
    accept({ ballot, slot, value });
    follow();
    send(from, { type: 'Accepted', ballot, slot });
  },
  Accepted(message) {
    const { from, slot } = message;
    const { value, backers } = proposals.get(slot) ?? {};
    if (!backers || !(isCurrent(message) || makes('counts-old-acceptances'))) return;
    if (backers.includes(from) && !makes('counts-acceptances-twice')) return;
    if (!isQuorum(backers.push(from)) && !makes('commits-alone')) return;
    proposals.delete(slot);
    for (const peer of peers) send(peer, { type: 'Chosen', slot, value });
    learn(slot, value);
  },
  Nack(message) {
    if (compare(message.ballot, highest) > 0) highest = message.ballot;
    if (role !== 'follower' && compare(message.ballot, ballot) > 0) follow();
  },
  Heartbeat(message) {
    if (refuses(message)) return;
    if (compare(message.ballot, highest) > 0) highest = message.ballot;
    follow();
    send(message.from, { type: 'Alive', ballot: message.ballot, beat: message.beat, applied });
  },
  Alive(message) {
    if (role !== 'leader' || !isCurrent(message)) return;
    for (let slot = message.applied + 1; slot <= Math.min(applied, message.applied + 200); slot++)
      send(message.from, { type: 'Chosen', slot, value: chosen.get(slot) });
    for (const read of reads) if (message.beat > read.beat) read.backers.add(message.from);
    serveReads();
  },
  Chosen: ({ slot, value }) => learn(slot, value),
};

const connections = new Map();

function send(peer, message) {
  if (!connections.has(peer)) {
    const socket = net.connect({ host: peer, port: 7000, noDelay: true }).on('error', () => {});
    connections.set(peer, socket);
    socket.on('close', () => connections.delete(peer)).resume();
  }
  connections.get(peer).write(`${JSON.stringify({ ...message, from: me })}\n`);
}

function onPeer(socket) {
  let unread = '';
  socket.on('error', () => {}).setEncoding('utf8');
  socket.on('data', (text) => {
    const lines = (unread + text).split('\n');
    unread = lines.pop();
    for (const message of lines.map((line) => JSON.parse(line))) HANDLERS[message.type](message);
  });
}

/** GET /status, GET /read?key=K and GET /write?key=K&value=V. Only the leader serves; the others answer 421. */
function onClient(request, response) {
  const { pathname, searchParams } = new URL(request.url, 'http://node');
  const [key, value, id] = [searchParams.get('key'), Number(searchParams.get('value')), `${ballot} ${Math.random()}`];
  const answer = (status, body = null) => {
    writes.delete(id);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
  if (pathname === '/status') answer(200, { role, commitIndex: applied });
  else if (pathname === '/read' && role !== 'leader' && makes('follower-reads-locally')) answer(200, values.get(key));
  else if (role !== 'leader') answer(421);
  else if (pathname === '/write') {
    writes.set(id, answer);
    propose({ id, key, value });
  } else {
    reads.push({ key, answer, beat, slot: nextSlot - 1, backers: new Set([me]) });
    tick();
    serveReads();
  }
}

recover();
follow();
setInterval(tick, HEARTBEAT_MS);
net.createServer(onPeer).listen(7000);
http.createServer(onClient).listen(8080);
