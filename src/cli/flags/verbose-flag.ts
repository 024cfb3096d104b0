import { type Command, Option } from 'commander';
import type { Session } from '../session.js';

const ADDS = {
  run: 'also print the summary of every check',
  campaign:
    'also print every property, what was excused, coverage, where the time went, everything that was not tested, and more commands',
} as const;

/** `--verbose` of every command that prints the result of a run or a campaign. */
export function verboseFlag(result: keyof typeof ADDS): Option {
  return new Option('--verbose', ADDS[result]);
}

/** Tells the session whether the command that runs was given `--verbose`. */
export function followVerboseFlag(program: Command, session: Session): void {
  program.hook('preAction', (_, command) => {
    session.verbose = command.getOptionValue('verbose') === true;
  });
}
