import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { removeImagesOf } from '../support/docker.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/systems/tutorial.md'), 'utf8');

/** What the tutorial tells its reader to do, and which verdict it announces, in the order of the text. */
function stepsOfTutorial() {
  const [, tutorial = ''] = /^# Certify your own system\n(.*?)^##/ms.exec(PAGE) ?? [];
  const steps =
    /^```(?<language>\w+)\n(?<code>.*?)^```$|Save this as `(?<path>\S+)`|The verdict is _(?<verdict>\w+)_/gms;
  return [...tutorial.matchAll(steps)].map(({ groups = {} }) => groups);
}

/** Applies a diff that only has changed lines. */
function applyDiff(text: string, diff: string): string {
  const linesWith = (sign: string) =>
    diff.split(/(?<=\n)/).flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : []));
  const removed = linesWith('-').join('');
  expect(text.split(removed), `the adapter has these lines once:\n${removed}`).toHaveLength(2);
  return text.replace(removed, () => linesWith('+').join(''));
}

describe.skipIf(await lacksDocker())('the tutorial of src/systems/tutorial.md', () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'tiny-store'));

  it('leads from an empty folder to the verdicts that it announces', async () => {
    const parent = temporaryFolder();
    const folder = join(parent, 'store');
    for (const name of ['assay', 'store']) mkdirSync(join(parent, name));
    // The global set-up has built the program already.
    const pack = ['pack', '--ignore-scripts', '--pack-destination', join(parent, 'assay')];
    await execa('npm', pack, { cwd: PACKAGE_ROOT });

    let adapter = '';
    let output = '';
    const verdicts: string[] = [];
    for (const { language, code = '', path, verdict } of stepsOfTutorial()) {
      if (path) {
        adapter = join(folder, path);
        mkdirSync(dirname(adapter), { recursive: true });
      } else if (language === 'ts') {
        writeFileSync(adapter, code);
      } else if (language === 'diff') {
        writeFileSync(adapter, applyDiff(readFileSync(adapter, 'utf8'), code));
      } else if (language === 'sh') {
        output = await shell(folder, code);
      } else if (verdict) {
        expect(output).toMatch(new RegExp(`^${verdict.toUpperCase()} `, 'm'));
        verdicts.push(verdict);
      }
    }
    expect(verdicts).toEqual(['invalid', 'valid']);
    expect(existsSync(join(folder, 'node_modules/assay/package.json'))).toBe(true);
  }, 300_000);
});

/** Runs the commands as a user would. npm takes from its cache what it can. */
async function shell(folder: string, commands: string): Promise<string> {
  const running = execa('sh', ['-c', commands], {
    cwd: folder,
    reject: false,
    all: true,
    env: { NO_COLOR: '1', CI: 'true', npm_config_prefer_offline: 'true', npm_config_ignore_scripts: 'true' },
  });
  onTestFinished(() => {
    running.kill();
  });
  return (await running).all;
}
