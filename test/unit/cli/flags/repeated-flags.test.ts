import { Command } from 'commander';
import { expect, it } from 'vitest';
import { handleRepeatedFlags } from '../../../../src/cli/flags/repeated-flags.js';

it.each([
  ['--nemesis kill --nemesis pause:target=leader', { nemesis: 'kill,pause:target=leader' }, []],
  ['--nemesis kill --nemesis pause --nemesis kill', { nemesis: 'kill,pause' }, []],
  ['--without disk --without clock,power', { nemesis: 'partition', without: ['disk', 'clock', 'power'] }, []],
  ['--nemesis none --nemesis kill', { nemesis: 'kill' }, ['--nemesis none']],
  ['--nemesis kill --nemesis none', { nemesis: 'none' }, ['--nemesis kill']],
  ['--seed 1 --seed 2', { nemesis: 'partition', seed: '2' }, ['--seed 1']],
])('"%s" drops no value without a note', (line, flags, unused) => {
  const command = new Command()
    .option('--nemesis <names>', '', 'partition')
    .option('--without <names>', '', (text) => text.split(','))
    .option('--seed <n>');
  const noted: string[] = [];
  handleRepeatedFlags(command, { noteUnused: (what) => void noted.push(what) });
  command.parse(line.split(' '), { from: 'user' });
  expect([command.opts(), noted]).toEqual([flags, unused]);
});
