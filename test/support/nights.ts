import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import type { BugUpdate } from '../../src/results/store/bugs.js';
import { readCampaign } from '../../src/results/store/open-campaign.js';
import { NATIVE_GUESTS } from './linux-guests.js';
import { PACKAGE_ROOT } from './program.js';
import { quickShell } from './quick-shell.js';

type Flaw = 'UNSYNCED' | 'CARELESS';

/** A user's repository with the store of test/guests/native/nights. */
export class StoreProject {
  constructor(readonly folder: string) {
    cpSync(join(PACKAGE_ROOT, NATIVE_GUESTS, 'nights'), folder, { recursive: true });
    this.write('package.json', '{ "type": "module" }\n');
    this.write('.gitignore', '/store\n/results\n/bugs\n');
    this.outputOf('git init -q && git config user.name Tester && git config user.email tester@example.com');
  }

  /** Commits and builds a version with these bugs, and returns its hash. */
  commit(...flaws: Flaw[]): string {
    this.write('build', `cc ${flaws.map((flaw) => `-D${flaw} `).join('')}store.c -o store\n`);
    const commit = 'git -c commit.gpgsign=false commit -q --allow-empty -m Change';
    return this.outputOf(`sh build && git add -A && ${commit} && git rev-parse HEAD`);
  }

  /** Runs commands as Assay or a template prints them. */
  shell(commands: string, env: Readonly<Record<string, string>> = {}) {
    return quickShell(this.folder, commands, env);
  }

  news(results = 'results'): BugUpdate[] {
    return readCampaign(join(this.folder, results, 'latest/campaign.json')).bugs?.news ?? [];
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8');
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  private outputOf(commands: string): string {
    return execaSync('sh', ['-c', commands], { cwd: this.folder }).stdout;
  }
}
