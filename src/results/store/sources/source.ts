import { createReadStream, statSync } from 'node:fs';
import { decompressed } from '../../../core/reading/decompress.js';
import { readBytes } from '../../../core/reading/read-bytes.js';

/** Bytes that can be read more than once: a file, an archive's entry, or standard input. */
export interface ByteSource {
  /** Name for messages. */
  readonly name: string;
  readonly size: number;
  /** The key to which all operations in the file belong, if a run has a file for each key. */
  readonly key?: string;
  /** Whether Jepsen's folder `independent/` lies beside the file. */
  readonly hasKeys?: boolean;
  /** The `jepsen.log` of the same run, which records its options. */
  readonly log?: ByteSource;
  /** The `results.edn` of the same run. */
  readonly results?: ByteSource;
  /** All bytes from the beginning, decompressed. */
  bytes(): AsyncIterable<Uint8Array>;
}

/** A file, or a pipe such as a shell's `<(…)`. What was read from a pipe is kept in memory. */
export function fileSource(path: string): ByteSource {
  const { size, ...stats } = statSync(path);
  const isPipe = (stats.mode & 0o170000) === 0o010000;
  return isPipe ? kept(path, createReadStream(path)) : { name: path, size, bytes: () => readBytes(path) };
}

export function standardInput(): ByteSource {
  return kept('standard input', process.stdin);
}

/** Buffers a stream in memory, because the stream can be read only once and a source must be readable again. */
function kept(name: string, stream: AsyncIterable<Uint8Array>): ByteSource {
  const pieces: Uint8Array[] = [];
  const rest = stream[Symbol.asyncIterator]();
  async function* raw(): AsyncGenerator<Uint8Array> {
    for (let index = 0; ; index++) {
      if (index === pieces.length) {
        const next = await rest.next();
        if (next.done) return;
        pieces.push(next.value);
      }
      yield pieces[index] as Uint8Array;
    }
  }
  return { name, size: Number.POSITIVE_INFINITY, bytes: () => decompressed(raw(), name) };
}
