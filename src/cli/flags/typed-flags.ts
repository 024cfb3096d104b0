import { Option } from 'commander';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { parseDurationMs } from '../../core/kernel/units.js';

/** Flags with typed values. A bad value throws an AssayError that names the flag. */

/** A flag whose value is a duration; the parsed value is in milliseconds. */
export function durationFlag(flag: string, description: string, defaultMs?: number): Option {
  const option = new Option(`--${flag} <duration>`, description).argParser((text) => parseDuration(flag, text));
  return defaultMs === undefined ? option : option.default(defaultMs, `${defaultMs / 1000}s`);
}

function parseDuration(flag: string, text: string): number {
  const milliseconds = parseDurationMs(text);
  if (milliseconds === undefined || milliseconds <= 0) {
    throw badValueError(flag, text, 'Pass a duration above zero: 60 (seconds), 250ms, 5s, 1.5m, 1h.');
  }
  return milliseconds;
}

/** A flag whose value is a whole number within bounds. */
export function integerFlag(flag: string, description: string, bounds: { min: number; max: number }): Option {
  return new Option(`--${flag} <number>`, description).argParser((text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < bounds.min || value > bounds.max) {
      throw badValueError(flag, text, `Pass a whole number from ${bounds.min} to ${bounds.max}.`);
    }
    return value;
  });
}

/** The highest rate that a flag accepts, in operations per second. */
const MAX_RATE = 1_000_000;

/** A flag whose value is a rate above zero, not necessarily a whole number. */
export function rateFlag(flag: string, description: string): Option {
  return new Option(`--${flag} <number>`, description).argParser((text) => {
    const value = Number(text);
    if (text.trim() === '' || !Number.isFinite(value) || value <= 0 || value > MAX_RATE) {
      throw badValueError(flag, text, `Pass a number above zero, up to ${MAX_RATE}.`);
    }
    return value;
  });
}

/** A flag whose value is one of a few names. */
export function choiceFlag(flag: string, description: string, choices: readonly string[]): Option {
  return new Option(`--${flag} <name>`, `${description}: ${choices.join(', ')}`).argParser((text) => {
    if (!choices.includes(text)) throw badValueError(flag, text, didYouMean(text, choices));
    return text;
  });
}

export function badValueError(flag: string, text: string, wayOut: string): AssayError {
  return new AssayError('bad-argument', `--${flag} cannot be "${text}"`, wayOut);
}
