import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

/** Adds to the trace of a sample run a message from n1 in each millisecond. Those to n5 are lost. */
export function addMessages(folder: string, seconds: number, text = ''): void {
  const events = Array.from({ length: seconds * 1000 }, (_, round) => {
    const [timeUs, to] = [round * 1000, `n${2 + (round % 4)}`];
    const message = { type: `Ping${text}`, round };
    const arrival = { timeUs: timeUs + 2500, node: to, name: 'Receive', from: 'n1', message };
    return [{ timeUs, node: 'n1', name: 'Send', to, message }, ...(to === 'n5' ? [] : [arrival])];
  });
  const lines = events.flat().map((event) => `${JSON.stringify({ kind: 'trace', ...event })}\n`);
  appendFileSync(join(folder, 'trace.ndjson'), lines.join(''));
}
