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
let value = null;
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

createInterface({ input: process.stdin }).on('line', (text) => {
  const [verb, node, number, written] = text.split(' ');
  if (verb === 'hear') {
    heard[node] = (heard[node] ?? 0) + 1;
    if (Number(number) < highest[node]) overtaken++;
    else highest[node] = Number(number);
    return;
  }
  peers = ['n1', 'n2', 'n3'].filter((other) => other !== node);
  if (verb === 'write') value = JSON.parse(written);
  console.log(JSON.stringify({ answers: Number(number), value, starts, synced, ticks, heard, overtaken, wrong }));
});
