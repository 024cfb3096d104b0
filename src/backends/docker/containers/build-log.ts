import { stripVTControlCharacters } from 'node:util';
import { protobufFields } from '../../../core/reading/protobuf-fields.js';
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
    const { 1: vertexes = [], 3: logs = [] } = protobufFields(status).bytes;
    const textsOf = (message: Buffer) => protobufFields(message).bytes.map((values) => values?.at(-1)?.toString());
    for (const { 1: vertex = '', 4: text = '' } of logs.map(textsOf)) this.print(vertex, text);
    for (const { 1: vertex = '', 3: name = '', 7: error = '' } of vertexes.map(textsOf))
      if (error !== '' && !error.includes('context canceled')) this.fail(vertex, name);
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
