import type { CheckResult } from 'assay/plugin';
import type { Unread } from '../peer-reader.js';
import { quorumTable } from '../voters.js';
import { type Doubt, doubtsOf } from './doubts.js';
import { findingsOf } from './findings.js';
import { type Guess, Guesses } from './guesses.js';
import { withLines } from './mapping.js';
import { isId, OpenRequests } from './open-requests.js';
import { Reading } from './reading.js';
import { steeredFactsOf } from './steered-messages.js';
import type { Traffic, Written } from './traffic.js';
import { type VerdictSettings, verdictOnRaft } from './verdict.js';

/** How much of a run's beginning is kept to be read again, in events and in bytes. */
const MOST_KEPT = { events: 60_000, bytes: 16 * 2 ** 20 };

export type CheckSettings = Reading['settings'] & VerdictSettings;

/**
 * Checks the traffic of one run. A violation must hold under every reading that fits the traffic. So if the plain reading
 * has a finding, the traffic is read again with each guess that fits, and the verdict is that of the cleanest reading.
 */
export class MessageCheck {
  readonly plain: Reading;
  private readonly guesses: Guesses;
  /** The readings that follow the traffic, by their guesses. */
  private readonly readings = new Map<string, Reading>();
  private made = 0;
  /** Undefined once it is too long. From then on, only the readings that exist can be chosen. */
  private kept: Traffic[] | undefined = [];
  private keptBytes = 0;
  private readonly requests = new OpenRequests<Written>();
  private failure: { readonly error: unknown } | undefined;

  constructor(private readonly settings: CheckSettings) {
    quorumTable(settings.mapping.quorums, settings.nodes.length, settings.mapping.voters);
    this.plain = new Reading(this.made++, settings);
    this.guesses = new Guesses(this.plain);
  }

  /** A failure of the judge is kept for {@link conclude}, because the caller may be a node's system call. */
  observe(traffic: Traffic, bytes = 0): void {
    if (this.failure) return;
    try {
      this.follow(traffic);
      this.keptBytes += bytes;
      if (this.kept && (this.kept.push(traffic) > MOST_KEPT.events || this.keptBytes > MOST_KEPT.bytes)) this.settle();
    } catch (error) {
      this.failure = { error };
    }
  }

  /**
   * The check is undefined if no message matched Raft's, and none was expected to.
   *
   * @param ofTraffic the doubts that hold under every reading
   */
  conclude(
    unread?: Unread,
    ofTraffic: readonly Doubt[] = [],
  ): { readonly check: CheckResult | undefined; readonly doubts: readonly Doubt[] } {
    if (this.failure) throw new Error("the check of Raft's messages has failed", { cause: this.failure.error });
    const fitting = this.guesses.fitting();
    const chosen = this.choose(fitting);
    const untried = fitting.filter(
      (guess) => !this.kept && ![...this.readings.keys()].some((key) => key.includes(keyOf([guess]))),
    );
    let reading = this.read(chosen) ?? this.plain;
    // A finding cites lines of its log, so that must be saved.
    if (chosen.length > 0 && this.weightOf(reading) > 0 && this.settings.save)
      reading = this.read(chosen, true) ?? reading;
    const ofGuesses = fitting.map((guess): Doubt => {
      if (untried.includes(guess) && this.weightOf(reading) > 0)
        return { ...guess, voids: guess.reading.groups ? 'all' : guess.properties, isAdvised: true };
      const isUsed =
        chosen.includes(guess) || (guess.isLikely && !chosen.some((each) => each.line?.groups && guess.line?.groups));
      const isAdvised = isUsed || guess.isAdvised === true;
      return { ...guess, properties: isUsed ? guess.properties : [], isAdvised };
    });
    const doubts = [...ofTraffic, ...ofGuesses, ...doubtsOf(reading, this.settings)];
    const explained = reading === this.plain ? 0 : findingsOf(this.plain, [], this.settings).total;
    return { check: verdictOnRaft({ ...this.settings, reading, doubts, unread, explained }), doubts };
  }

  private follow(traffic: Traffic): void {
    const written = traffic.kind === 'written' ? traffic : undefined;
    const fields = written?.body && this.plain.names.unwrap(written.body);
    if (written?.body) this.pair(written);
    this.plain.observe(traffic, fields);
    for (const reading of this.readings.values()) reading.observe(traffic, fields);
    if (!written) return;
    const [translated] = written.readings;
    if (translated) this.guesses.observe(written, fields, translated.fields);
    const { raftWire } = this.settings;
    const steered = raftWire && !this.plain.stop && steeredFactsOf(written, this.plain.names);
    if (steered) raftWire.note(steered);
  }

  private pair(written: Written): void {
    const { link, asks, answers } = written;
    const request = isId(answers) ? this.requests.answered(`${link.to} ${link.from} ${answers}`) : undefined;
    written.request = request ?? written.request;
    if (isId(asks) && !request) this.requests.delivered(`${link.from} ${link.to} ${asks}`, written);
  }

  /** The fewest guesses that give the cleanest reading. One that the traffic suggests is given up only for no violation. */
  private choose(fitting: readonly Guess[]): readonly Guess[] {
    const weigh = (guesses: readonly Guess[]): number => {
      const reading = this.read(guesses);
      return reading ? this.weightOf(reading) : Number.POSITIVE_INFINITY;
    };
    if (fitting.length === 0 || weigh([]) === 0) return [];
    let best = fitting.filter(
      (guess) => this.kept || [...this.readings.keys()].some((key) => key.includes(keyOf([guess]))),
    );
    const prefers = (fewer: readonly Guess[], isLikely: boolean): boolean =>
      weigh(fewer) <= weigh(best) && (!isLikely || weigh(fewer) < VIOLATION || weigh(fewer) === weigh(best));
    for (const guess of best.toReversed()) {
      const fewer = best.filter((each) => each !== guess);
      if (prefers(fewer, guess.isLikely)) best = fewer;
    }
    return prefers(
      [],
      best.some(({ isLikely }) => isLikely),
    )
      ? []
      : best;
  }

  private weightOf(reading: Reading): number {
    const { violations, total } = findingsOf(reading, doubtsOf(reading, this.settings), this.settings);
    return reading.stop && !this.plain.stop
      ? Number.POSITIVE_INFINITY
      : total + (violations.length > 0 ? VIOLATION : 0);
  }

  /** Undefined if the beginning of the traffic is no longer kept. */
  private read(guesses: readonly Guess[], saves = false): Reading | undefined {
    if (guesses.length === 0) return this.plain;
    const key = keyOf(guesses);
    const known = this.readings.get(key);
    if (this.kept === undefined || (known && (!saves || known.settings.save))) return known;
    const mapping = withLines(
      this.settings.mapping,
      guesses.map(({ reading }) => reading),
    );
    const reading = new Reading(this.made++, {
      ...this.settings,
      mapping,
      save: saves ? this.settings.save : undefined,
    });
    for (const traffic of this.kept) reading.observe(traffic);
    this.readings.set(key, reading);
    return reading;
  }

  /** Goes on with the best reading so far, and with the one that makes every guess. */
  private settle(): void {
    const fitting = this.guesses.fitting();
    const lasting = [this.choose(fitting), fitting].map((guesses) => this.read(guesses, true));
    for (const [key, reading] of this.readings) if (!lasting.includes(reading)) this.readings.delete(key);
    this.kept = undefined;
  }
}

/** A violation weighs more than any number of warnings. */
const VIOLATION = 1e9;

function keyOf(guesses: readonly Guess[]): string {
  return guesses
    .map(({ reading }) => JSON.stringify(reading))
    .sort()
    .join();
}
