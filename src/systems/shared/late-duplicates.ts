import { type ClientContext, type Operation, type Outcome, sleep, usFromMs } from 'assay/plugin';

/** Share of the answered commands that their client sends again. */
const SHARE = 0.15;

/** Commands that change nothing: one succeeds, and one fails. */
const FILLERS: readonly Operation[] = [{ f: 'txn', value: [] }, { f: 'nothing' }];

/** The last values of small integers. A session's numbers need only rise, so they may jump there. */
const LAST_SERIALS = [2 ** 8 - 1, 2 ** 16 - 1, 2 ** 31 - 1, 2 ** 32 - 1];

/** The session of a command that has just been answered. */
export interface AnsweredSession<Answer extends Outcome> {
  readonly serial: number;
  /** Sends a further command, and waits for its outcome. */
  sendNext(operation: Operation, serial: number): Promise<unknown>;
  /** Sends the answered command again. Undefined if the cluster does not tell its outcome. */
  sendAgain(): Promise<Answer | undefined>;
}

/**
 * Now and then, acts as if an answer had been lost: waits, perhaps goes on with the session, and sends the command again. The cluster
 * may refuse to say what became of it. But if it does say, that is the answer which the history gets and the checkers judge.
 */
export async function afterLateDuplicate<Answer extends Outcome>(
  first: Answer,
  { serial, sendNext, sendAgain }: AnsweredSession<Answer>,
  { clock, random, timeoutMs }: Pick<ClientContext<unknown>, 'clock' | 'random' | 'timeoutMs'>,
  deadlineUs: number,
): Promise<Answer> {
  const timeoutUs = usFromMs(timeoutMs);
  // After a slow answer, more waiting would look like an outage.
  if (deadlineUs - clock.nowUs() < 0.75 * timeoutUs || !random.chance(SHARE)) return first;
  await sleep(clock, Math.floor((timeoutUs / 8) * random.float() ** 3));
  if (random.chance(0.5)) {
    const jump = random.chance(0.5) ? LAST_SERIALS.find((last) => last > serial) : undefined;
    await sendNext(random.pick(FILLERS), jump ?? serial + 1);
  }
  return (await sendAgain()) ?? first;
}
