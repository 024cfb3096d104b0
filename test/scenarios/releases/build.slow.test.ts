// The tools are real, and their registries are folders.
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { buildRelease } from '../../../src/backends/releases/build-release.js';
import { watchBuilds } from '../../../src/core/modules/builds.js';
import { temporaryFolder } from '../../support/program.js';
import { lacksCargo, lacksGo } from '../../support/requirements.js';
import { zipOf } from '../../support/zip.js';

type Files = Record<string, string | Buffer>;

function folderWith(...parts: readonly Files[]): string {
  const folder = temporaryFolder();
  for (const [path, content] of parts.flatMap(Object.entries)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** Each prints the version of its library. The manifest pins 1.1.0. */
const PROGRAMS = {
  go() {
    const manifest = 'module example.com/lib\n';
    const published = ['1.0.0', '1.1.0'].map((release) => ({
      [`example.com/lib/@v/v${release}.info`]: `{"Version":"v${release}"}`,
      [`example.com/lib/@v/v${release}.mod`]: manifest,
      [`example.com/lib/@v/v${release}.zip`]: zipOf({
        [`example.com/lib@v${release}/go.mod`]: manifest,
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

const LACKS = { go: await lacksGo(), cargo: await lacksCargo() };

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

describe.skipIf(LACKS.go || process.platform !== 'linux')('a build with Go', () => {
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
