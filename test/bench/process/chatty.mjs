// A node of `echo` that also sends RATE messages a second to the other nodes. Usage: node chatty.mjs RATE
import { createInterface } from 'node:readline';

const rate = Number(process.argv[2]);
const send = (src, dest, body) => process.stdout.write(`${JSON.stringify({ src, dest, body })}\n`);

function chat(id, others) {
  const startMs = performance.now();
  let sent = 0;
  setInterval(() => {
    for (; sent < (rate * (performance.now() - startMs)) / 1000; sent++) {
      send(id, others[sent % others.length], { type: 'gossip', msg_id: sent, values: [sent, sent + 1, sent + 2] });
    }
  }, 1);
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === 'gossip') return;
  send(dest, src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, echo: body.echo });
  if (body.type !== 'init') return;
  const others = body.node_ids.filter((node) => node !== dest);
  chat(dest, others);
});
