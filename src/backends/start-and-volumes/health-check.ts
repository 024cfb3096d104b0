/** How to tell that a machine is healthy. */
export interface HealthCheck {
  readonly command: readonly string[];
  readonly timeoutMs?: number | undefined;
  /** How long it may fail at the start. */
  readonly patienceMs?: number | undefined;
}

/** An image's `HEALTHCHECK`, as the engine describes it. Its times are nanoseconds, and 0 stands for the default. */
interface Described {
  readonly Test?: readonly string[] | undefined;
  readonly Timeout?: number | undefined;
  readonly Interval?: number | undefined;
  readonly StartPeriod?: number | undefined;
  readonly Retries?: number | undefined;
}

/** The command of a check in Docker's form, which begins with `CMD`, `CMD-SHELL` or `NONE`. */
export function healthCheckCommand(
  [form, ...words]: readonly string[] = [],
  shell = ['/bin/sh', '-c'],
): string[] | undefined {
  return form === 'CMD' ? words : form === 'CMD-SHELL' ? [...shell, words.join(' ')] : undefined;
}

/** @param config that of an image */
export function healthCheckIn(config: object): HealthCheck | undefined {
  const { Healthcheck, Shell } = config as { Healthcheck?: Described | null; Shell?: string[] | null };
  const { Test, Timeout, Interval, StartPeriod = 0, Retries } = Healthcheck ?? {};
  const command = healthCheckCommand(Test, Shell ?? undefined);
  const patienceMs = (StartPeriod + (Retries || 3) * (Interval || 30e9)) / 1e6;
  return command && { command, timeoutMs: (Timeout || 30e9) / 1e6, patienceMs };
}
