import { flag } from 'assay/plugin';

/** The option with which an adapter does exactly what it did when older schedules were recorded. */
export const BASIC = flag(false).meta({
  description: 'use the npm client and fixed members, as schedules from earlier versions of Assay do',
  ofOlderSchedules: true,
});
