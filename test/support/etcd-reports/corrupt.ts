import type { Random } from '../../../src/core/kernel/random.js';
import type { Recorded, Report, Result } from './records.js';

type Corruption = (report: Report, random: Random) => void;

const one = <Item>(items: readonly Item[], random: Random, change: (item: Item) => unknown) => {
  if (items.length > 0) change(random.pick(items));
};
const resultsOf = ({ operations }: Report): Result[] =>
  operations.flatMap(({ Output }) => (Output.Range ? [Output.Range] : (Output.Txn?.Results ?? [])));
const foundIn = (report: Report) => resultsOf(report).flatMap(({ KVs }) => KVs);
const answered = ({ operations }: Report): Recorded[] => operations.filter(({ Output }) => Output.Revision > 0);
const timedOut = ({ operations }: Report): Recorded[] => operations.filter(({ Output }) => Output.Error);
const responsesOf = ({ watches }: Report) => watches.flatMap(({ Responses }) => Responses);
const eventsOf = (report: Report) => responsesOf(report).flatMap(({ Events }) => Events);
const offByOne = (number: number, random: Random) => (number > 1 && random.chance(0.5) ? number - 1 : number + 1);

/** Small changes of a report. Most of them make it invalid. */
export const CORRUPTIONS = {
  value: (report, random) =>
    one(foundIn(report), random, (found) => Object.assign(found, { Value: random.pick(foundIn(report)).Value })),
  'stale key': (report, random) =>
    one(foundIn(report), random, (found) =>
      Object.assign(found, random.pick(foundIn(report).filter(({ Key }) => Key === found.Key))),
    ),
  'revision of a key': (report, random) =>
    one(foundIn(report), random, (found) => Object.assign(found, { ModRevision: offByOne(found.ModRevision, random) })),
  version: (report, random) =>
    one(foundIn(report), random, ({ Key, ModRevision, Version }) => {
      if (Version === undefined) return;
      const wrong = offByOne(Version, random);
      for (const found of foundIn(report))
        if (found.Key === Key && found.ModRevision === ModRevision) found.Version = wrong;
    }),
  'lost key': (report, random) =>
    one(
      resultsOf(report).filter(({ KVs }) => KVs.length > 0),
      random,
      (result) => {
        result.KVs.splice(random.int(0, result.KVs.length - 1), 1);
        result.Count--;
      },
    ),
  count: (report, random) =>
    one(
      resultsOf(report).filter(({ KVs, Count }) => KVs.length < Count),
      random,
      (result) => {
        result.Count = offByOne(result.Count, random);
      },
    ),
  deleted: (report, random) =>
    one(
      resultsOf(report).filter(({ Deleted }) => Deleted !== undefined),
      random,
      (result) => {
        result.Deleted = result.Deleted ? 0 : 1;
      },
    ),
  'revision of the store': (report, random) =>
    one(answered(report), random, ({ Output }) =>
      Object.assign(Output, { Revision: offByOne(Output.Revision, random) }),
    ),
  time: (report, random) =>
    one(answered(report), random, (operation) => {
      const { Call, Return } = random.pick(report.operations);
      Object.assign(operation, { Call, Return });
    }),
  'late timeouts': (report, random) =>
    one(timedOut(report), random, ({ Call }) => {
      const delay = random.int(1, Math.min(200, report.operations.length)) * 1_000_000;
      for (const each of timedOut(report))
        if (Math.abs(each.Call - Call) < delay / 4)
          Object.assign(each, { Call: each.Call + delay, Return: each.Return + delay });
    }),
  'missing write': (report, random) =>
    one(
      report.operations.filter(({ Input }) => Input.Type !== 'range'),
      random,
      (operation) => report.operations.splice(report.operations.indexOf(operation), 1),
    ),
  'missing timeouts': (report, random) => {
    const lost = new Set(timedOut(report).filter(() => random.chance(0.3)));
    report.operations = report.operations.filter((each) => !lost.has(each));
  },
  'skipped event': (report, random) =>
    one(
      responsesOf(report).filter(({ Events }) => Events.length > 0),
      random,
      ({ Events }) => Events.splice(random.int(0, Events.length - 1), 1),
    ),
  'repeated event': (report, random) =>
    one(eventsOf(report), random, (event) => random.pick(responsesOf(report)).Events.push(event)),
  'revision of an event': (report, random) =>
    one(eventsOf(report), random, (event) => Object.assign(event, { Revision: offByOne(event.Revision, random) })),
  creation: (report, random) =>
    one(eventsOf(report), random, (event) => Object.assign(event, { IsCreate: !event.IsCreate })),
  'previous value': (report, random) =>
    one(
      eventsOf(report).flatMap(({ PrevValue }) => PrevValue ?? []),
      random,
      (previous) => Object.assign(previous, { ModRevision: offByOne(previous.ModRevision, random) }),
    ),
} as const satisfies Readonly<Record<string, Corruption>>;
