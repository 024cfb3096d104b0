import { describe, expect, it } from 'vitest';
import { liveLog } from '../../../../src/cli/maelstrom/live-log.js';
import { Journal } from '../../../../src/systems/maelstrom/journal.js';

describe('the live log', () => {
  it('prints whole lines of each node, however they are cut into pieces', () => {
    const lines: string[] = [];
    const { onStderr } = liveLog({ logStderr: true }, (line) => lines.push(line));
    for (const byte of Buffer.from('größe\r\n')) for (const node of ['n0', 'n1']) onStderr?.(node, Buffer.of(byte));
    expect(lines).toEqual(['n0 stderr: größe', 'n1 stderr: größe']);
  });

  it('does not collect a line without an end', () => {
    const lines: string[] = [];
    liveLog({ logStderr: true }, (line) => lines.push(line)).onStderr?.('n0', Buffer.alloc(20_000, 'x'));
    expect(lines).toHaveLength(1);
  });

  it.each([
    [{ logNetSend: true }, ['send']],
    [{ logNetRecv: true }, ['recv', 'recv']],
    [{ logStderr: true }, []],
  ] as const)('prints with %j a message that arrives twice as %j', (flags, events) => {
    const lines: string[] = [];
    const { onSave } = liveLog(flags, (line) => lines.push(line));
    const journal = new Journal({ save: (file, line) => onSave?.(file, line), note() {} });
    const message = { id: 7, src: 'n0', dest: 'n1', body: { type: 'hello' } };
    for (const event of ['sent', 'delivered', 'delivered'] as const) journal[event](0, { ...message, writer: 'n0' });
    expect(lines).toEqual(events.map((event) => expect.stringContaining(` ${event} ${JSON.stringify(message)}`)));
  });
});
