import { findRegistryTrouble } from '../../backends/releases/registry-trouble.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { LibraryLookup } from './libraries.js';
import { unsupportedToolchainError } from './overlay.js';
import type { Toolchain } from './toolchain.js';

const LINES_SHOWN = 20;

const BY_TAG = 'Put that code behind `//go:build !wasip1`, and a portable replacement behind `//go:build wasip1`.';

/** Advice for errors of the Go compiler. The first entry that matches Go's output is shown. */
const HINTS: readonly { readonly says: RegExp; readonly wayOut: string }[] = [
  {
    says: /go\.mod file not found|cannot find main module/,
    wayOut: 'Make the program a module: `go mod init NAME` in the root folder of the program.',
  },
  {
    says: /no required module provides|missing go\.sum entry/,
    wayOut: 'Run `go mod tidy` in the root folder of the program.',
  },
  {
    says: /reading https?:/,
    wayOut: 'Go cannot load a module. Run `go mod download` where a proxy is reachable, or `replace` it in go.mod.',
  },
  {
    says: /flag provided but not defined|is not supported on wasip1/,
    wayOut: 'Remove the build flag that Go rejects.',
  },
  {
    says: /undefined: \S*(mmap|munmap|madvise|msync)|\/(b?bolt|badger|mmap-go)\b.*undefined/i,
    wayOut: `WASI has no mmap, so bolt, bbolt and Badger do not compile. For the simulator, store the data in plain files. ${BY_TAG}`,
  },
  {
    says: /build constraints exclude all Go files|cgo|C source files not allowed/i,
    wayOut: `That package is for other operating systems, or needs cgo, which WASI lacks. Use a package in pure Go. ${BY_TAG}`,
  },
  {
    says: /undefined: (syscall|unix)\./,
    wayOut: `WASI lacks this part of Unix, just as it lacks file locks and socket options. ${BY_TAG}`,
  },
];

/** The error for a failed `go` command, with advice. */
export function failureOf(
  folder: string,
  stderr: string,
  { missing }: LibraryLookup,
  toolchain: Toolchain,
): AssayError {
  const said = stderr.trim().split('\n').slice(0, LINES_SHOWN).join('\n');
  if (/^# (net|syscall)$/m.test(stderr))
    return unsupportedToolchainError(
      toolchain,
      `Go's standard library does not compile with Assay's changes:\n${said}`,
    );
  const trouble = missing.length === 0 && findRegistryTrouble('go', stderr.split('\n'));
  if (trouble) {
    const wayOut = `${trouble.wayOut} Or run \`go mod download\` where a proxy is reachable, or \`replace\` the module in go.mod.`;
    return new AssayError('bad-file', `Go cannot compile ${folder}, because ${trouble.why}:\n${said}`, wayOut);
  }
  const names = missing.map((each) => each.split(' ')[0]).join(' ');
  const wayOut =
    missing.length > 0
      ? `The build needs Debian's ${missing.join(' and ')} (\`apt-get install ${names}\`), or a module proxy (GOPROXY).`
      : (HINTS.find(({ says }) => says.test(stderr))?.wayOut ??
        `Fix the errors that Go reports. If a normal Go build works, some files need another operating system or cgo. ${BY_TAG}`);
  return new AssayError('bad-file', `Go cannot compile ${folder} for WASI:\n${said}`, wayOut);
}

export function notMainPackageError(folder: string): AssayError {
  return new AssayError(
    'bad-file',
    `${folder} has a library, not a program`,
    'Name the folder that contains `package main`, such as ./cmd/server.',
  );
}
