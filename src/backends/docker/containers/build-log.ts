import { stripVTControlCharacters } from 'node:util';
import type { ProgressMessage } from '../engine/progress.js';

/** An instruction of a Dockerfile. Only the classic builder reports its index. */
export interface BuildStep {
  readonly index?: number;
  readonly instruction: string;
}

/** Collects the engine's progress messages for one build, from the classic builder or BuildKit. */
export class BuildLog {
  /** The step that failed, if the build fails. Undefined if none has begun. */
  step: BuildStep | undefined;
  /** Images that BuildKit could not get. */
  readonly missing = new Set<string>();
  /** Output by step, because BuildKit runs steps concurrently. The classic builder's output is under the empty key. */
  private readonly outputs = new Map<string, string>();
  private failed = '';

  /** The output that explains a failure. */
  get lines(): string[] {
    const lines = stripVTControlCharacters(this.outputs.get(this.failed) ?? '').split('\n');
    return lines.map((line) => line.trim()).filter((line) => line !== '');
  }

  add({ id, aux, stream = '' }: ProgressMessage): void {
    if (id === 'moby.buildkit.trace') this.addStatus(Buffer.from(String(aux), 'base64'));
    this.print('', stream);
    const [, number, instruction] = /^Step (\d+)\/\d+ : (.*)/i.exec(stream) ?? [];
    if (instruction !== undefined) this.step = { index: Number(number) - 1, instruction };
  }

  /**
   * Reads a `StatusResponse` of BuildKit's control.proto. Field 1 holds the vertexes (build steps), and field 3 their
   * logs.
   */
  private addStatus(status: Buffer): void {
    for (const [number, bytes] of fieldsOf(status)) {
      const fields = new Map(fieldsOf(bytes));
      const text = (field: number) => fields.get(field)?.toString() ?? '';
      if (number === 3) this.print(text(1), text(4));
      if (number === 1 && text(7) !== '' && !text(7).includes('context canceled')) this.fail(text(1), text(3));
    }
  }

  private fail(vertex: string, name: string): void {
    const image = /(?:load metadata|resolve image config) for (?:docker-image:\/\/)?(\S+)$/.exec(name)?.[1];
    if (image !== undefined) this.missing.add(image);
    this.step = { instruction: name.replace(/^\[.*?\] /, '') };
    this.failed = vertex;
  }

  private print(key: string, text: string): void {
    this.outputs.set(key, ((this.outputs.get(key) ?? '') + text).slice(-10_000));
  }
}

/**
 * The string and nested-message fields of a Protocol Buffers message, each with its field number. Numeric fields are
 * skipped.
 */
function fieldsOf(message: Buffer): [number, Buffer][] {
  const fields: [number, Buffer][] = [];
  let at = 0;
  const varint = (): number => {
    const byte = message[at++] ?? 0;
    return byte < 128 ? byte : byte - 128 + 128 * varint();
  };
  while (at < message.length) {
    const tag = varint();
    const value = varint();
    if (tag % 8 !== 2) continue;
    fields.push([tag >> 3, message.subarray(at, at + value)]);
    at += value;
  }
  return fields;
}
