import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { PROGRAM_FLAGS } from './compiler-flags.js';
import { IS_NIGHTLY } from './nightly.js';
import { installCopy, packInto } from './packed-assay.js';
import { PACKAGE_ROOT, temporaryFolder } from './program.js';

/** Matches a tutorial's code blocks, the names of files to save or change, and the verdicts that it announces. */
const STEPS =
  /^```(?<language>\w+)\n(?<code>.*?)^```$|(?:Save\sthis\sas|The bug is in|Change)\s`(?<path>\S+)`|The verdict is _(?<verdict>\w+)_/gms;

/**
 * Follows a tutorial in an empty folder, beside Assay's package: saves its files, applies its diffs to the last of them, runs
 * its commands, and compares their output with the verdicts and texts that it announces. `output` is the last command's.
 */
export async function followTutorial(page: string): Promise<{ folder: string; verdicts: string[]; output: string }> {
  const parent = temporaryFolder();
  const folder = join(parent, 'mine');
  for (const name of ['assay', 'mine']) mkdirSync(join(parent, name));
  for (const [, path = ''] of page.matchAll(/^cp \.\.\/assay\/(\S+)/gm))
    cpSync(join(PACKAGE_ROOT, path), join(parent, 'assay', path));
  if (IS_NIGHTLY) await packInto(join(parent, 'assay'));

  let file = '';
  let output = '';
  const verdicts: string[] = [];
  for (const { groups: { language, code = '', path, verdict } = {} } of page.matchAll(STEPS)) {
    if (path) {
      file = join(folder, path);
      mkdirSync(dirname(file), { recursive: true });
    } else if (language === 'ts' || language === 'json' || language === 'yaml') {
      writeFileSync(file, code);
    } else if (language === 'diff') {
      writeFileSync(file, applyDiff(readFileSync(file, 'utf8'), code));
    } else if (language === 'sh' && /^npm install \S+$/.test(code.trim()) && !IS_NIGHTLY) {
      installCopy(folder);
    } else if (language === 'sh') {
      output = await commands(folder, code);
    } else if (language === 'text') {
      for (const part of code.split(/[\n…]/)) expect(withoutNumbers(output)).toContain(withoutNumbers(part));
    } else if (verdict) {
      expect(output).toMatch(new RegExp(`^(${verdict.toUpperCase()} |${verdict}(: | except for known))`, 'm'));
      verdicts.push(verdict);
    }
  }
  return { folder, verdicts, output };
}

/** Runs each line as a command, and expects the exit code 1 after a violation, and otherwise 0. Returns the output of the last. */
async function commands(folder: string, lines: string): Promise<string> {
  let output = '';
  for (const line of lines.trim().split('\n')) {
    output = await shell(folder, `${line}\necho "exit code $?"`);
    const code = /^(INVALID |invalid: )/m.test(output) && !/^valid except for known/m.test(output) ? 1 : 0;
    expect(output, line).toMatch(new RegExp(`exit code ${code}$`));
  }
  return output;
}

/** Masks all numbers, because times, nodes and ballots depend on how far a run was shrunk. */
function withoutNumbers(text: string): string {
  return text.replace(/\d+/g, '0').replace(/\s+/g, ' ').trim();
}

function applyDiff(text: string, diff: string): string {
  const linesWithout = (sign: string) =>
    diff.split(/(?<=\n)/).flatMap((line) => (line.startsWith(sign) ? [] : [line.slice(1)]));
  const before = linesWithout('+').join('');
  expect(text.split(before), `the file has these lines once:\n${before}`).toHaveLength(2);
  return text.replace(before, () => linesWithout('-').join(''));
}

/**
 * Runs the commands as a user would. npm prefers its cache to the network. For speed, `npx --no assay` goes through `npx`
 * only at night, and only then does a hunt have several threads, each of which must warm up.
 */
export async function shell(folder: string, commands: string): Promise<string> {
  const direct = commands
    .replace(/^npx --no assay hunt \w\S*/gm, '$& --jobs 1')
    .replace(
      /^npx --no assay /gm,
      `node ${PROGRAM_FLAGS.map((flag) => `'${flag}'`).join(' ')} node_modules/.bin/assay `,
    );
  const running = execa('sh', ['-c', IS_NIGHTLY ? commands : direct], {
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
