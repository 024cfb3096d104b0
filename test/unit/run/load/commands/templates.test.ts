import { describe, expect, it } from 'vitest';
import { Random } from '../../../../../src/core/kernel/random.js';
import { runsCoveringCommands } from '../../../../../src/run/diagnosis/doctor/command-steps.js';
import { drawCommandPlan, listedCommandPlan } from '../../../../../src/run/load/commands/script.js';
import { templatesAmong } from '../../../../../src/run/load/commands/templates.js';

const among = (...names: string[]) =>
  templatesAmong(
    names.map((name) => ({
      machine: 'client',
      path: `/v1/${name.replace('-x ', '')}`,
      isExecutable: !name.startsWith('-x '),
    })),
    '/v1',
  );

describe('the templates of a folder', () => {
  it('skip helpers silently, and name whatever else is never run', () => {
    const found = among('a/anytime_x', 'a/helper_y', 'a/helper_z/first_x', 'a/driver', 'a/b/first_x', 'c/finally_x');
    expect([...found.templates].map(([name, commands]) => [name, commands.length])).toEqual([['a', 1]]);
    expect(found.leftOut).toEqual([
      expect.stringMatching(/^a\/driver is never run: it begins with none of first_, /),
      "a/b/first_x is never run: it is not directly in a template's folder.",
      'The template c is never run: it has no driver and no anytime_ command.',
    ]);
  });

  it('are refused if a command is not executable, but may have data, and the source of a command', () => {
    expect(() => among('a/anytime_x', '-x a/finally_y.sh')).toThrow('/v1/a/finally_y.sh on client is not executable');
    expect(among('a/anytime_x', '-x a/anytime_x.go', '-x a/README').leftOut).toEqual([
      'a/anytime_x.go on client is never run: it is not executable.',
    ]);
  });

  it('take turns by the seed, and a singleton is the only driver of its run', () => {
    const found = among('a/singleton_driver_x', 'a/serial_driver_x', 'a/parallel_driver_x', 'b/serial_driver_x');
    const drivers = Array.from({ length: 30 }, (_, seed) =>
      drawCommandPlan(found, undefined, new Random(seed))
        .drivers.map(({ name }) => name)
        .join(' '),
    );
    expect([...new Set(drivers)].sort()).toEqual([
      'a/parallel_driver_x a/serial_driver_x',
      'a/singleton_driver_x',
      'b/serial_driver_x',
    ]);
    expect(() => drawCommandPlan(found, 'c', new Random(1))).toThrow('there is no template "c"');
  });

  it('refuse a schedule that their prefixes forbid', () => {
    const found = among('a/singleton_driver_x', 'a/serial_driver_x', 'b/serial_driver_x');
    const listing =
      (...names: string[]) =>
      () =>
        listedCommandPlan(
          found,
          names.map((name) => ({ name })),
        );
    expect(listing('a/singleton_driver_x', 'a/serial_driver_x')).toThrow('a singleton_driver_ and another driver');
    expect(listing('a/serial_driver_x', 'b/serial_driver_x')).toThrow('commands of several templates');
    expect(listing('a/first_x')).toThrow('command 1 of the schedule is a/first_x, which the cluster does not have');
  });

  it('are tried by the doctor in as few runs as their prefixes allow', () => {
    const names = [
      'a/first_x',
      'a/singleton_driver_x',
      'a/parallel_driver_x',
      'a/anytime_x',
      'a/finally_x',
      'b/anytime_x',
    ];
    expect(runsCoveringCommands(names)).toEqual([
      ['a/first_x', 'a/singleton_driver_x', 'a/anytime_x', 'a/finally_x'],
      ['a/first_x', 'a/parallel_driver_x'],
      ['b/anytime_x'],
    ]);
  });
});
