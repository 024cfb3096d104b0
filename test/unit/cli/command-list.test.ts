import { Command, Help } from 'commander';
import { expect, it } from 'vitest';
import { COMMANDS } from '../../../src/cli/command-list.js';
import type { Session } from '../../../src/cli/session.js';

it.each(COMMANDS)('the help lists $name as the command itself would', async ({ name, usage, load }) => {
  const program = new Command();
  (await load())(program, {} as Session);
  expect(program.commands.map((command) => new Help().subcommandTerm(command))).toEqual([`${name} ${usage}`.trim()]);
});
