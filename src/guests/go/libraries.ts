import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { makeFolder } from '../../core/reading/files.js';

const DEBIAN_GOPATH = '/usr/share/gocode';

/** How to call `go`, so that it finds a program and its libraries. */
export interface LibraryLookup {
  readonly env: Readonly<Record<string, string>>;
  /** The flags, followed by the package. */
  readonly args: readonly string[];
  /** Debian packages that would provide the libraries but are not installed: "golang-etcd-server-dev 3.4.23". */
  readonly missing: readonly string[];
}

/**
 * Decides where Go finds a program's libraries.
 *
 * A `go.mod` may name Debian's package of each library, in a comment: `// Debian: golang-etcd-server-dev 3.4.23`. If all are
 * installed in those versions, the build needs no network. Otherwise Go loads modules as usual.
 *
 * @param scratch an empty folder that exists until the build has ended
 */
export async function findLibraries(folder: string, scratch: string): Promise<LibraryLookup> {
  const file = join(folder, 'go.mod');
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const wanted = [...text.matchAll(/\/\/ Debian: (\S+) (\S+)/g)];
  const missing: string[] = [];
  for (const [, name = '', version = ''] of wanted) {
    if (!(await isInstalled(name, version))) missing.push(`${name} ${version}`);
  }
  if (wanted.length === 0 || (missing.length > 0 && existsSync(join(folder, 'go.sum'))))
    return { env: {}, args: ['.'], missing };
  if (missing.length > 0) {
    // Go updates `go.mod` and writes checksums next to it. Give it a copy, because the program's folder may be
    // read-only.
    writeFileSync(join(scratch, 'go.mod'), text);
    const args = ['-mod=mod', `-modfile=${join(scratch, 'go.mod')}`, '.'];
    return { env: { GO111MODULE: 'on', GOWORK: 'off' }, args, missing };
  }
  const [, main = 'main'] = /^module (\S+)/m.exec(text) ?? [];
  const replaced = [...text.matchAll(/^replace (\S+) => (\.\S+)/gm)].map(([, name = '', path = '']) => ({
    name,
    path,
  }));
  for (const { name, path } of [{ name: main, path: '.' }, ...replaced]) {
    const link = join(scratch, 'src', name);
    makeFolder(dirname(link));
    symlinkSync(resolve(folder, path), link);
  }
  const env = { GO111MODULE: 'off', GOFLAGS: '', GOPATH: [scratch, DEBIAN_GOPATH].join(delimiter) };
  return { env, args: [main], missing };
}

async function isInstalled(name: string, version: string): Promise<boolean> {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: the format of dpkg-query
  const format = '--showformat=${db:Status-Status} ${source:Upstream-Version}';
  const { stdout } = await execa('dpkg-query', ['--show', format, name], { reject: false });
  return stdout?.split(/[+~]/)[0] === `installed ${version}`;
}
