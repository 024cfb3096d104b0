import { RESTART_DELAY_US } from '../../../backends/sim/faults/process-faults.js';
import type { ReplayEvent, ReplayTask } from './driver.js';
import { haltAtWatchpoint, type MoveContext, STOP_REASONS, type StopReason } from './halt.js';
import { parseHexNumber } from './hex.js';
import { gdbSignal, SIGNAL } from './signals.js';
import { breaksAt, type Traps } from './traps.js';

/** What gdb asks for with `vCont`. */
export interface ResumeRequest {
  readonly stepped: number | undefined;
  /** The steps go on while the thread is at one of these addresses. */
  readonly range: { readonly from: number; readonly to: number };
  /** gdb expects no other thread to stop. The others still run: only the recorded order of threads replays. */
  readonly only: number | undefined;
  readonly signal: number;
}

/** @param current the thread that an action without one is for */
export function parseResumption(packet: string, current: number): ResumeRequest {
  const actions = packet
    .split(';')
    .slice(1)
    .map((action) => {
      const [what = '', thread = '-1'] = action.split(':');
      return {
        letter: what.charAt(0),
        numbers: what.slice(1).split(',').map(parseHexNumber),
        thread: parseHexNumber(thread),
      };
    });
  const step = actions.find(({ letter }) => 'sSr'.includes(letter));
  const [from = 0, to = 0] = step?.letter === 'r' ? step.numbers : [];
  const [first] = actions;
  return {
    stepped: step && (step.thread > 0 ? step.thread : current),
    range: { from, to },
    only: actions.length === 1 && first && first.thread > 0 ? first.thread : undefined,
    signal: actions.find(({ letter }) => 'CS'.includes(letter))?.numbers[0] ?? SIGNAL.none,
  };
}

export interface ResumeOptions extends ResumeRequest {
  readonly traps: Traps;
  /** The signals that gdb does not want to hear of, by its numbers. */
  readonly passed: ReadonlySet<number>;
  /** Whether the user has changed the program. A function that gdb calls then returns by a fault, which gdb drops. */
  readonly isChanged: boolean;
}

/** Lets the run go on as recorded, also into the node's next process, until gdb has to hear of something. */
export function* runForward(trip: MoveContext, wishes: ResumeOptions): ReplayTask<StopReason> {
  const { driver, node } = trip;
  const { file } = driver.inspector.native.launch;
  let { stepped } = wishes;
  let isStepLost = false;
  for (let dropsSignal = wishes.isChanged && wishes.signal === SIGNAL.none; ; dropsSignal = false) {
    const slice = Number(isStepLost || trip.isInterrupted());
    const news = yield* driver.go({ traps: wishes.traps, stepped, slice, dropsSignal });
    if (news.kind === 'over') return 'over';
    if (news.kind === 'down') {
      trip.say(`${node} ${news.how} at ${trip.time()}. If it starts again, your breakpoints stay in effect.`);
      isStepLost ||= stepped !== undefined;
      stepped = undefined;
    } else if (news.kind === 'up') {
      const other =
        news.native.launch.file === file
          ? ''
          : ' The node now runs a different program, so gdb will not stop at your breakpoints.';
      trip.say(
        `${node} starts again at ${trip.time()}, ${RESTART_DELAY_US / 1000} ms after its restart began.${other}`,
      );
    } else if (news.kind === 'end' && driver.isPaused) {
      trip.say(`The run ends here, at ${trip.time()}. You can still look around, or go back.`);
      return STOP_REASONS.noLater;
    } else if (news.kind === 'paused') {
      const halt = haltAt(news, trip, wishes);
      if (halt) return halt;
      if (trip.isInterrupted()) return STOP_REASONS.interrupt;
    }
  }
}

function haltAt(
  pause: Extract<ReplayEvent, { kind: 'paused' }>,
  trip: MoveContext,
  wishes: ResumeOptions,
): StopReason | undefined {
  const { driver, node } = trip;
  const { thread, address, cause, detail } = pause;
  switch (cause) {
    case 'slice':
      if (trip.isInterrupted()) return STOP_REASONS.interrupt;
      trip.say('The thread has ended during its step.');
      return STOP_REASONS.plain;
    case 'unwatched':
      trip.say(
        'This machine has no hardware watchpoints. Run `set can-use-hw-watchpoints 0` to use software watchpoints, which are slow and watch only one thread.',
      );
      return STOP_REASONS.plain;
    case 'exit':
      trip.say(`A process of ${node} is about to exit with the code ${detail}, at ${trip.time()}.`);
      return STOP_REASONS.plain;
    case 'fatal':
      if (!wishes.isChanged) trip.say(`A process of ${node} is about to die of a signal, at ${trip.time()}.`);
      return { signal: gdbSignal(detail) };
    case 'signal': {
      // gdb must know of a handler that interrupts a step. Servers meet SIGPIPE all the time.
      const signal = gdbSignal(detail);
      const isWanted = (wishes.only ?? thread) === thread && !wishes.passed.has(signal) && signal !== SIGNAL.pipe;
      return isWanted || thread === wishes.stepped ? { signal } : undefined;
    }
    default: {
      if ((wishes.only ?? thread) !== thread) return undefined;
      const [touched] = driver.position.move?.touched ?? [];
      if (touched) return haltAtWatchpoint(touched);
      const breaks = breaksAt(wishes.traps, driver.inspector, thread, address);
      if (cause !== 'step') return breaks ? STOP_REASONS.breakpoint : undefined;
      return breaks || address < wishes.range.from || address >= wishes.range.to ? STOP_REASONS.step : undefined;
    }
  }
}
