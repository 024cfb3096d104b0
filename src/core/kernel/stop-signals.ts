/** A signal that asks a process to shut down. */
export interface StopSignal {
  /** `SIGINT`, `SIGRTMIN+3` */
  readonly name: string;
  /** Its number on Linux. */
  readonly number: number;
}

export const SIGTERM: StopSignal = { name: 'SIGTERM', number: 15 };

const [RTMIN, RTMAX] = [34, 64];

/** Linux's signals, except for those of job control and those of a crash, which would pass for a clean stop. */
const NUMBERS: Readonly<Record<string, number>> = {
  ...{ HUP: 1, INT: 2, QUIT: 3, KILL: 9, USR1: 10, USR2: 12, PIPE: 13, ALRM: 14, TERM: 15, STKFLT: 16, URG: 23 },
  ...{ XCPU: 24, XFSZ: 25, VTALRM: 26, PROF: 27, WINCH: 28, IO: 29, PWR: 30 },
};

/** Reads a signal as Docker does: `SIGINT`, `int`, `2` or `SIGRTMIN+3`. Undefined if it is no signal for a shutdown. */
export function parseStopSignal(written: string | number): StopSignal | undefined {
  const word = String(written).toUpperCase().replace(/^SIG/, '');
  const [, end, offset = 0] = /^RT(MIN|MAX)([+-]\d+)?$/.exec(word) ?? [];
  const number = end ? (end === 'MIN' ? RTMIN : RTMAX) + Number(offset) : Number(NUMBERS[word] ?? /^\d+$/.exec(word));
  if (number === RTMIN) return { name: 'SIGRTMIN', number };
  if (number > RTMIN && number <= RTMAX) return { name: `SIGRTMIN+${number - RTMIN}`, number };
  const name = end ? undefined : Object.keys(NUMBERS).find((each) => NUMBERS[each] === number);
  return name === undefined ? undefined : { name: `SIG${name}`, number };
}

/** The code with which a shell reports that the signal has killed a process. */
export function exitCodeAfter({ number }: StopSignal): number {
  return 128 + number;
}
