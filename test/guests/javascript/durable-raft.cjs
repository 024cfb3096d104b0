#!/usr/bin/env node
// A Raft for Maelstrom's workload lin-kv that keeps its state in files. It is correct unless `--bug` plants one of these:
//
//   no-fsync         the log is written, but not synced
//   no-folder-sync   term and vote replace their file by a rename, but the folder is not synced
//   two-writes       the vote and then the term are stored, each safely, in a file of its own
const fs = require('node:fs');
const { parseArgs } = require('node:util');

const { values: flags } = parseArgs({
  args: process.argv.slice(2),
  options: { bug: { type: 'string' }, 'election-ms': { type: 'string', default: '300' } },
});
const { bug } = flags;
if (bug && !['no-fsync', 'no-folder-sync', 'two-writes'].includes(bug)) throw new Error(`there is no bug ${bug}`);
const ELECTION_MS = Number(flags['election-ms']);
const BATCH = 64;

function sync(path) {
  const file = fs.openSync(path, 'r');
  fs.fsyncSync(file);
  fs.closeSync(file);
}

function replace(name, value) {
  fs.writeFileSync(`${name}.new`, JSON.stringify(value));
  sync(`${name}.new`);
  fs.renameSync(`${name}.new`, name);
  if (bug !== 'no-folder-sync') sync('.');
}

const load = (name, otherwise) => (fs.existsSync(name) ? JSON.parse(fs.readFileSync(name, 'utf8')) : otherwise);

let [term, vote] = bug === 'two-writes' ? [load('term', 0), load('vote', null)] : load('state', [0, null]);

function promise(newTerm, newVote) {
  if (bug === 'two-writes') {
    replace('vote', newVote);
    replace('term', newTerm);
  } else replace('state', [newTerm, newVote]);
  [term, vote] = [newTerm, newVote];
}

// Each line of the file is an entry with its index. It replaces the entries from there on.
const log = [{ term: 0 }];

function recover() {
  fs.appendFileSync('log', '');
  let length = 0;
  for (const line of fs.readFileSync('log', 'latin1').split('\n').slice(0, -1)) {
    // A power failure may leave holes in what was not synced.
    if (line.includes('\0')) break;
    const [index, entry] = JSON.parse(line);
    log.splice(index, log.length, entry);
    length += line.length + 1;
  }
  fs.truncateSync('log', length);
  // A killed process may have left changes that are not durable yet.
  sync('log');
  sync('.');
}

function store(index, entries) {
  fs.appendFileSync('log', entries.map((entry, at) => `${JSON.stringify([index + at, entry])}\n`).join(''));
  if (bug !== 'no-fsync') sync('log');
  log.splice(index, log.length, ...entries);
}

let me, peers, leader, timer;
let role = 'follower';
let [committed, applied, lastId] = [0, 0, 0];
let votes, next, match;
const values = new Map();
const unstored = [];
const last = () => log.length - 1;
const isMajority = (count) => 2 * count > peers.length + 1;

function send(dest, body, src = me) {
  process.stdout.write(`${JSON.stringify({ src, dest, body: { msg_id: ++lastId, ...body } })}\n`);
}

const answer = ({ src, body }, fields) => send(src, { ...fields, in_reply_to: body.msg_id });

function become(newRole) {
  if (role !== newRole) console.error(`${me} becomes ${newRole} in term ${term}`);
  role = newRole;
}

function wait() {
  clearTimeout(timer);
  timer = setTimeout(campaign, ELECTION_MS * (1 + Math.random()));
}

function campaign() {
  wait();
  if (role === 'leader') return;
  promise(term + 1, me);
  become('candidate');
  leader = undefined;
  votes = new Set();
  peers.forEach(canvass);
  count(me);
}

function canvass(peer) {
  if (votes.has(peer)) return;
  send(peer, { type: 'request_vote', term, last_log_index: last(), last_log_term: log[last()].term });
}

function count(voter) {
  if (!isMajority(votes.add(voter).size)) return;
  become('leader');
  leader = me;
  next = Object.fromEntries(peers.map((peer) => [peer, log.length]));
  match = Object.fromEntries(peers.map((peer) => [peer, 0]));
  propose({});
}

function propose(entry) {
  if (unstored.push(entry) > 1) return;
  // Requests that have piled up share one sync.
  setTimeout(() => {
    const entries = unstored.splice(0).map((each) => ({ term, ...each }));
    if (role !== 'leader') return;
    store(log.length, entries);
    peers.forEach(replicate);
    commit();
  }, 1);
}

function replicate(peer) {
  const before = next[peer] - 1;
  const entries = log.slice(before + 1, before + 1 + BATCH);
  const previous = { prev_log_index: before, prev_log_term: log[before].term };
  send(peer, { type: 'append_entries', term, ...previous, entries, leader_commit: committed });
}

function commit() {
  for (let index = committed + 1; index <= last(); index++) {
    const copies = 1 + peers.filter((peer) => match[peer] >= index).length;
    if (log[index].term === term && isMajority(copies)) committed = index;
  }
  apply();
}

function apply() {
  while (applied < committed) {
    const entry = log[++applied];
    const result = entry.op && execute(entry.op);
    if (result && role === 'leader' && entry.term === term) answer({ src: entry.client, body: entry.op }, result);
  }
}

function execute({ type, key, value, from, to }) {
  if (type !== 'write' && !values.has(key)) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: values.get(key) };
  if (type === 'cas' && values.get(key) !== from) return { type: 'error', code: 22 };
  values.set(key, type === 'cas' ? to : value);
  return { type: `${type}_ok` };
}

function serve(message) {
  const { src, body } = message;
  if (role === 'leader') propose({ client: src, op: body });
  else if (leader && !body.forwarded) send(leader, { ...body, forwarded: 1 }, src);
  else answer(message, { type: 'error', code: 11 });
}

const HANDLERS = {
  read: serve,
  write: serve,
  cas: serve,
  init(message) {
    me = message.body.node_id;
    peers = message.body.node_ids.filter((id) => id !== me);
    answer(message, { type: 'init_ok' });
    // Raft §5.1: servers retry their requests.
    setInterval(() => role !== 'follower' && peers.forEach(role === 'leader' ? replicate : canvass), ELECTION_MS / 4);
    wait();
  },
  request_vote(message) {
    const { src, body } = message;
    const isUpToDate = (body.last_log_term - log[last()].term || body.last_log_index - last()) >= 0;
    const grants = body.term === term && (vote ?? src) === src && isUpToDate;
    if (grants) {
      promise(term, src);
      wait();
    }
    answer(message, { type: 'request_vote_res', term, vote_granted: grants });
  },
  request_vote_res({ src, body }) {
    if (role === 'candidate' && body.term === term && body.vote_granted) count(src);
  },
  append_entries(message) {
    const { src, body } = message;
    const { prev_log_index: before, entries } = body;
    if (body.term === term) {
      become('follower');
      leader = src;
      wait();
    }
    if (body.term < term || log[before]?.term !== body.prev_log_term) {
      const hint = Math.max(0, Math.min(last(), before - 8));
      return answer(message, { type: 'append_entries_res', term, success: false, hint });
    }
    const fresh = entries.findIndex((entry, at) => log[before + 1 + at]?.term !== entry.term);
    if (fresh >= 0) store(before + 1 + fresh, entries.slice(fresh));
    committed = Math.max(committed, Math.min(body.leader_commit, before + entries.length));
    apply();
    answer(message, { type: 'append_entries_res', term, success: true, match_index: before + entries.length });
  },
  append_entries_res({ src, body }) {
    if (role !== 'leader' || body.term !== term) return;
    if (body.success) match[src] = Math.max(match[src], body.match_index);
    next[src] = Math.max(match[src], body.success ? 0 : Math.min(body.hint, next[src] - 1)) + 1;
    commit();
  },
};

function receive(message) {
  if (message.body.term > term) {
    promise(message.body.term, null);
    become('follower');
    leader = undefined;
  }
  HANDLERS[message.body.type](message);
}

recover();
let unread = '';
process.stdin.setEncoding('utf8').on('data', (text) => {
  const lines = (unread + text).split('\n');
  unread = lines.pop();
  for (const line of lines) receive(JSON.parse(line));
});
