// The tools are real, and their registries are folders.

import { once } from 'node:events';
import { appendFileSync, chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join, relative } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { findInPath } from '../../../src/backends/process/command.js';
import { buildRelease } from '../../../src/backends/releases/build-release.js';
import { watchBuilds } from '../../../src/core/modules/builds.js';
import { compileGo } from '../../../src/guests/go/compile.js';
import { copyProgram } from '../../../src/guests/go/staged.js';
import { nightly, sized } from '../../support/nightly.js';
import { temporaryFolder } from '../../support/program.js';
import { lack, lacksCargo, lacksGo } from '../../support/requirements.js';
import { zipOf } from '../../support/zip.js';

type Files = Record<string, string | Buffer>;

function folderWith(...parts: readonly Files[]): string {
  return withFiles(temporaryFolder(), ...parts);
}

function withFiles(folder: string, ...parts: readonly Files[]): string {
  for (const [path, content] of parts.flatMap(Object.entries)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** Each prints the version of its library. The manifest pins 1.1.0. */
const PROGRAMS = {
  go() {
    const manifestOf = (release: string) => `module example.com/lib\n${release === '1.2.0' ? 'go 1.999.0\n' : ''}`;
    const published = ['1.0.0', '1.1.0', '1.2.0'].map((release) => ({
      [`example.com/lib/@v/v${release}.info`]: `{"Version":"v${release}"}`,
      [`example.com/lib/@v/v${release}.mod`]: manifestOf(release),
      [`example.com/lib/@v/v${release}.zip`]: zipOf({
        [`example.com/lib@v${release}/go.mod`]: manifestOf(release),
        [`example.com/lib@v${release}/lib.go`]: `package lib\n\nconst Version = "${release}"\n`,
      }),
    }));
    const GOCACHE = execaSync('go', ['env', 'GOCACHE']).stdout;
    const env = {
      GOPROXY: `file://${folderWith(...published)}`,
      GOSUMDB: 'off',
      GOFLAGS: '-modcacherw',
      GOMODCACHE: temporaryFolder(),
      GOCACHE,
    };
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    const folder = folderWith({
      'go.mod': 'module mine\n\ngo 1.21\n\nrequire example.com/lib v1.1.0\n',
      'main.go': 'package main\n\nimport "example.com/lib"\n\nfunc main() { println(lib.Version) }\n',
    });
    execaSync('go', ['mod', 'tidy'], { cwd: folder });
    return { folder, package: 'example.com/lib', main: 'main.go', lock: 'go.sum' };
  },
  cargo() {
    const published = ['1.0.0', '1.1.0'].map((release) => ({
      [`${release}/Cargo.toml`]: `[package]\nname = "lib"\nversion = "${release}"\nedition = "2021"\n`,
      [`${release}/src/lib.rs`]: `pub const VERSION: &str = "${release}";\n`,
      [`${release}/.cargo-checksum.json`]: '{"files":{}}',
    }));
    const sources = `source.crates-io.replace-with = "here"\nsource.here.directory = "${folderWith(...published)}"\n`;
    vi.stubEnv('CARGO_HOME', folderWith({ 'config.toml': sources }));
    const folder = folderWith({
      'Cargo.toml':
        '[package]\nname = "server"\nversion = "0.0.0"\nedition = "2021"\n\n[dependencies]\nlib = { version = "=1.1.0" }\n',
      'src/main.rs': 'fn main() { eprintln!("{}", lib::VERSION) }\n',
    });
    execaSync('cargo', ['generate-lockfile'], { cwd: folder });
    return { folder, package: 'lib', main: 'src/main.rs', lock: 'Cargo.lock' };
  },
};

const LACKS = {
  go: await lacksGo(),
  cargo: await lacksCargo(),
  mvn: lack('maven', findInPath('mvn') ? undefined : 'there is no command `mvn`'),
};

const outputOf = async (built: Promise<string>): Promise<string> => (await execa(await built)).stderr;

/** The address of a mirror that answers every request with this status. */
async function mirrorAnswering(status: number): Promise<string> {
  const server = createServer((_, response) => response.writeHead(status).end()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A program for each tool, whose caches are empty, and whose only registry is at this URL. */
const BEHIND_MIRROR = {
  go(url: string) {
    for (const [name, value] of Object.entries({ GOPROXY: url, GOMODCACHE: temporaryFolder() }))
      vi.stubEnv(name, value);
    const main = 'package main\n\nimport _ "example.com/lib"\n\nfunc main() {}\n';
    return {
      folder: folderWith({ 'go.mod': 'module mine\n\ngo 1.21\n', 'main.go': main }),
      package: 'example.com/lib',
    };
  },
  cargo(url: string) {
    vi.stubEnv('CARGO_HOME', temporaryFolder());
    const folder = folderWith({
      'Cargo.toml': '[package]\nname = "server"\nversion = "0.0.0"\n\n[dependencies]\nlib = "1"\n',
      'src/main.rs': 'fn main() {}\n',
      '.cargo/config.toml': `net.retry = 0\nsource.crates-io.replace-with = "m"\nsource.m.registry = "sparse+${url}/"\n`,
    });
    return { folder, package: 'lib' };
  },
  mvn(url: string) {
    const names = '<groupId>a</groupId><artifactId>server</artifactId><version>1</version>';
    const folder = folderWith({
      'pom.xml': `<project><modelVersion>4.0.0</modelVersion>${names}</project>`,
      '.mvn/maven.config': `-s\n.mvn/settings.xml\n-gs\n.mvn/settings.xml\n-Dmaven.repo.local=${temporaryFolder()}\n`,
      '.mvn/settings.xml': `<settings><mirrors><mirror><id>m</id><mirrorOf>*</mirrorOf><url>${url}</url></mirror></mirrors></settings>`,
    });
    return { folder, package: 'a:lib' };
  },
};

for (const tool of ['go', 'cargo', 'mvn'] as const) {
  const cases = [
    ['http', 401, `answered ${tool} with 401 Unauthorized`],
    ['http', 403, `answered ${tool} with 403 Forbidden`],
    // The mirror speaks no TLS.
    ['https', 200, `the TLS connection of ${tool} to its registry failed`],
  ] as const;
  describe.skipIf(LACKS[tool] || process.platform !== 'linux')(`${tool} behind a mirror`, () => {
    function build(url: string): Promise<string> {
      vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
      for (const name of ['NO_PROXY', 'no_proxy']) vi.stubEnv(name, '127.0.0.1');
      return buildRelease({ ...BEHIND_MIRROR[tool](url), release: '1.0.0' });
    }

    // Each start of Maven costs seconds.
    it.each(tool === 'mvn' ? sized(cases.slice(0, 1), [...cases]) : cases)(
      'names the refusal over %s with %i',
      async (scheme, status, said) => {
        await expect(build(`${scheme}://${await mirrorAnswering(status)}`)).rejects.toThrow(said);
      },
    );

    (tool === 'mvn' ? nightly(it) : it)('says that it cannot connect', async () => {
      const server = createServer((request) => request.socket.destroy()).listen(0, '127.0.0.1');
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      await expect(build(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)).rejects.toThrow(
        `${tool} cannot reach its registry`,
      );
    });
  });
}

for (const tool of ['go', 'cargo'] as const) {
  describe.skipIf(LACKS[tool] || process.platform !== 'linux')(tool, () => {
    function setUp() {
      const program = PROGRAMS[tool]();
      vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
      return { ...program, build: (release: string) => buildRelease({ ...program, release }) };
    }

    it('builds two releases at once, shows its progress, and is not needed for them again', async () => {
      const { folder, lock, build } = setUp();
      const [steps, locked] = [[] as string[], readFileSync(join(folder, lock))];
      onTestFinished(watchBuilds(({ step = '' }) => steps.push(step)));
      const releases = ['1.0.0', '1.1.0', '1.0.0'];
      const built = await Promise.all(releases.map(build));
      expect(await Promise.all(built.map(async (file) => (await execa(file)).stderr))).toEqual(releases);
      expect(steps.join()).toContain('lib v1.0.0');
      expect(readFileSync(join(folder, lock))).toEqual(locked);
      vi.stubEnv('PATH', '/nowhere');
      expect(await Promise.all(releases.map(build))).toEqual(built);
    });

    it('builds again after a change, and quotes an error of the compiler', async () => {
      const { folder, main, build } = setUp();
      await build('1.1.0');
      appendFileSync(join(folder, main), 'nonsense\n');
      await expect(build('1.1.0')).rejects.toThrow(new RegExp(`${tool} failed:.*${main}`, 's'));
    });

    it('changes a writable copy of files that have no write bits', async () => {
      const { folder, lock, build } = setUp();
      const files = readdirSync(folder).filter((name) => name !== 'src');
      for (const name of files) chmodSync(join(folder, name), 0o444);
      const built = await build('1.0.0');
      // Root may write to any file, so the build alone shows too little.
      expect(statSync(join(dirname(built), 'source', lock)).mode & 0o777).toBe(0o644);
      expect((await execa(built)).stderr).toBe('1.0.0');
    });

    it('says that a version does not exist', async () => {
      await expect(setUp().build('1.9.9')).rejects.toMatchObject({
        message: expect.stringContaining('lib 1.9.9, because the registry does not serve that version'),
        wayOut: expect.stringContaining('--release'),
      });
    });
  });
}

function poseAsMac(): void {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => platform.mockRestore());
}

describe.skipIf(LACKS.cargo || process.platform !== 'linux')('a build with cargo', () => {
  it("has the README, the workspace, the crates beside it and cargo's settings, and is repeated for other flags", async () => {
    PROGRAMS.cargo();
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    const crate = (name: string) => `[package]\nname = "${name}"\nversion = "0.0.0"\nedition = "2021"\n`;
    const parts = 'include_str!("../README.md"), env!("WORD"), other::WORD, lib::VERSION, cfg!(mine)';
    const root = folderWith({
      'Cargo.toml': '[workspace]\nmembers = ["crates/*"]\n\n[workspace.dependencies]\nlib = "1"\n',
      '.cargo/config.toml': 'env.WORD = "configured"\n',
      'crates/other/Cargo.toml': crate('other'),
      'crates/other/src/lib.rs': 'pub const WORD: &str = "other";\n',
      'crates/server/Cargo.toml': `${crate('server')}[dependencies]\nlib.workspace = true\nother.path = "../other"\n`,
      'crates/server/README.md': 'read',
      'crates/server/src/main.rs': `fn main() { eprint!("{} {} {} {} {}", ${parts}) }\n`,
    });
    const output = () =>
      outputOf(buildRelease({ folder: join(root, 'crates/server'), package: 'lib', release: '1.0.0' }));
    expect(await output()).toBe('read configured other 1.0.0 false');
    vi.stubEnv('RUSTFLAGS', '--cfg mine');
    expect(await output()).toBe('read configured other 1.0.0 true');
    withFiles(root, { 'crates/server/README.md': 'again' });
    expect(await output()).toBe('again configured other 1.0.0 true');
  });
});

describe.skipIf(LACKS.go || process.platform !== 'linux')('a build with Go', () => {
  const PRINTS_WORD =
    'package main\n\nimport _ "example.com/lib"\n\nvar word = "plain"\n\nfunc main() { println(word) }\n';

  it('has embedded files, a package named target, and a module beside it', async () => {
    const { folder, package: name } = PROGRAMS.go();
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    const other = folderWith({ 'go.mod': 'module other\n', 'other.go': 'package other\n' });
    appendFileSync(join(folder, 'go.mod'), `require other v0.0.0\nreplace other => ${relative(folder, other)}\n`);
    withFiles(folder, {
      'target/target.go': 'package target\n\nimport _ "other"\n',
      '.texts/README.md': 'embedded',
      'main.go': `package main\n\nimport (_ "embed"; _ "mine/target"; _ "${name}")\n\n//go:embed .texts/README.md\nvar text string\n\nfunc main() { println(text) }\n`,
    });
    expect(await outputOf(buildRelease({ folder, package: name, release: '1.0.0' }))).toBe('embedded');
  });

  it('is repeated for other flags, from the environment or from `go env -w`', async () => {
    const program = { ...PROGRAMS.go(), release: '1.1.0' };
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    withFiles(program.folder, { 'main.go': PRINTS_WORD });
    const outputs = async () => [
      await outputOf(buildRelease(program)),
      await outputOf(compileGo(program.folder, { native: true })),
    ];
    vi.stubEnv('GOFLAGS', '-modcacherw -ldflags=-X=main.word=flagged');
    expect(await outputs()).toEqual(['flagged', 'flagged']);
    vi.stubEnv('GOFLAGS', undefined);
    for (const word of ['one', 'two']) {
      vi.stubEnv('GOENV', join(folderWith({ env: `GOFLAGS=-ldflags=-X=main.word=${word}\n` }), 'env'));
      expect(await outputs()).toEqual([word, word]);
    }
  });

  it('needs no later toolchain than the release does', async () => {
    const { folder, package: name } = PROGRAMS.go();
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    vi.stubEnv('GOTOOLCHAIN', 'local');
    const manifest = readFileSync(join(folder, 'go.mod'), 'utf8');
    withFiles(folder, { 'go.mod': manifest.replace(/^go .*/m, 'go 1.999.0') });
    const build = (release: string) => buildRelease({ folder, package: name, release });
    for (const release of ['1.0.0', '1.1.0']) expect(await outputOf(build(release))).toBe(release);
    await expect(build('1.2.0')).rejects.toThrow(/your toolchain is too old.*lib@v1\.2\.0 requires go >= 1\.999/s);
  });

  it("of a library's node drops the pinned release's requirements for an older toolchain", async () => {
    const { folder, package: module } = PROGRAMS.go();
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    vi.stubEnv('GOTOOLCHAIN', 'local');
    // The pinned release has another module path, which no registry has here.
    withFiles(folder, { 'go.mod': 'module mine\n\ngo 1.999.0\n\nrequire example.com/lib/v2 v2.0.0\n' });
    const layouts = [{ module, has: 'package lib' }];
    const library = { module, release: '1.0.0', imported: module, layouts, variants: [], isDebians: false };
    expect(await outputOf(compileGo(folder, { library, native: true }))).toBe('1.0.0');
  });

  it('is refused if another module raises the release', async () => {
    const program = { ...PROGRAMS.go(), release: '1.0.0' };
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    const other = folderWith({
      'go.mod': 'module example.com/other\n\nrequire example.com/lib v1.1.0\n',
      'other.go': 'package other\n',
    });
    const requirement = `require example.com/other v1.0.0\nreplace example.com/other => ${other}\n`;
    appendFileSync(join(program.folder, 'go.mod'), requirement);
    writeFileSync(join(program.folder, 'other.go'), 'package main\n\nimport _ "example.com/other"\n');
    const refusal = 'needs a later release of example.com/lib than 1.0.0';
    await expect(buildRelease(program)).rejects.toThrow(refusal);
    // The wrong binary is not in the cache either.
    await expect(buildRelease(program)).rejects.toThrow(refusal);
  });

  it('survives another build of the same release where there is no lock', async () => {
    const program = { ...PROGRAMS.go(), release: '1.0.0' };
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
    poseAsMac();
    const [first, second] = await Promise.all([buildRelease(program), buildRelease(program)]);
    expect(second).toBe(first);
    expect((await execa(first)).stderr).toBe('1.0.0');
    expect(readdirSync(dirname(first))).toEqual(['server', 'source', 'source-2']);
  });
});

it("a copy of a library's node is writable, even if Assay's files are not", () => {
  const program = folderWith({ 'go.mod': 'module mine\n', 'main.go': '' });
  chmodSync(join(program, 'main.go'), 0o444);
  const { folder } = copyProgram(program, join(program, 'go.mod'), temporaryFolder());
  expect(statSync(join(folder, 'main.go')).mode & 0o777).toBe(0o644);
});

it('outside Linux, a build with cargo copies nothing, and names the folder to build by hand', async () => {
  const [cache, folder] = [temporaryFolder(), folderWith({ 'Cargo.toml': 'lib = "1"\n' })];
  vi.stubEnv('XDG_CACHE_HOME', cache);
  poseAsMac();
  await expect(buildRelease({ folder, package: 'lib', release: '1.0.0' })).rejects.toMatchObject({
    wayOut: expect.stringContaining(`Build ${folder} for Linux`),
  });
  expect(readdirSync(cache)).toEqual([]);
});

it.skipIf(process.platform !== 'linux').each([
  ['etcd', 'go', 'go.dev', { 'go.mod': 'module mine\n' }],
  ['lib', 'cargo', 'rustup', { 'Cargo.toml': 'lib = "1"\n' }],
  ['a:lib', 'mvn', 'Install Maven', { 'pom.xml': '' }],
])('a build over %s says how to install %s', async (name, command, advice, files) => {
  vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
  vi.stubEnv('PATH', '/nowhere');
  await expect(buildRelease({ folder: folderWith(files), package: name, release: '1.0.0' })).rejects.toMatchObject({
    message: expect.stringContaining(`there is no command \`${command}\``),
    wayOut: expect.stringContaining(advice),
  });
});
