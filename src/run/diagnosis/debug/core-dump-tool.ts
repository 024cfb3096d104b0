import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { shellQuote } from '../../../core/kernel/quote.js';
import { makeFolder } from '../../../core/reading/files.js';
import { explainWriteErrors, requireNewFile } from '../../../core/reading/output-file.js';
import { dumpCore } from '../../../guests/linux/inspect/core.js';
import { type LiveProcess, liveProcessesOf } from '../../../guests/linux/inspect/programs.js';
import type { DebugTool } from './debug-tool.js';
import { inspectedNodes } from './inspected-nodes.js';

/** `--core`: writes a core of each node's program, or of that of `only`, and prints the commands that open it. */
export function coreDumpTool(folder: string, only: string | undefined, print: (line: string) => void): DebugTool {
  return {
    onStart: () => void explainWriteErrors('--core', folder, () => makeFolder(folder)),
    atMoment(_stop, replay) {
      const { inspectors, notes } = inspectedNodes(replay, only);
      const hints = new Set(notes);
      for (const [node, inspector] of inspectors) {
        const programs = liveProcessesOf(inspector).filter(({ isAside }) => !isAside);
        for (const program of programs) {
          const path = join(folder, `${node}${programs.length > 1 ? `-${program.id}` : ''}.core`);
          for (const file of [path, `${path}.exe`]) requireNewFile('--core', file);
          const { gdb, delve } = explainWriteErrors('--core', path, () => dumpCore(program, path));
          const megabytes = Math.ceil((statSync(path).blocks * 512) / 1e6);
          print(`${node}: ${path} is a core dump of ${nameOf(program)} (${megabytes} MB). Open it with:`);
          if (delve?.hasInformation) print(`    dlv ${delve.args.map(shellQuote).join(' ')}`);
          else if (delve) hints.add(lacksInformation(program));
          print(`    gdb ${gdb.map(shellQuote).join(' ')}`);
        }
      }
      for (const hint of hints) print(hint);
    },
  };
}

function nameOf({ executable, id }: LiveProcess): string {
  return `${basename(executable?.path ?? '')}, process ${id}`.replace(/^, /, '');
}

function lacksInformation({ executable }: LiveProcess): string {
  return `${executable?.path} has no debug information, which Delve needs. Build it without -ldflags='-s -w', or use --stacks.`;
}
