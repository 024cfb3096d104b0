import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { sourceMapComment } from '../../core/typescript/hooks.js';
import type { CodeFile, ProgramFiles } from './code.js';
import { type InspectorCommand, SCOPES_GLOBAL } from './inspector-commands.js';
import type { ScriptProcess } from './process.js';
import type { SyscallReply } from './worker/messages.js';
import { ScriptWorker } from './worker/script-worker.js';

/** With its `eval`, V8 keeps all variables of the file, and not only those that its functions use. */
const ADD_SCOPE = `;(globalThis.${SCOPES_GLOBAL} ??= []).push(function atTheMoment(next) { if (next) next(); else debugger; eval(''); });`;

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** The processes of one node, for Node's inspector. They share a worker, so that a client stays attached over restarts. */
export class InspectedScript {
  private readonly idle: ScriptWorker[] = [];
  private worker: ScriptWorker | undefined;

  /** Whether there is a worker to attach to. A process that spins or outgrows its memory takes its worker along. */
  get hasWorker(): boolean {
    return this.worker?.thread.isDead === false;
  }

  /** Call before the process's first turn. */
  adopt(process: ScriptProcess): void {
    process.takeWorker = (code, limits) => {
      this.worker = ScriptWorker.take(inspectable(code, process.sources), limits, this.idle);
      this.worker.thread.isInspected = true;
      return this.worker;
    };
  }

  /** @returns the inspector's address, while it listens */
  order(order: InspectorCommand): string | undefined {
    if (!this.hasWorker) return undefined;
    return (this.worker?.thread.ask({ ofInspector: order } satisfies SyscallReply) as string) || undefined;
  }

  /** Call when the last process has ended. */
  dispose(): void {
    for (const worker of this.idle.splice(0)) worker.terminate();
  }
}

/** @param sources the paths of the program's own files, the main module first */
export function inspectable({ hash, files }: ProgramFiles, sources: readonly string[]): ProgramFiles {
  const root = sources[0]?.slice(0, -(files[0] as CodeFile).name.length);
  const prepared = (file: CodeFile): CodeFile => {
    const { name, format, text } = file;
    const path = root + name;
    if (!sources.includes(path) || format === 'json' || format === 'native') return file;
    // No line moves. A module may await forever at its top level, and CommonJS may begin with 'use strict'.
    const withScope = format === 'module' ? ADD_SCOPE + text.replace(/^#!.*/, '') : `${text}\n${ADD_SCOPE}`;
    return { ...file, text: withScope + mapOf(file, path) };
  };
  return { hash: `${hash} inspected`, files: files.map(prepared) };
}

/** The comment that leads from a file in the node's folder to its source on this machine. */
function mapOf({ text, lines }: CodeFile, path: string): string {
  const url = pathToFileURL(path);
  const own = /^\/\/# sourceMappingURL=(\S+)\s*$/m.exec(text)?.[1];
  if (own !== undefined) return `\n//# sourceMappingURL=${new URL(own, url)}`;
  const numbers = lines ?? text.split('\n').map((_, at) => at + 1);
  const mappings = numbers.map((line, at) => `AA${vlq(line - (numbers[at - 1] ?? 1))}A`).join(';');
  const sourcesContent = [readFileSync(path, 'utf8')];
  return sourceMapComment(JSON.stringify({ version: 3, sources: [url.href], sourcesContent, names: [], mappings }));
}

/** A number as source maps write it (ECMA-426 §6). */
function vlq(number: number): string {
  let digits = '';
  let left = number < 0 ? 1 - 2 * number : 2 * number;
  for (; left >= 32; left >>= 5) digits += BASE64[32 | (left & 31)];
  return digits + BASE64[left];
}
