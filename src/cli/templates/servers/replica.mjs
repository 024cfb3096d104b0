// Stands in for your replica: registers over Streamlet (Chan and Shi, "Streamlet: Textbook Streamlined Blockchains").
// It signs nothing, so it tolerates only traitors that do not forge messages. Assay's traitors never do.
import { createHash } from 'node:crypto';
import { appendFileSync, fsyncSync, openSync, readFileSync, renameSync } from 'node:fs';
import http from 'node:http';
import net from 'node:net';

const [id, ...nodes] = process.argv.slice(2);
const QUORUM = nodes.length - Math.floor((nodes.length - 1) / 3);
const EPOCH_MS = 200;
const EPOCHS_OF_A_LEADER = 4;
const SILENCE_MS = 2000;
const [CLIENT_PORT, PEER_PORT] = [8080, 9090];
const FOLDER = '/assay/data';

/** Every proposal and vote that this node knows, as a line of JSON, with its epoch. The node forwards them all. */
const messages = new Map();
/** The messages that this node has not yet saved or forwarded. */
const news = [];
const subscribers = new Set();
const proposals = new Map();
const voters = new Map();
const GENESIS = { name: '', epoch: 0, height: 0 };
/** A block is stored here once the block and all its ancestors have a quorum of votes. */
const notarized = new Map([[GENESIS.name, GENESIS]]);
let longest = GENESIS;
let executed = GENESIS;
let votedEpoch = 0;

const registers = new Map();
const answers = new Map();
const waiting = new Map();

const hash = (text) => createHash('sha256').update(text).digest('hex').slice(0, 16);
const textOf = (lines) => lines.map((line) => `${line}\n`).join('');

function learn(lines) {
  for (const line of lines) {
    if (messages.has(line)) continue;
    const message = JSON.parse(line);
    messages.set(line, message.epoch);
    news.push(line);
    if (message.requests) proposals.set(hash(line), { ...message, name: hash(line) });
    else voters.set(message.block, new Set(voters.get(message.block)).add(message.by));
    if (message.by === id) votedEpoch = Math.max(votedEpoch, message.epoch);
  }
  for (const block of [...proposals.values()].sort((one, other) => one.epoch - other.epoch)) {
    const parent = notarized.get(block.parent);
    if (parent && voters.get(block.name)?.size >= QUORUM) notarize({ ...block, height: parent.height + 1 }, parent);
  }
}

function notarize(block, parent) {
  proposals.delete(block.name);
  notarized.set(block.name, block);
  if (block.height > longest.height) longest = block;
  // Three blocks of consecutive epochs make the middle block final.
  if (notarized.get(parent.parent)?.epoch === block.epoch - 2) execute(parent);
}

function execute(block) {
  if (block.height <= executed.height) return;
  execute(notarized.get(block.parent));
  executed = block;
  for (const request of block.requests) {
    if (answers.has(request.id)) continue;
    if (request.f === 'write') registers.set(request.key, request.value);
    answers.set(request.id, JSON.stringify({ value: registers.get(request.key) ?? null }));
    waiting.get(request.id)?.response.end(answers.get(request.id));
    waiting.delete(request.id);
  }
}

/** Votes once in each epoch, for a proposal that extends a longest notarized chain. */
function vote() {
  const epoch = Math.floor(Date.now() / EPOCH_MS);
  if (epoch <= votedEpoch) return;
  if (nodes[Math.floor(epoch / EPOCHS_OF_A_LEADER) % nodes.length] === id && waiting.size > 0) {
    const requests = [...waiting.values()].map(({ request }) => request);
    learn([JSON.stringify({ epoch, parent: longest.name, requests })]);
  }
  const fits = (block) => block.epoch === epoch && notarized.get(block.parent)?.height === longest.height;
  const block = [...proposals.values()].find(fits);
  if (block) learn([JSON.stringify({ epoch, block: block.name, by: id })]);
  // New messages are saved with the next vote, or after a whole epoch without a vote.
  if (block || epoch > votedEpoch + 1) passOn();
}

/** No vote leaves this node before the vote and all earlier messages are on disk. */
function passOn() {
  if (news.length === 0) return;
  const text = textOf(news.splice(0));
  appendFileSync(file, text);
  fsyncSync(file);
  for (const socket of subscribers) socket.write(text);
}

/** Receives a peer's messages from the last final block on. */
function subscribe(peer) {
  const socket = net.connect(PEER_PORT, peer);
  socket.write(`${executed.epoch}\n`);
  socket.setTimeout(SILENCE_MS, () => socket.destroy());
  socket.on('close', () => setTimeout(subscribe, EPOCH_MS, peer));
  onLines(socket, (lines) => {
    learn(lines);
    vote();
  });
}

function onLines(socket, use) {
  let rest = '';
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk) => {
    const lines = `${rest}${chunk}`.split('\n');
    rest = lines.pop();
    if (lines.length > 0) use(lines);
  });
  socket.setEncoding('utf8');
}

function isWhole(line) {
  try {
    return Boolean(JSON.parse(line).epoch);
  } catch {
    return false;
  }
}

// The last process may have died in the middle of a line, or before its sync, so rewrite the file.
learn(readFileSync(`${FOLDER}/messages`, { encoding: 'utf8', flag: 'a+' }).split('\n').filter(isWhole));
const file = openSync(`${FOLDER}/new`, 'w');
passOn();
renameSync(`${FOLDER}/new`, `${FOLDER}/messages`);
fsyncSync(openSync(FOLDER, 'r'));

function tick() {
  vote();
  setTimeout(tick, EPOCH_MS - (Date.now() % EPOCH_MS));
}
tick();
for (const peer of nodes) if (peer !== id) subscribe(peer);

const forPeers = net.createServer((socket) => {
  socket.on('close', () => subscribers.delete(socket));
  onLines(socket, ([finalEpoch]) => {
    passOn();
    socket.write(textOf([...messages.keys()].filter((line) => messages.get(line) > Number(finalEpoch))));
    subscribers.add(socket);
  });
});
forPeers.listen(PEER_PORT);

const forClients = http.createServer((incoming, response) => {
  response.setHeader('Content-Type', 'application/json');
  if (incoming.url === '/status') {
    const digest = hash(JSON.stringify([executed.name, ...registers]));
    return response.end(JSON.stringify({ index: executed.height, digest }));
  }
  let body = '';
  incoming.setEncoding('utf8').on('data', (chunk) => {
    body += chunk;
  });
  incoming.on('end', () => {
    const request = JSON.parse(body);
    if (answers.has(request.id)) return response.end(answers.get(request.id));
    waiting.set(request.id, { request, response });
    response.on('close', () => waiting.delete(request.id));
  });
});
forClients.listen(CLIENT_PORT);
console.log(`${id} is ready, and has executed ${executed.height} blocks`);
