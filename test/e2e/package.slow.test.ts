import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { readKnownFailures } from '../../src/results/store/known-failures.js';
import { IS_NIGHTLY, sized } from '../support/nightly.js';
import { installCopy, listedFiles, packInto } from '../support/packed-assay.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { shell } from '../support/tutorial.js';

interface Locked {
  readonly dev?: boolean;
  readonly peer?: boolean;
  readonly devOptional?: boolean;
  readonly hasInstallScript?: boolean;
  readonly os?: readonly string[];
}

interface PackedFile {
  readonly path: string;
}

const lock = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package-lock.json'), 'utf8')) as {
  readonly packages: Readonly<Record<string, Locked>>;
};
/** Folders of the packages that a user's `npm install assay` adds. */
const installed = Object.entries(lock.packages).flatMap(([path, { dev, peer, devOptional }]) =>
  path === '' || dev || peer || devOptional ? [] : [path],
);

describe('installing Assay', () => {
  it("runs no install script but those of dockerode's dependencies, which need no compiler", () => {
    const scripted = installed.filter((path) => lock.packages[path]?.hasInstallScript);
    expect(scripted.map((path) => basename(path))).toEqual(['cpu-features', 'protobufjs', 'ssh2']);
    const { scripts } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'));
    // npm warns about these scripts when a package is installed from a file.
    expect(Object.keys(scripts).filter((name) => /^((pre|post)?install|prepare)$/.test(name))).toEqual([]);
  });

  it('adds fewer than 120 packages', () => {
    expect(installed).toContain('node_modules/zod');
    // The lock file lists a binary for each platform. Count only the one that npm installed here.
    const here = installed.filter((path) => !lock.packages[path]?.os || existsSync(join(PACKAGE_ROOT, path)));
    expect(here.length).toBeLessThan(120);
  });

  it('leads to a verdict on a first node with one command, and runs a known bug without its source', async () => {
    const folder = temporaryFolder();
    await install(folder);
    for (const file of ['go/go.mod', 'go/main.go', 'javascript/main.mjs']) {
      expect(existsSync(join(folder, 'node_modules/assay/src/cli/templates/nodes', file)), file).toBe(true);
    }
    const { tryIt } = JSON.parse(await shell(folder, 'node_modules/.bin/assay new node mine --json'));
    const command =
      tryIt.replace('npx --no ', sized('node_modules/.bin/', 'npx --no ')) + sized(' --time-limit 0.5', '');
    expect(await shell(folder, command)).toMatch(/^VALID /m);

    const run = 'run raft --mutant persist-ack-before-fsync --nodes 3 --nemesis none --time-limit 1 --seed 1 --json';
    const { stdout } = await execa('node_modules/.bin/assay', run.split(' '), { cwd: folder, reject: false });
    const { id, verdict } = JSON.parse(stdout);
    expect(verdict).toBe('invalid');
    const { facts } = JSON.parse(readFileSync(join(folder, 'results', id, 'run.json'), 'utf8'));
    expect(facts.assay).toBe(builtVersion());
    expect(readFileSync(join(folder, 'results', id, 'report.html'), 'utf8')).toMatch(/<ins>\+.*tookEffect/);

    const { exports, bin } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'));
    const names = Object.keys(exports).filter((name) => !['./package.json', './vitest'].includes(name));
    const imports = names.map((name) => `await import('assay${name.slice(1)}');`).join('');
    await execa('node', ['--input-type=module', '--eval', imports], { cwd: folder });
    const init = { src: 'c0', dest: 'n1', body: { type: 'init', msg_id: 1, node_id: 'n1', node_ids: ['n1'] } };
    const node = await execa(`node_modules/assay/${bin['assay-raft-node']}`, {
      cwd: folder,
      input: `${JSON.stringify(init)}\n`,
    });
    expect(node.stdout).toContain('init_ok');
  });

  it('keeps the paths that the manual has told users to copy, and the weaker models that they import', async () => {
    const folder = temporaryFolder();
    await install(folder);
    const filesOf = (path: string) => readdirSync(join(folder, 'node_modules/assay', path), { recursive: true }).sort();
    expect(filesOf('src/guests/go/example')).toEqual(expect.arrayContaining(['go.mod', 'cmd/server/main.go']));
    expect(filesOf('src/guests/lock-step/examples')).not.toEqual([]);
    const examples = ['paxos/paxos.ts', 'paxos/Paxos.tla', 'traced-raft.mjs'];
    expect(filesOf('src/manual/examples')).toEqual(expect.arrayContaining(examples));

    const script = `import { describeWeakerModels, weakerModels } from 'assay/linearizability-checker';
      console.log(typeof weakerModels, typeof describeWeakerModels);`;
    const { stdout } = await execa('node', ['--input-type=module', '--eval', script], { cwd: folder });
    expect(stdout).toBe('function function');
  });

  it('with npm adds the same files as the copy that tests use', async () => {
    expect((await packedFiles()).map(({ path }) => path).sort()).toEqual(listedFiles().sort());
  });

  it('adds each declaration that another one imports', () => {
    const declarations = listedFiles().filter((path) => path.endsWith('.d.ts'));
    const imported = declarations.flatMap((path) =>
      [...readFileSync(join(PACKAGE_ROOT, path), 'utf8').matchAll(/(?:from |import\()['"](\.\S+?)\.js['"]/g)].map(
        ([, module]) => posix.join(path, '..', `${module}.d.ts`),
      ),
    );
    expect(imported.length).toBeGreaterThan(100);
    expect(imported.filter((path) => !declarations.includes(path))).toEqual([]);
  });

  it('adds less than 65 MB', () => {
    const own = listedFiles().map((path) => onDisk(statSync(join(PACKAGE_ROOT, path)).size));
    const others = installed.map((path) => sizeOf(join(PACKAGE_ROOT, path)));
    expect(own.length).toBeGreaterThan(100);
    expect([...own, ...others].reduce((sum, size) => sum + size, 0)).toBeLessThan(65e6);
  });
});

describe('the CI templates and workflows', () => {
  const files = ['docker/ci', '.github/workflows'].flatMap((folder) =>
    readdirSync(join(PACKAGE_ROOT, folder)).map((name) => `${folder}/${name}`),
  );

  it.each(files)('let npx fetch nothing from the registry: %s', (file) => {
    expect(readFileSync(join(PACKAGE_ROOT, file), 'utf8')).not.toMatch(/\bnpx (?!--no\b)/);
  });

  it("accept only those failures of Debian's etcd that the list of finds explains", () => {
    const read = (file: string) => readFileSync(join(PACKAGE_ROOT, file), 'utf8');
    const [, file = 'no file'] = /system: etcd,.* --known (\S+)/.exec(read('.github/workflows/nightly.yml')) ?? [];
    const { failures } = readKnownFailures(join(PACKAGE_ROOT, file));
    expect(failures.map(({ rule }) => rule)).toContain('lost-event');
    for (const { reason } of failures) {
      const [, issue] = /etcd#(\d+)/.exec(reason) ?? [];
      expect(read('src/systems/finds.md')).toMatch(new RegExp(`^\\| etcd 3.4.23 .*/issues/${issue}\\)`, 'm'));
    }
  });

  it('let the other shards of the Kubernetes job go on if one fails', () => {
    const job = readFileSync(join(PACKAGE_ROOT, 'docker/ci/kubernetes-job.yaml'), 'utf8');
    for (const field of ['backoffLimitPerIndex: 0', 'completionMode: Indexed', 'restartPolicy: Never']) {
      expect(job).toMatch(new RegExp(`^ +${field}$`, 'm'));
    }
    // With either of these limits, a failed shard would end the whole job.
    expect(job).not.toMatch(/^ +(backoffLimit|maxFailedIndexes):/m);
  });

  it('start Assay in a form that passes on its flags', async () => {
    const { stdout } = await execa('npx', ['--no', 'assay', 'verify', '--help'], { cwd: PACKAGE_ROOT });
    expect(stdout).toContain('Usage: assay verify');
  });

  it('start Assay, and not npm, in the forms that its help gives for the help and the version', async () => {
    const typed = async (line = '') => (await execa('sh', ['-c', line], { cwd: PACKAGE_ROOT })).stdout;
    const help = await typed('npx --no assay help');
    expect(help).toContain('This help: npx --no assay help');
    const { version } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'));
    expect(builtVersion().split('+')).toEqual([version, expect.stringMatching(/^([\da-f]{9}|unknown)\b/)]);
    expect(await typed(/^The version: (.*)/m.exec(help)?.[1])).toBe(builtVersion());
  });
});

function builtVersion(): string {
  return JSON.parse(readFileSync(join(PACKAGE_ROOT, 'dist/build.json'), 'utf8')).version;
}

/** Installs Assay into the folder: at night with npm, and otherwise as a copy. */
async function install(folder: string): Promise<void> {
  if (!IS_NIGHTLY) return installCopy(folder);
  await packInto(folder);
  await shell(folder, 'npm init -y && npm install ./assay-*.tgz');
}

async function packedFiles(): Promise<readonly PackedFile[]> {
  const { stdout } = await execa('npm', ['pack', '--dry-run', '--ignore-scripts', '--json'], { cwd: PACKAGE_ROOT });
  const [packed] = Object.values(JSON.parse(stdout)) as { readonly files: readonly PackedFile[] }[];
  return packed?.files ?? [];
}

/** Disk space that a file takes: file systems allocate blocks of 4 KiB. */
function onDisk(size: number): number {
  return Math.ceil(size / 4096) * 4096;
}

/** Size of a package's folder; 0 if it is missing, as optional packages for other platforms are. */
function sizeOf(folder: string): number {
  if (!existsSync(folder)) return 0;
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.reduce((sum, { parentPath, name }) => sum + onDisk(statSync(join(parentPath, name)).size), 0);
}
