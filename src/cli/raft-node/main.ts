#!/usr/bin/env node
/** `assay-raft-node`: the reference Raft as a node of Maelstrom's protocol. See src/consensus/node/README.md. */
import { randomInt, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { crash, EXIT } from '../../consensus/node/exit.js';
import { stderrLog } from '../../consensus/node/log.js';
import { monotonicUs, RealClock } from '../../consensus/node/ports/clock.js';
import { FileDisk } from '../../consensus/node/ports/file-disk.js';
import { hostedNodeOf } from '../../consensus/node/start.js';
import { encodeTraceEvent, eventOfStep } from '../../core/history/trace-codec.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { Random } from '../../core/kernel/random.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import raft from '../../systems/raft.js';
import { type Arguments, readArguments, usage } from './arguments.js';
import { MaelstromNode, messageSchema } from './node.js';
import { StandardOutput } from './standard-output.js';

const log = stderrLog(undefined);

function serve({ options, trace, dataDir }: Arguments): void {
  const output = new StandardOutput();
  const node = new MaelstromNode({
    incarnation: randomUUID().slice(0, 13),
    write: (message) => output.write(JSON.stringify(message)),
    open: (id, nodes) => ({
      protocol: hostedNodeOf(raft).create({ id, nodes, random: new Random(randomInt(2 ** 32)), options }),
      ports: {
        clock: new RealClock(),
        disk: new FileDisk(folderOf(id, dataDir), { log, beforeWrite: () => output.flush() }),
        ...(trace && { trace: (step) => output.write(encodeTraceEvent(eventOfStep(monotonicUs(), id, step))) }),
        note: (text) => log('warn', text),
        refuse: (error) => log('fatal', `refuses to serve: ${error.message}`),
        fatal: (error) => {
          output.flush();
          crash(log, error);
        },
      },
    }),
  });
  createInterface({ input: process.stdin })
    .on('line', (line) => {
      if (line.trim() === '') return;
      const message = messageSchema.safeParse(tryOrUndefined(() => JSON.parse(line.trim())));
      if (message.success) node.receive(message.data);
      else log('warn', `ignored a line that is not a message: ${line.slice(0, 200)}`);
    })
    .on('close', () => {
      output.flush();
      process.exit(EXIT.stopped);
    });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => process.exit(EXIT.stopped));
}

/**
 * The node's data folder. It is never the working directory, which Maelstrom's nodes share with each other and with
 * earlier tests.
 */
function folderOf(id: NodeId, dataDir: string | undefined): string {
  if (dataDir !== undefined) return join(dataDir, id);
  if (process.env.ASSAY_DATA_DIR) return process.env.ASSAY_DATA_DIR;
  const folder = mkdtempSync(join(tmpdir(), 'assay-raft-node-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

process.on('uncaughtException', (error) => crash(log, error));
try {
  const words = process.argv.slice(2);
  if (words.includes('--help') || words.includes('-h')) console.log(usage());
  else serve(readArguments(words));
} catch (error) {
  if (!(error instanceof AssayError)) throw error;
  console.error(`assay-raft-node: ${error.message}. ${error.wayOut}`);
  process.exit(EXIT.badConfiguration);
}
