// The witness as a program that reads and writes the lines of `lines.ts`. It checks what such a node may rely on: whole
// lines, timers and its folder.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const TICK_MS = 20;
/** Node rounds times to whole milliseconds. */
const ROUNDING_MS = 2;

const heard = {};
const highest = {};
const wrong = [];
const values = new Map();
let overtaken = 0;
let ticks = 0;
let peers = [];

const records = existsSync('log') ? readFileSync('log', 'utf8').split('\n').slice(0, -1) : [];
records.forEach((line, index) => {
  if (!line.startsWith(`${index + 1} `)) wrong.push(`record ${line} was at position ${index + 1}`);
});
const starts = records.filter((line) => line.endsWith('start')).length + 1;
let synced = records.length;
const record = (what) => appendFileSync('log', `${++synced} ${what}\n`, { flush: process.argv.includes('--sync') });
record('start');

function tick(dueMs) {
  const nowMs = performance.now();
  if (nowMs < dueMs - ROUNDING_MS) wrong.push(`a timer fired ${dueMs - nowMs} ms early`);
  ticks++;
  record('tick');
  for (const to of peers) console.log(JSON.stringify({ to, number: synced }));
  setTimeout(tick, TICK_MS, nowMs + TICK_MS);
}
tick(0);

/** A read without a key gets the testimony. */
function perform({ f, key, value }) {
  if (f === 'write') values.set(key, value);
  return key === undefined ? { starts, synced, ticks, heard, overtaken, wrong } : values.get(key);
}

createInterface({ input: process.stdin }).on('line', (text) => {
  const { from, number, asks, id, nodes, body } = JSON.parse(text);
  if (from !== undefined) {
    heard[from] = (heard[from] ?? 0) + 1;
    if (number < highest[from]) overtaken++;
    else highest[from] = number;
    return;
  }
  peers = nodes.filter((node) => node !== id);
  const status = { up: true, role: id === 'n1' ? 'leader' : 'follower', leader: 'n1', term: 1 };
  console.log(JSON.stringify({ answers: asks, body: body ? { type: 'ok', value: perform(body.operation) } : status }));
});
