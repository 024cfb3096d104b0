import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { measureProgram, WORKING_TREE } from '../measure-program.js';
import { buildCommit } from '../since/built-commit.js';

/** The commits at which stored formats began. */
export const FORMATS = {
  runs: 'dbf093a',
  certificates: '0b95538',
  guests: '044b9c43',
  linuxPrograms: '1c85ae30',
  episodes: '66a33e64',
  audits: 'e0d0ac65',
  bugFolders: '08d3fde4',
  releases: '915a9804',
  memories: '5531e0c29',
  cases: '4c84bc07d',
  facts: '2dd63f2e5',
} as const;

/** A user's project, and what the old Assay stores in it. */
interface Project {
  readonly name: string;
  readonly since: keyof typeof FORMATS;
  readonly before?: keyof typeof FORMATS;
  store(old: OldAssay): Promise<void>;
}

const MAX_SEEDS = 20;
const SHRINK = 'shrink latest --budget 10s';
const GUESTS = join(WORKING_TREE, 'test/guests');

const PROJECTS: readonly Project[] = [
  {
    name: 'certificate',
    since: 'runs',
    async store(old) {
      // Later commits issue no certificate if the budget ends the campaign.
      const few = (await old.has('certificates')) ? ' --budget 10s --jobs 1' : '';
      await old.run(`certify raft --backend sim --seed 1 --rate 20${few}`);
    },
  },
  {
    name: 'raft',
    since: 'runs',
    async store(old) {
      await old.fail('run raft --mutant persist-ack-before-fsync --nemesis power --rate 50');
      if (await old.has('certificates')) await old.run(SHRINK);
    },
  },
  {
    name: 'hunt',
    since: 'certificates',
    // From then on, the Linux program is hunted.
    before: 'bugFolders',
    async store(old) {
      await old.fail('hunt raft --reads follower --runs 1 --budget 20s --jobs 1');
    },
  },
  {
    name: 'javascript',
    since: 'guests',
    async store(old) {
      cpSync(join(GUESTS, 'javascript/durable-raft.cjs'), join(old.folder, 'raft.cjs'));
      const node = 'maelstrom --bin ./raft.cjs --args=--bug=no-fsync --durable --backend sim --workload lin-kv';
      await old.fail(`run ${node} --nodes 3 --nemesis power:target=all,interval=2s --time-limit 10 --rate 20`);
      await old.run(SHRINK);
    },
  },
  {
    name: 'linux',
    since: 'linuxPrograms',
    async store(old) {
      cpSync(join(GUESTS, 'native/nights'), old.folder, { recursive: true });
      await execa('cc', ['-DUNSYNCED', 'store.c', '-o', 'store'], { cwd: old.folder });
      if (await old.has('bugFolders')) {
        await old.fail('hunt store --backend sim --jobs 1 --fail-fast --budget 40s --bugs bugs');
        const [schedule] = schedulesIn(join(old.folder, 'bugs'));
        await old.run(`replay bugs/${schedule} --pack bug.tar.gz --results packed`);
        rmSync(join(old.folder, 'packed'), { recursive: true });
      } else {
        await old.fail('run store --backend sim --nemesis power:target=all,interval=2s --time-limit 10 --rate 20');
        await old.run(SHRINK);
      }
    },
  },
];

/** A finished certification takes about a minute, so it is made only on request. */
const WHOLE_CERTIFICATION: Project = {
  name: 'whole-certification',
  since: 'certificates',
  async store(old) {
    await old.run('certify raft --backend sim --seed 1 --rate 20 --varied-runs 10 --jobs 1');
    if (!existsSync(join(old.folder, 'results/latest/certificate.json'))) throw new Error('no certificate was issued');
  },
};

/** The schedule files below a folder, relative to it. */
export function schedulesIn(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return files.filter((file) => file.endsWith('schedule.json') && !file.split('/').includes('latest')).sort();
}

/** Builds a commit in this folder and lets it store results, unless that was done before. Returns the projects' folders. */
export async function resultsOfCommit(commit: string, folder: string, certifies: boolean): Promise<string[]> {
  const build = join(folder, 'build');
  await makeOnce(build, (empty) => buildCommit(commit, WORKING_TREE, empty));
  const folders: string[] = [];
  for (const { name, since, before, store } of certifies ? [...PROJECTS, WHOLE_CERTIFICATION] : PROJECTS) {
    if (!(await hasFormat(commit, since)) || (before && (await hasFormat(commit, before)))) continue;
    folders.push(join(folder, name));
    await makeOnce(join(folder, name), (empty) => {
      writeFileSync(join(empty, 'package.json'), '{ "type": "module" }\n');
      return store(new OldAssay(commit, build, empty));
    });
  }
  return folders;
}

/** The folder gets its name only when it is complete. So its results have also moved, as they do between checkouts. */
async function makeOnce(folder: string, fill: (empty: string) => Promise<void>): Promise<void> {
  if (existsSync(folder)) return;
  console.error(`Making ${folder}.`);
  const partial = `${folder}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(partial, { recursive: true });
  await fill(partial);
  renameSync(partial, folder);
}

async function hasFormat(commit: string, format: keyof typeof FORMATS): Promise<boolean> {
  const args = ['merge-base', '--is-ancestor', FORMATS[format], commit];
  return (await execa('git', args, { cwd: WORKING_TREE, reject: false })).exitCode === 0;
}

class OldAssay {
  constructor(
    private readonly commit: string,
    private readonly build: string,
    readonly folder: string,
  ) {}

  has(format: keyof typeof FORMATS): Promise<boolean> {
    return hasFormat(this.commit, format);
  }

  /** Returns whether the verdict is invalid. Throws if there is none. */
  async run(line: string): Promise<boolean> {
    const { exitCode = -1, output } = await measureProgram(line.split(' '), this.folder, this.build);
    if (![0, 1, 2].includes(exitCode))
      throw new Error(`${this.commit}: assay ${line} exits with ${exitCode}: ${output}`);
    return exitCode === 1;
  }

  /** Runs a command with the seeds from 1 on, until it finds a violation. */
  async fail(line: string): Promise<void> {
    for (let seed = 1; seed <= MAX_SEEDS; seed++) if (await this.run(`${line} --seed ${seed}`)) return;
    throw new Error(`${this.commit}: assay ${line} finds no violation with ${MAX_SEEDS} seeds`);
  }
}
