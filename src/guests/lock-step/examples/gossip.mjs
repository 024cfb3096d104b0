#!/usr/bin/env node
// Maelstrom's workload g-set in lock-step: a node stores each element, and tells a random peer all that it has.
import { createInterface } from 'node:readline';

const say = (line) => console.log(JSON.stringify(line));
const elements = new Set();
let me;
let peers = [];
let gossipUs = null;

for await (const line of createInterface({ input: process.stdin })) {
  const { now_us: nowUs, seed, stored = [], message, woken } = JSON.parse(line);
  for (const element of stored) elements.add(element);
  if (message) {
    const { type, msg_id: id, ...body } = message.body;
    if (type === 'init') {
      [me, gossipUs] = [body.node_id, nowUs];
      peers = body.node_ids.filter((node) => node !== me);
    }
    for (const element of type === 'add' ? [body.element] : (body.elements ?? [])) {
      if (!elements.has(element)) say({ store: element });
      elements.add(element);
    }
    say({ sync: true }); // Before the answer: a power failure must not take it back.
    const answer = { type: `${type}_ok`, in_reply_to: id, ...(type === 'read' && { value: [...elements] }) };
    if (id !== undefined) say({ src: me, dest: message.src, body: answer });
  }
  if (woken) {
    gossipUs = nowUs + 100_000 + (seed % 200_000);
    const dest = peers[(seed >>> 20) % peers.length];
    if (dest) say({ src: me, dest, body: { type: 'gossip', elements: [...elements] } });
  }
  say({ idle: true, wake_us: gossipUs });
}
