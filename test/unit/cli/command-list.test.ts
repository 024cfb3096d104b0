import { Command } from 'commander';
import { expect, it } from 'vitest';
import { COMMANDS } from '../../../src/cli/command-list.js';
import { layOutHelp } from '../../../src/cli/help-layout.js';
import type { Session } from '../../../src/cli/session.js';

it.each(COMMANDS)('the entry $name loads the command of that name', async ({ name, load }) => {
  const program = new Command();
  (await load())(program, {} as Session);
  expect(program.commands.map((command) => command.name())).toEqual([name]);
});

it.each(COMMANDS)('the help of $name is short, begins with the common flags, and has an example', async ({ load }) => {
  const program = new Command();
  (await load())(program, {} as Session);
  const top = program.commands[0] as Command;
  layOutHelp(top);
  for (const command of [
    top,
    ...top
      .createHelp()
      .visibleCommands(top)
      .filter(({ parent }) => parent),
  ]) {
    let help = '';
    command
      .configureOutput({
        writeOut: (text) => {
          help += text;
        },
        getOutHelpWidth: () => 120,
      })
      .outputHelp();
    expect(help).toMatch(/^Examples:\n {2}npx --no assay /m);
    expect(help.split('\n').length).toBeLessThan(80);
    if (command.options.length > 1) expect(/^(.*)\n {2}-/m.exec(help)?.[1]).toBe('Common options:');
  }
});

it.each(['run', 'report', 'replay', 'shrink', 'maelstrom test'])(
  '%s prints a run, and so takes --verbose',
  async (path) => {
    const program = new Command();
    for (const { load } of COMMANDS) (await load())(program, {} as Session);
    const named = (parent: Command | undefined, word: string) => parent?.commands.find((each) => each.name() === word);
    expect(
      path
        .split(' ')
        .reduce(named, program)
        ?.options.map(({ long }) => long),
    ).toContain('--verbose');
  },
);
