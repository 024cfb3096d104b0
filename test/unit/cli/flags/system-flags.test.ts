import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { addCertifyCommand } from '../../../../src/cli/commands/certify.js';
import { addHuntCommand } from '../../../../src/cli/commands/hunt.js';
import { addRunCommand } from '../../../../src/cli/commands/run.js';
import { addFlagsOfStoredSystem, addSystemFlags, givenSystemOptions } from '../../../../src/cli/flags/system-flags.js';
import { Session } from '../../../../src/cli/session.js';
import type { OptionsSchema } from '../../../../src/core/contracts/options.js';
import { flag } from '../../../../src/core/contracts/options.js';
import type { System } from '../../../../src/core/contracts/system.js';
import { ownFlagName } from '../../../../src/run/record/replay-command.js';
import maelstrom from '../../../../src/systems/maelstrom.js';

const left = system('left', z.object({ reads: z.enum(['log', 'follower']).default('log'), preVote: flag(true) }));
const right = system('right', z.object({ reads: z.string().optional(), maxBatch: z.coerce.number().default(8) }));

function system(name: string, options: OptionsSchema): System {
  return {
    name,
    description: `the ${name} one`,
    options,
    offers: ['read'],
    defaultNodes: 3,
    node: {
      kind: 'container',
      image: { target: name },
      command: () => ({ command: [name] }),
      clientPort: 1,
      peerPorts: [2],
      immune: {},
    },
    client: () => ({ invoke: async () => ({ type: 'fail', error: 'nobody is there' }) }),
    status: async () => ({ up: false }),
    traceCheckers: () => [],
  };
}

function given(chosen: System, ...args: string[]): Record<string, string> {
  const command = new Command('run').argument('[system]').option('--seed <number>').exitOverride();
  command.parse(addSystemFlags(command, [left, right], args), { from: 'user' });
  return givenSystemOptions(command, chosen);
}

function help(...args: string[]): string {
  let text = '';
  const command = new Command('run')
    .argument('<system>')
    .option('--seed <number>')
    .exitOverride()
    .configureOutput({
      writeOut: (part) => {
        text += part;
      },
    });
  addSystemFlags(command, [left, right], args);
  expect(() => command.parse(args, { from: 'user' })).toThrow(/outputHelp/);
  return text;
}

describe("flags of a system's options", () => {
  it("are parsed by the chosen system's type, whatever another system's option of that name is", () => {
    const other = system('other', z.object({ preVote: z.string().optional() }));
    const command = new Command('run').argument('[system]').option('--seed <number>').exitOverride();
    command.parse(addSystemFlags(command, [other, left], ['left', '--pre-vote', '--seed', '1']), { from: 'user' });
    expect(givenSystemOptions(command, left)).toEqual({ preVote: 'true' });
  });

  it('are the option names in kebab-case, with the given texts as values', () => {
    expect(given(left, 'left', '--reads', 'follower', '--pre-vote', 'false')).toEqual({
      reads: 'follower',
      preVote: 'false',
    });
    expect(given(right, 'right', '--max-batch', '16', '--seed', '1')).toEqual({ maxBatch: '16' });
  });

  it('are true without a value', () => {
    expect(given(left, 'left', '--pre-vote')).toEqual({ preVote: 'true' });
  });

  it("are absent if they were not given, so that the system's defaults apply", () => {
    expect(given(left, 'left')).toEqual({});
  });

  it('of another system are rejected with a suggestion', () => {
    expect(() => given(left, 'left', '--max-batch', '16')).toThrow(/system left has no option --max-batch/);
  });

  it('appear only in the help of their system, with the description of that system', () => {
    const ofLeft = help('left', '--help');
    expect(ofLeft).toMatch(/Usage: run \[options\] left/);
    expect(ofLeft).toMatch(/Options of left:\n +--reads <name> +\(log, follower; default: log\)\n +--pre-vote/);
    expect(ofLeft).not.toMatch(/max-batch|right/);
    expect(help('--seed', '1', 'right', '--help')).toMatch(
      /Options of right:\n +--reads <text>\s+--max-batch <number>/,
    );
  });

  it('do not appear in the general help, which explains how to see them', () => {
    const general = help('--help');
    expect(general).not.toMatch(/--reads|--max-batch/);
    expect(general).toMatch(/`assay run left --help` shows[\s\S]*Systems: left, right/);
  });

  it('must not have a reserved name, which stops no other system', () => {
    const clash = system('clash', z.object({ seed: z.string().optional() }));
    const command = new Command('run').option('--seed <number>');
    expect(() => addSystemFlags(command, [clash], ['clash'])).toThrow(/system clash has an option "seed"/);
    expect(addSystemFlags(command, [clash, left], ['left', '--seed', '1'])).toEqual(['left', '--seed', '1']);
  });
});

describe('an option with the name of a flag of the command', () => {
  const names = ['budget', 'shard', 'resume', 'signKey', 'profile', 'version', 'addedLater'];
  const mine = system('mine', z.object(Object.fromEntries(names.map((name) => [name, z.string().optional()]))));
  const session = new Session(false);

  function certify(line: string): Command {
    const program = new Command('assay').version('1').exitOverride();
    addCertifyCommand(program, session);
    const command = (program.commands[0] as Command).option('--added-later').action(() => {});
    program.parse(['certify', ...addSystemFlags(command, [left, mine], line.split(' '))], { from: 'user' });
    return command;
  }

  it('keeps --nemesis and --verbose in a hunt', () => {
    const own = system('own', z.object({ nemesis: z.string(), verbose: z.string() }));
    const program = new Command('assay').exitOverride();
    addHuntCommand(program, session);
    const command = (program.commands[0] as Command).action(() => {});
    const words = 'own --nemesis x --verbose y --assay-nemesis kill'.split(' ');
    program.parse(['hunt', ...addSystemFlags(command, [own], words)], { from: 'user' });
    expect(givenSystemOptions(command, own)).toEqual({ nemesis: 'x', verbose: 'y' });
    expect(command.opts().nemesis).toEqual([{ name: 'kill', options: {} }]);
  });

  it("is the system's", () => {
    const command = certify(
      '--budget x mine --shard=x --resume x --sign-key x.pem --profile x --version x --added-later x',
    );
    expect(givenSystemOptions(command, mine)).toEqual({
      ...Object.fromEntries(names.map((name) => [name, 'x'])),
      // Any other value than a key's path would be a secret.
      signKey: 'x.pem',
    });
    expect(names.flatMap((name) => command.getOptionValue(name) ?? [])).toEqual(['quick']);
  });

  it("leaves the command's flag its longer name, which the help and printed commands use", () => {
    const command = certify(`mine --budget 7 --${ownFlagName('budget', mine)} 2s`);
    expect([givenSystemOptions(command, mine), command.opts().budget]).toEqual([{ budget: '7' }, 2000]);
    expect(command.helpInformation()).toMatch(/--assay-budget <duration>.*Options of mine:\s+--budget <text>/s);
  });

  it.each([
    'left --budget 2s',
    'left --assay-budget 2s',
    '--results mine left --budget 2s',
    '--resume mine --budget 2s',
  ])('changes nothing unless its system is chosen: %s', (line) => {
    expect(certify(line).opts().budget).toBe(2000);
  });
});

describe('the help of a command', () => {
  function defaults(add: typeof addRunCommand, name: string): Record<string, string | undefined> {
    const program = new Command();
    add(program, new Session(false));
    const command = program.commands[0] as Command;
    addSystemFlags(command, [left, maelstrom as System], [name, '--help']);
    const flags = command.helpInformation().replace(/\n {10,}/g, ' ');
    return Object.fromEntries([...flags.matchAll(/^ +--(\S+) .*\(default: (.*)\)$/gm)].map((line) => line.slice(1)));
  }
  const load = { rate: '50', 'operation-timeout': '2s', recovery: '30s', nodes: '3' };

  it('shows the defaults that a run of the chosen system uses', () => {
    expect(defaults(addRunCommand, 'maelstrom')).toMatchObject({ ...load, workload: '"lin-kv"', 'time-limit': '30s' });
    expect(defaults(addCertifyCommand, 'maelstrom')).toMatchObject(load);
    expect(defaults(addRunCommand, 'left')).toMatchObject({ rate: '200', workload: '"register"', 'time-limit': '60s' });
  });
});

function projectWithSwitch(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'assay-flags-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'systems'));
  writeFileSync(
    join(folder, 'systems', 'mine.mjs'),
    `import { flag, z } from 'assay/plugin';
    import { raft } from 'assay/systems';
    export default { ...raft, name: 'mine', options: raft.options.safeExtend({ ${name}: flag(false) }) };`,
  );
  return folder;
}

it.each([
  ['verbose', '--verbose', { 'ofTheSystem:verbose': 'true' }],
  ['verbose', '--assay-verbose', { verbose: true }],
  ['other', '--verbose', { verbose: true }],
])("beside a user's option %s, %s of a replay sets %o", async (option, word, values) => {
  const command = new Command('replay').option('--verbose').exitOverride();
  command.parse(await addFlagsOfStoredSystem(command, [word], projectWithSwitch(option)), { from: 'user' });
  expect(command.opts()).toEqual(values);
});

it("a user's switch needs no value in a replay, although a built-in option of that name does", async () => {
  const folder = projectWithSwitch('compose');
  const command = new Command('replay').exitOverride();
  command.parse(await addFlagsOfStoredSystem(command, ['--compose'], folder), { from: 'user' });
  expect(Object.values(command.opts())).toEqual(['true']);
});
