import type { FilePosition } from '../../core/reading/malformed.js';

/** One way to read what a history leaves open. */
interface Reading {
  /** A clause that follows "if". */
  readonly means: string;
  /** The flag of `assay check` that chooses it. */
  readonly flag: string;
}

/** A detail that tools record in different ways, so that a history may allow two readings. */
export interface Convention {
  /** Follows "the history does not say". */
  readonly question: string;
  /**
   * What the other reading can do to a verdict.
   * - `ignores`: it only drops observations, so a violation under it is one under both readings.
   * - `excuses`: it can explain a violation, but shows no new one.
   * - `either`: it can also turn a valid history into an invalid one.
   */
  readonly effect: 'ignores' | 'excuses' | 'either';
  readonly usual: Reading;
  readonly other: Reading;
}

const QUOTED_NUMBERS = {
  question: 'whether a number in quotes is that number',
  usual: { means: '"1" differs from 1', flag: '--quoted-numbers different' },
  other: { means: '"1" is 1', flag: '--quoted-numbers same' },
} as const;

const OF_RECORDS = {
  nilRead: {
    question: 'what a read without a value means',
    effect: 'ignores',
    usual: { means: 'such a read found the object empty', flag: '--nil-read nothing' },
    other: { means: 'its result is not known', flag: '--nil-read anything' },
  },
  failedCas: {
    question: 'why a compare-and-set failed',
    effect: 'ignores',
    usual: { means: 'such a failure found another value', flag: '--failed-cas mismatch' },
    other: { means: 'it may have any reason', flag: '--failed-cas nothing' },
  },
  orderBy: {
    question: 'whether its lines or its times have the true order',
    effect: 'either',
    usual: { means: 'the times are right', flag: '--order-by time' },
    other: { means: 'the lines are in order', flag: '--order-by lines' },
  },
  independent: {
    question: 'whether a pair is one value or a key with its value',
    effect: 'excuses',
    usual: { means: 'a pair is one value', flag: '--independent no' },
    other: { means: 'it is [key value]', flag: '--independent yes' },
  },
  quotedValues: { ...QUOTED_NUMBERS, effect: 'excuses' },
  quotedKeys: { ...QUOTED_NUMBERS, effect: 'either' },
} as const satisfies Readonly<Record<string, Convention>>;

type OfRecords = keyof typeof OF_RECORDS;

/** The model's initial value is a convention too, but no importer's. */
export type ConventionName = OfRecords | 'initial';

/** A convention that a history leaves open. */
export interface OpenConvention extends Convention {
  readonly name: ConventionName;
  /** The first record to which it matters. */
  readonly place?: FilePosition;
}

/** Decides the conventions that neither the file nor the user has settled, and remembers which those are. */
export class OpenConventions {
  private readonly places = new Map<OfRecords, FilePosition>();

  /** @param otherwise the conventions that get their other reading */
  constructor(private readonly otherwise: readonly ConventionName[] = []) {}

  /** Notes that the record at this place leaves the convention open. Returns whether it gets its other reading. */
  meet(name: OfRecords, place: FilePosition): boolean {
    if (!this.places.has(name)) this.places.set(name, place);
    return this.isOther(name);
  }

  isOther(name: OfRecords): boolean {
    return this.otherwise.includes(name);
  }

  list(): OpenConvention[] {
    return [...this.places].map(([name, place]) => ({ name, place, ...OF_RECORDS[name] }));
  }
}
