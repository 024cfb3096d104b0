import type { LogLine } from '../../crashes/log-line.js';
import type { OverloadFinding } from '../../lines/findings.js';

const FILE_MB = 100;

/** Keeps a server from filling the disk. When the second file is full, the engine drops the first. */
export const LOG_CONFIG = { Type: 'json-file', Config: { 'max-size': `${FILE_MB}m`, 'max-file': '2' } };

/** What the engine's file has for each line besides its text. */
const FRAME_BYTES = 70;

/** A run stores so much of a log's end. */
const STORED_BYTES = 20_000_000;

/** Whether a log fills a file, so that the engine may have dropped an earlier one. */
export function fillsFile(log: readonly LogLine[]): boolean {
  const bytes = log.reduce((sum, { text }) => sum + FRAME_BYTES + Buffer.byteLength(JSON.stringify(text)), 0);
  // The engine escapes more characters than JavaScript does.
  return bytes >= 0.8 * FILE_MB * 1e6;
}

export function unsearchedLog(machine: string): OverloadFinding {
  const text = `${machine} logged so much that Docker may have dropped lines before Assay could search them for panics. Lower the log level, or shorten the run`;
  return { kind: 'long-log', makesUnknown: true, text };
}

/** The end of a log that a run stores. */
export function storedPart(log: readonly LogLine[]): readonly LogLine[] {
  let bytes = 0;
  const lastLeftOut = log.findLastIndex(({ text }) => {
    bytes += FRAME_BYTES + text.length;
    return bytes > STORED_BYTES;
  });
  return log.slice(lastLeftOut + 1);
}
