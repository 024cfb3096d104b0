import { Command } from 'commander';
import { expect, it } from 'vitest';
import { withComposeFlag } from '../../../../src/cli/flags/compose-flag.js';
import type { Session } from '../../../../src/cli/session.js';
import compose from '../../../../src/run/catalogue/compose/compose.js';

const SYSTEMS = new Map([
  ['compose', compose],
  ['mine', { ...compose, name: 'mine' }],
]);

function parsed(line: string): string {
  const command = new Command('run').option('--results <folder>').option('--json');
  return withComposeFlag(command, SYSTEMS, line.split(' '), {} as Session).join(' ');
}

it.each(['--compose a.yml', '--compose=a.yml', '--compose compose --services mine --results mine'])(
  '%s means the system compose',
  (line) => {
    expect(parsed(line)).toBe(`compose ${line}`);
  },
);

it.each(['mine --compose a.yml', '--compose a.yml --json mine', 'compose --compose a.yml', '--json'])(
  '%s stays as it is, so a system keeps an option of that name',
  (line) => {
    expect(parsed(line)).toBe(line);
  },
);
