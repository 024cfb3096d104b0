import { Command } from 'commander';
import { expect, it } from 'vitest';
import { COMMANDS } from '../../../src/cli/command-list.js';
import type { Session } from '../../../src/cli/session.js';

it.each(COMMANDS)('the entry $name loads the command of that name', async ({ name, load }) => {
  const program = new Command();
  (await load())(program, {} as Session);
  expect(program.commands.map((command) => command.name())).toEqual([name]);
});
