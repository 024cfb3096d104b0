import { type ClientContext, type Operation, type Outcome, sleep, usFromMs } from 'assay/plugin';

/** Share of the answered commands that their client sends again. */
const SHARE = 0.15;

/** Commands that change nothing: one succeeds, and one fails. */
const FILLERS: readonly Operation[] = [{ f: 'txn', value: [] }, { f: 'nothing' }];

/**
 * The maximum values of small integer types. A session's serials only have to increase, so they may jump to these
 * boundaries.
 */
const LAST_SERIALS = [2 ** 8 - 1, 2 ** 16 - 1, 2 ** 31 - 1, 2 ** 32 - 1];

/** The session of a command that has just been answered. */
export interface AnsweredSession<Answer extends Outcome> {
  readonly serial: number;
  /** Sends a further command, and waits for its outcome. */
  sendNext(operation: Operation, serial: number): Promise<unknown>;
  /** Resends the answered command. Undefined if the cluster does not report its outcome. */
  sendAgain(): Promise<Answer | undefined>;
}

/**
 * Occasionally pretends that an answer was lost: waits, perhaps sends more commands in the session, and then resends
 * the command. The cluster may refuse to report its outcome. But if it does report one, that answer goes into the
 * history and is checked.
 */
export async function afterLateDuplicate<Answer extends Outcome>(
  first: Answer,
  { serial, sendNext, sendAgain }: AnsweredSession<Answer>,
  { clock, random, timeoutMs }: Pick<ClientContext<unknown>, 'clock' | 'random' | 'timeoutMs'>,
  deadlineUs: number,
): Promise<Answer> {
  const timeoutUs = usFromMs(timeoutMs);
  // Skip the duplicate after a slow answer, because more waiting would look like an outage.
  if (deadlineUs - clock.nowUs() < 0.75 * timeoutUs || !random.chance(SHARE)) return first;
  await sleep(clock, Math.floor((timeoutUs / 8) * random.float() ** 3));
  if (random.chance(0.5)) {
    const jump = random.chance(0.5) ? LAST_SERIALS.find((last) => last > serial) : undefined;
    await sendNext(random.pick(FILLERS), jump ?? serial + 1);
  }
  return (await sendAgain()) ?? first;
}
