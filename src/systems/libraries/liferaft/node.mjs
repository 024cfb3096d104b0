// A key-value store on the unmodified library, with its own log. It speaks Maelstrom's protocol, and takes its options as JSON.
import Raft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
// The library's default, leveldown, is a native module. Its own tests run on this one too.
import memdown from 'memdown';

const { argv, stdin, stdout, stderr } = globalThis.process;
const { electionTimeoutMs, heartbeatMs } = JSON.parse(argv[2]);
const ERRORS = { unavailable: 11, noSuchKey: 20, mismatch: 22 };

const store = new Map();
/** The requests of clients whose commands are not committed yet, by the id in the command. */
const waiting = new Map();
let commands = 0;
let raft;

function send(dest, body) {
  stdout.write(`${JSON.stringify({ src: raft.address, dest, body })}\n`);
}

function reply({ src, body }, answer) {
  send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...answer });
}

/** The library answers a packet of an old term with a promise, which every transport turns into `{}`. */
function sendPacket(dest, packet) {
  if (packet) send(dest, { type: packet.type?.replace(' ', '_') ?? 'empty', packet });
}

function start(address, nodes) {
  const timing = { 'election min': electionTimeoutMs, 'election max': 2 * electionTimeoutMs, heartbeat: heartbeatMs };
  raft = new Raft(address, { ...timing, Log, adapter: memdown });
  for (const node of nodes) raft.join(node, (packet) => sendPacket(node, packet));
  raft.on('state change', () => stderr.write(`${Raft.states[raft.state]} in term ${raft.term}\n`));
  raft.on('commit', (command) => {
    stderr.write(`applies ${JSON.stringify(command)}\n`);
    const answer = apply(command);
    if (waiting.has(command.id)) reply(waiting.get(command.id), answer);
    waiting.delete(command.id);
  });
}

function apply({ type, key, value, from, to }) {
  if (type === 'write') store.set(key, value);
  else if (type === 'append') store.set(key, [...(store.get(key) ?? []), value]);
  else if (!store.has(key)) return { type: 'error', code: ERRORS.noSuchKey };
  else if (type === 'read') return { value: store.get(key) };
  else if (store.get(key) === from) store.set(key, to);
  else return { type: 'error', code: ERRORS.mismatch };
  return {};
}

/** Reads go through the log too. */
function propose(request) {
  if (raft.state !== Raft.LEADER) return reply(request, { type: 'error', code: ERRORS.unavailable });
  const { type, key, value, from, to } = request.body;
  const id = `${raft.address}-${++commands}`;
  waiting.set(id, request);
  return raft.command({ id, type, key, value, from, to });
}

function handle(message) {
  const { src, body } = message;
  if (body.packet) raft.emit('data', body.packet, (answer) => sendPacket(src, answer));
  else if (body.type === 'init') {
    start(body.node_id, body.node_ids);
    reply(message, {});
  } else if (body.type === 'status') {
    const { state, term, log } = raft;
    reply(message, { role: Raft.states[state], term, commit_index: log.committedIndex });
  } else propose(message);
}

let rest = '';
stdin.setEncoding('utf8').on('data', (text) => {
  const lines = (rest + text).split('\n');
  rest = lines.pop();
  for (const line of lines) handle(JSON.parse(line));
});
