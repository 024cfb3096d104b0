import type { IsolationLevel } from '../../../../core/contracts/isolation.js';
import { DEADLINE_CHECK_MASK } from '../../../linearizability-checker/budget/deadline.js';
import { showValue } from '../../../models/formatting.js';
import type { CyclicVersions } from '../dependencies/register-dependencies.js';
import type { AnomalyCollector } from '../findings.js';
import type { AnomalyKind } from '../isolation-levels.js';
import type { ScanContext } from '../log/key-accesses.js';
import { INITIAL_READ, NO_WRITER, SEVERAL_WRITERS, type TransactionLog, UNKNOWN_READ } from '../log/transaction-log.js';
import { describeReadValue, TransactionNames } from '../stories/transaction-names.js';

const FROM_ZERO = ' (if keys initially hold 0, pass --initial 0 to `assay check`)';

/** Finds the anomalies of registers that a single read proves, without a dependency cycle. */
export function findRegisterAnomalies(scan: ScanContext, findings: AnomalyCollector): void {
  const { log, accesses, pulse } = scan;
  const intermediate = new Uint8Array(log.versionValues.length);
  const writtenBy = new Int32Array(log.versionValues.length).fill(-1);
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (!log.writesAt(operation)) continue;
    writtenBy[log.valueAt(operation)] = operation;
    if (accesses.final[operation] === 0) intermediate[log.valueAt(operation)] = 1;
  }
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    const version = log.valueAt(operation);
    if (log.writesAt(operation) || version === UNKNOWN_READ) continue;
    const reader = accesses.transaction[operation] as number;
    findInternal(scan, operation, reader, findings);
    const writer = version < 0 ? SEVERAL_WRITERS : log.versionWriters.at(version);
    if (writer === SEVERAL_WRITERS) continue;
    const report = (kind: AnomalyKind, why: (names: TransactionNames) => string) =>
      findings.tell(kind, (names) => {
        const { name } = log.key(log.keyAt(operation));
        return `${names.of(reader)} read ${name} = ${describeReadValue(log, operation)}, ${why(names)}`;
      });
    if (writer === NO_WRITER)
      report(
        'garbage-read',
        () => `which no transaction wrote${describeReadValue(log, operation) === '0' ? FROM_ZERO : ''}`,
      );
    else if (writer === reader) {
      if ((writtenBy[version] as number) > operation) report('future-read', () => 'before it wrote this value itself');
    } else if (log.isAborted(writer)) {
      report('G1a', (names) => `which the aborted ${names.of(writer)} had written`);
      findDirtyUpdate(scan, operation, writer, findings);
    } else if (intermediate[version] === 1) {
      report(
        'G1b',
        (names) => `an intermediate value, which ${names.of(writer)} overwrote later in the same transaction`,
      );
    }
  }
}

/** Finds a committed transaction that overwrote an aborted write after reading it. */
function findDirtyUpdate(
  { log, accesses }: ScanContext,
  read: number,
  aborted: number,
  findings: AnomalyCollector,
): void {
  const transaction = accesses.transaction[read] as number;
  const key = log.keyAt(read);
  for (let operation = read + 1; operation < log.start(transaction + 1); operation++) {
    if (log.keyAt(operation) !== key || accesses.previous[operation] !== read || !log.writesAt(operation)) continue;
    findings.tell('dirty-update', (names) => {
      const value = showValue(log.versionValues[log.valueAt(operation)]);
      return `${names.of(transaction)} wrote ${value} to ${log.key(key).name} on top of ${describeReadValue(log, read)}, which the aborted ${names.of(aborted)} had written`;
    });
  }
}

/**
 * Checks axiom INT (Cerone, Bernardi & Gotsman, CONCUR 2015): a read returns what the same transaction last read from or
 * wrote to the key.
 */
function findInternal(
  { log, accesses }: ScanContext,
  operation: number,
  reader: number,
  findings: AnomalyCollector,
): void {
  const before = accesses.previous[operation] as number;
  if (before === -1) return;
  const value = (at: number) => {
    const version = log.valueAt(at);
    return version === INITIAL_READ ? log.key(log.keyAt(at)).initial : (log.versionValues[version] ?? null);
  };
  if (value(before) === value(operation)) return;
  findings.tell('internal', (names) => {
    const { name } = log.key(log.keyAt(operation));
    const did = log.writesAt(before) ? 'written' : 'read';
    return `${names.of(reader)} read ${name} = ${describeReadValue(log, operation)}, but it had just ${did} ${showValue(value(before))} itself`;
  });
}

type Assumption = CyclicVersions['assumption'];

/** For each assumption: what determines the order of a register's versions, in the words of the story. */
const SOURCE_OF_ORDER: Readonly<Record<Assumption, string>> = {
  'writes-follow-reads': 'what transactions read before they wrote',
  sequential: 'the sequence of transactions in each process',
  linearizable: 'the times at which the transactions began and ended',
};

/** Levels that imply each assumption. If undefined, the levels of the anomaly's kind apply. */
const IMPLIED_BY: Readonly<Record<Assumption, readonly IsolationLevel[] | undefined>> = {
  'writes-follow-reads': undefined,
  sequential: ['strong-session-serializable', 'strict-serializable'],
  linearizable: ['strict-serializable'],
};

/** Reports registers whose versions form a cycle, which shows that an assumption about them is wrong. */
export function reportCyclicVersions(
  log: TransactionLog,
  cyclic: readonly CyclicVersions[],
  findings: AnomalyCollector,
): void {
  for (const { key, states, assumption } of cyclic) {
    findings.add('cyclic-versions', () => {
      const { name } = log.key(key);
      const implying = IMPLIED_BY[assumption];
      const value = (state: number) => showValue(log.versionValues[state] ?? null);
      const cycle = [...states, states[0] as number].map(value).join(', then ');
      const title = `${name} would have to hold ${cycle}`;
      const writers = states.flatMap((state) => {
        const writer = state < log.versionValues.length ? log.validWriter(state) : NO_WRITER;
        return writer === NO_WRITER ? [] : [writer];
      });
      const names = new TransactionNames(log);
      const named = writers.map((writer) => names.short(writer));
      return {
        title,
        story: [
          `This order follows from ${SOURCE_OF_ORDER[assumption]}.`,
          ...(named.length > 0 ? [`The values were written by ${named.join(', ')}.`] : []),
          ...names.operations(),
        ],
        transactions: names.transactions,
        ...(implying && { excludes: implying }),
      };
    });
  }
}
