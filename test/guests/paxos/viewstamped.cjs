#!/usr/bin/env node
// A key-value store on "Viewstamped Replication Revisited", §4.1 to §4.3. It has no disk: an empty file only tells a restart
// from the first start. Nodes exchange JSON lines on port 7000, and clients use HTTP on 8080.
// It is correct unless MISTAKE names one of the mistakes that `makes` asks for.
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');

const me = process.env.NODE;
const nodes = process.env.NODES.split(',');
const peers = nodes.filter((node) => node !== me);
const makes = (mistake) => process.env.MISTAKE === mistake;
const [TICK_MS, TIMEOUT_MS] = [100, 700];
const QUORUM = Math.floor(nodes.length / 2) + 1;

let status = fs.existsSync('started') && !makes('skips-recovery') ? 'recovering' : 'normal';
fs.fsyncSync(fs.openSync('started', 'w'));
fs.fsyncSync(fs.openSync('.', 'r'));

let [view, lastNormal, log, committed, heardMs] = [0, 0, [], 0, Date.now()];
/** By sender: the last message of each kind that counts in this view. */
let [acknowledged, suspecting, offers] = [new Map(), new Set(), new Map()];
const responses = new Map();
const nonce = Math.random();
const values = new Map();
const waiting = new Map();

const primaryOf = (number) => nodes[number % nodes.length];
const leads = () => status === 'normal' && primaryOf(view) === me;
const acknowledge = () => send(primaryOf(view), { type: 'PrepareOk', view, op: log.length });

function commit(upTo) {
  for (const { id, key, value } of log.slice(committed, upTo)) {
    committed++;
    if (value !== undefined) values.set(key, value);
    waiting.get(id)?.(200, values.get(key));
  }
}

function enter(number, next) {
  [view, status, heardMs] = [number, next, Date.now()];
  [acknowledged, suspecting, offers] = [new Map(), new Set(), new Map()];
}

function beginViewChange(number) {
  enter(number, 'view-change');
  broadcast({ type: 'StartViewChange', view });
}

function adopt(state) {
  enter(state.view, 'normal');
  [lastNormal, log] = [view, state.log];
  commit(state.committed);
}

/** Whether a primary's message fits this node's view and log. If the node is behind, it asks for the state. */
function follows({ from, view: theirs }, needed) {
  const isInView = theirs === view && status === 'normal';
  if (isInView) heardMs = Date.now();
  if (isInView && needed <= log.length) return true;
  if (theirs >= view) send(from, { type: 'GetState', view: theirs });
  return false;
}

const HANDLERS = {
  Prepare(message) {
    if (!follows(message, message.op - 1)) return;
    if (message.op > log.length) log.push(message.operation);
    acknowledge();
    commit(message.committed);
  },
  PrepareOk({ from, view: theirs, op }) {
    if (theirs !== view || !leads()) return;
    acknowledged.set(from, Math.max(op, acknowledged.get(from) ?? 0));
    commit([...acknowledged.values()].sort((one, other) => other - one)[QUORUM - 2] ?? 0);
  },
  Commit(message) {
    if (!follows(message, message.op)) return;
    acknowledge();
    commit(message.committed);
  },
  GetState({ from, view: theirs }) {
    if (theirs === view && leads()) send(from, { type: 'StartView', view, log, committed });
  },
  StartViewChange({ from, view: theirs }) {
    if (theirs > view) beginViewChange(theirs);
    if (theirs !== view || status !== 'view-change' || suspecting.add(from).size < QUORUM - 1) return;
    const offer = { type: 'DoViewChange', view, log, lastNormal, committed };
    if (primaryOf(view) === me) HANDLERS.DoViewChange({ ...offer, from: me });
    else send(primaryOf(view), offer);
  },
  DoViewChange(offer) {
    if (offer.view > view) beginViewChange(offer.view);
    if (offer.view !== view || status !== 'view-change') return;
    if (offers.set(offer.from, offer).size < QUORUM || !offers.has(me)) return;
    const all = [...offers.values()];
    const [best] = all.sort((one, other) => other.lastNormal - one.lastNormal || other.log.length - one.log.length);
    adopt({ ...best, committed: Math.max(...all.map((each) => each.committed)) });
    broadcast({ type: 'StartView', view, log, committed });
  },
  StartView(state) {
    const isNews = state.view > view || (state.view === view && (status !== 'normal' || state.log.length > log.length));
    if (!isNews) return;
    adopt(state);
    acknowledge();
  },
  Recovery({ from, nonce }) {
    if (status === 'normal') send(from, { type: 'RecoveryResponse', view, nonce, ...(leads() && { log, committed }) });
  },
  RecoveryResponse(response) {
    if (status !== 'recovering' || response.nonce !== nonce || makes('never-recovers')) return;
    if (responses.set(response.from, response).size < QUORUM && !makes('recovers-from-one')) return;
    const latest = Math.max(...[...responses.values()].map((each) => each.view));
    const state = responses.get(primaryOf(latest));
    if (state?.view === latest && state.log) adopt(state);
  },
};

function tick() {
  if (status === 'recovering') broadcast({ type: 'Recovery', nonce });
  else if (leads()) broadcast({ type: 'Commit', view, op: log.length, committed });
  else if (Date.now() - heardMs > TIMEOUT_MS) beginViewChange(view + 1);
  else if (status === 'view-change') broadcast({ type: 'StartViewChange', view });
}

const connections = new Map();

function send(peer, message) {
  if (!connections.has(peer)) {
    const socket = net.connect({ host: peer, port: 7000, noDelay: true }).on('error', () => {});
    connections.set(peer, socket);
    socket.on('close', () => connections.delete(peer)).resume();
  }
  connections.get(peer).write(`${JSON.stringify({ ...message, from: me })}\n`);
}

function broadcast(message) {
  for (const peer of peers) send(peer, message);
}

function onPeer(socket) {
  let unread = '';
  socket.on('error', () => {}).setEncoding('utf8');
  socket.on('data', (text) => {
    const lines = (unread + text).split('\n');
    unread = lines.pop();
    for (const message of lines.map((line) => JSON.parse(line)))
      if (status !== 'recovering' || message.type === 'RecoveryResponse') HANDLERS[message.type](message);
  });
}

/** GET /status, GET /read?key=K and GET /write?key=K&value=V. Only the primary serves; the others answer 421. */
function onClient(incoming, response) {
  const { pathname, searchParams } = new URL(incoming.url, 'http://node');
  const id = `${me} ${Math.random()}`;
  const answer = (code, body = null) => {
    waiting.delete(id);
    response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
  if (pathname === '/status') return answer(200, { role: leads() ? 'leader' : 'follower', commitIndex: committed });
  if (!leads()) return answer(421);
  const value = pathname === '/write' ? Number(searchParams.get('value')) : undefined;
  const operation = { id, key: searchParams.get('key'), value };
  waiting.set(id, answer);
  broadcast({ type: 'Prepare', view, op: log.push(operation), operation, committed });
}

setInterval(tick, TICK_MS);
net.createServer(onPeer).listen(7000);
http.createServer(onClient).listen(8080);
