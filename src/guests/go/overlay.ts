import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import type { Toolchain } from './toolchain.js';

/**
 * A function of Go's standard library to replace. The original gets the suffix `OfGo`, and our version takes its name.
 */
interface Edit {
  /** The text between `func` and the parameters. */
  readonly name: string;
  /** Parameters and body of our version. If absent, our version is in the package's file in `overlay/`. */
  readonly by?: string;
  /** The first and last minor version of Go 1 that have this function. Default: all versions. */
  readonly since?: number;
  readonly until?: number;
}

/**
 * The signature and body of a function that ignores a socket option. Those options have no effect here: the simulator
 * always sends at once, and its buffers have a fixed size.
 */
const ignored = (type: string) => `(*netFD, ${type}) error { return nil }`;
const SET_IDLE = '(fd *netFD, idle time.Duration) error { return assaySetIdle(fd, idle) }';

const EDITS: Readonly<Record<string, readonly Edit[]>> = {
  net: [
    { name: 'socket' },
    { name: '(ln *TCPListener) accept' },
    { name: '(r *Resolver) lookupHost' },
    { name: '(r *Resolver) lookupIP' },
    { name: 'setKeepAlive' },
    { name: 'setKeepAlivePeriod', by: SET_IDLE, until: 22 },
    { name: 'setKeepAliveIdle', by: SET_IDLE, since: 23 },
    { name: 'setKeepAliveInterval', by: ignored('time.Duration'), since: 23 },
    { name: 'setKeepAliveCount', by: ignored('int'), since: 23 },
    { name: 'setNoDelay', by: ignored('bool') },
    { name: 'setLinger', by: ignored('int') },
    { name: 'setReadBuffer', by: ignored('int') },
    { name: 'setWriteBuffer', by: ignored('int') },
  ],
  syscall: [{ name: '(e Errno) Error' }, { name: 'Sysctl' }],
};

/** The arguments of `go list` that print the files for {@link deriveOverlay}. */
export const GO_LIST_ARGUMENTS = ['-f', '{{range .GoFiles}}{{$.ImportPath}}/{{.}}\n{{end}}', ...Object.keys(EDITS)];

/** File contents by path, relative to the toolchain's `src`. */
export type Overlay = ReadonlyMap<string, string>;

/**
 * Changes copies of the toolchain's own files, so that `net` uses the simulator's streams. Lines keep their numbers.
 *
 * @param files the paths below `src` of the packages' files for WASI
 * @throws AssayError `unsupported` if a function is not where it should be
 */
export function deriveOverlay(
  toolchain: Pick<Toolchain, 'root' | 'version' | 'minor'>,
  files: readonly string[],
): Overlay {
  const { root, minor } = toolchain;
  const overlay = new Map<string, string>();
  const originals = new Map(files.map((file) => [file, readFileSync(join(root, 'src', file), 'utf8')]));
  const textOf = (file: string) => overlay.get(file) ?? (originals.get(file) as string);
  for (const [folder, edits] of Object.entries(EDITS)) {
    let ours = readFileSync(new URL(`overlay/${folder}.go`, import.meta.url), 'utf8');
    for (const { name, by, since = 0, until = minor } of edits) {
      if (minor < since || minor > until) continue;
      const head = `\nfunc ${name}(`;
      const [file, other] = files.filter((each) => each.startsWith(`${folder}/`) && textOf(each).includes(head));
      if (file === undefined || other !== undefined) {
        throw unsupportedToolchainError(
          toolchain,
          `its package ${folder} has ${file ? 'more than one' : 'no'} \`func ${name}\``,
        );
      }
      overlay.set(file, textOf(file).replace(head, `\nfunc ${name}OfGo(`));
      if (by !== undefined) ours += `\nfunc ${name}${by}\n`;
    }
    overlay.set(`${folder}/assay.go`, ours);
  }
  return overlay;
}

/** @returns the file for Go's flag `-overlay` */
export function writeOverlay(overlay: Overlay, root: string, scratch: string): string {
  const replacements = [...overlay].map(([file, text]) => {
    const copy = join(scratch, file.replace('/', '-'));
    writeFileSync(copy, text);
    return [join(root, 'src', file), copy];
  });
  const list = join(scratch, 'overlay.json');
  writeFileSync(list, JSON.stringify({ Replace: Object.fromEntries(replacements) }));
  return list;
}

export function unsupportedToolchainError({ version }: Pick<Toolchain, 'version'>, reason: string): AssayError {
  return new AssayError(
    'unsupported',
    `Assay cannot add the simulator's networking to ${version}: ${reason}`,
    'Assay was tested with go1.21 to go1.26. Choose one of these versions, for example with GOTOOLCHAIN=go1.26.3, or update Assay.',
  );
}
