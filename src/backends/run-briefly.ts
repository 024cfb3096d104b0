import type { Micros } from '../core/kernel/units.js';
import type { Clock } from '../core/ports/clock.js';
import type { MachineId, ProgramEnd, ProgramRunner, ProgramSpec } from '../core/ports/programs.js';

const MOST_OUTPUT = 1000;

interface BriefRun extends Pick<ProgramSpec, 'env' | 'user'> {
  readonly clock: Clock;
  readonly programs: Pick<ProgramRunner, 'start'>;
  readonly limitUs: Micros;
  /** Waits before the next look at the program. If it throws, the program is killed. */
  pause(): Promise<void>;
}

/**
 * Runs a short program, and kills it at the limit.
 *
 * @returns how it has failed, with the end of its output: "ended with 7". Undefined if it has exited with 0.
 */
export async function runBriefly(
  machine: MachineId,
  args: readonly string[],
  { clock, programs, limitUs, pause, env, user }: BriefRun,
): Promise<string | undefined> {
  const seen: { output: string; end?: ProgramEnd } = { output: '' };
  const running = programs.start(machine, {
    args,
    env,
    user,
    onOutput: (_, bytes) => {
      seen.output = (seen.output + Buffer.from(bytes).toString()).slice(-MOST_OUTPUT);
    },
    onEnd: (end) => {
      seen.end = end;
    },
  });
  try {
    for (const untilUs = clock.nowUs() + limitUs; !seen.end && clock.nowUs() <= untilUs; ) await pause();
    const { end, output } = seen;
    if (end?.kind === 'exited' && end.code === 0) return undefined;
    const how = end?.kind === 'exited' ? `ended with ${end.code}` : `did not end within ${limitUs / 1e6} s`;
    return output.trim() === '' ? how : `${how}:\n${output.trim()}`;
  } finally {
    if (!seen.end) running.kill();
  }
}
