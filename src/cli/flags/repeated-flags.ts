import type { Command } from 'commander';
import type { Session } from '../session.js';

/** Tells the user when a flag's value replaces an earlier one: `--nemesis kill --nemesis pause` is `pause` alone. */
export function noteRepeatedFlags(command: Command, session: Pick<Session, 'noteUnused'>): void {
  for (const option of command.options) {
    // Skip flags that collect their values instead of replacing them. Their parser takes the earlier value as a second
    // parameter.
    if (option.variadic || (option.parseArg?.length ?? 0) > 1) continue;
    const [flag] = /--[\w-]+/.exec(option.flags) ?? [];
    let earlier: string | undefined;
    command.on(`option:${option.name()}`, (given: string | null | undefined) => {
      const value = given ?? 'true';
      if (earlier !== undefined && earlier !== value) {
        session.noteUnused(`${flag} ${earlier}`, `${flag} ${value} follows it`);
      }
      earlier = value;
    });
  }
  for (const subcommand of command.commands) noteRepeatedFlags(subcommand, session);
}
