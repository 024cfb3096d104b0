import picocolors from 'picocolors';

const { NO_COLOR, FORCE_COLOR, TERM } = process.env;

const isWanted = FORCE_COLOR ? !['0', 'false'].includes(FORCE_COLOR) : process.stdout.isTTY === true && TERM !== 'dumb';

/** Colours for a terminal. By itself, picocolors would also colour a pipe if `CI` is set, and on Windows. */
export const colours = picocolors.createColors(!NO_COLOR && isWanted);
