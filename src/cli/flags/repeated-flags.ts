import type { Command, Option } from 'commander';
import type { Session } from '../session.js';

/** These words stand for a whole list, so they cannot be joined with names. */
const WHOLE_LISTS: readonly string[] = ['none', 'all'];

/**
 * Joins the values of a repeated flag that takes a list: `--nemesis kill --nemesis pause` is `--nemesis kill,pause`. Of
 * any other flag the last value counts, and the user is told.
 */
export function handleRepeatedFlags(command: Command, session: Pick<Session, 'noteUnused'>): void {
  for (const option of command.options) {
    // Skip flags that collect their values themselves. Their parser takes the earlier value as a second parameter.
    if (option.variadic || (option.parseArg?.length ?? 0) > 1) continue;
    const [flag] = /--[\w-]+/.exec(option.flags) ?? [];
    let values: string[] = [];
    command.on(`option:${option.name()}`, (given: string | null | undefined) => {
      const value = given ?? 'true';
      const isList = option.flags.endsWith('<names>') && ![...values, value].some((each) => WHOLE_LISTS.includes(each));
      if (!isList) {
        for (const earlier of values.filter((each) => each !== value))
          session.noteUnused(`${flag} ${earlier}`, `${flag} ${value} follows it`);
        values = [];
      }
      if (!values.includes(value)) values.push(value);
      if (values.length > 1) setValue(command, option, values.join(','));
    });
  }
  for (const subcommand of command.commands) handleRepeatedFlags(subcommand, session);
}

function setValue(command: Command, option: Option, text: string): void {
  command.setOptionValueWithSource(option.attributeName(), option.parseArg?.(text, undefined) ?? text, 'cli');
}
