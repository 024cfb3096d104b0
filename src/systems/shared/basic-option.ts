import { flag } from 'assay/plugin';

/** The option with which an adapter has the client and the command with which older schedules were recorded. */
export const BASIC = flag(false).meta({
  description: 'use the npm client and fixed members, as schedules from earlier versions of Assay do',
  formerly: 'true',
});

/** For `mayFailUnder`. */
export const FIXED_MEMBERS = {
  'remove-member': { treatment: 'left-out', reason: 'with --basic, the servers accept no membership changes' },
} as const;
