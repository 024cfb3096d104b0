import {
  type Address,
  type Client,
  type ClientContext,
  connectedClient,
  type Operation,
  type Outcome,
  outcomes,
  type Value,
} from 'assay/plugin';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { clientLibrary } from '../shared/client-library.js';
import { storedValue } from '../shared/stored-value.js';

/** Creates the table of {@link mariadbClient}: one row for each register or list, with its value as JSON. */
export const CREATE_TABLE =
  'CREATE DATABASE assay; CREATE TABLE assay.pairs (name VARCHAR(99) PRIMARY KEY, value TEXT)';

export interface SessionOptions {
  /** Whether a read waits until the node has applied all earlier commits. */
  readonly syncWait: boolean;
  readonly isolation: 'repeatable-read' | 'snapshot-isolation' | 'serializable';
}

/** A step of a transaction, as workloads write it. */
type Step = readonly [f: string, key: string, value: Value];

export async function connect(address: Address): Promise<Connection> {
  const { createConnection } = await clientLibrary('mysql2', () => import('mysql2/promise'));
  const connection = await createConnection({ ...address, user: 'root', connectTimeout: 2000 });
  connection.on('error', () => undefined);
  return connection;
}

/** Executes each operation as one SQL transaction. */
export function mariadbClient(context: ClientContext<SessionOptions>): Client {
  const { syncWait, isolation } = context.options;
  const settings = [
    `wsrep_sync_wait = ${syncWait ? 1 : 0}`,
    `innodb_snapshot_isolation = ${isolation === 'repeatable-read' ? 0 : 1}`,
    `tx_isolation = '${isolation === 'serializable' ? 'SERIALIZABLE' : 'REPEATABLE-READ'}'`,
  ];
  return connectedClient(context, {
    async connect(node) {
      const connection = await connect(context.address(node));
      await connection.query(`SET ${settings.join(', ')}`);
      return connection;
    },
    invoke: execute,
    close: (connection) => connection.destroy(),
    // A COMMIT that ends in a deadlock was rolled back: another node's transaction had changed the same row before.
    surelyNot: ['before COMMIT', 'ER_LOCK_DEADLOCK'],
  });
}

async function execute(connection: Connection, { f, key = '', value = null }: Operation): Promise<Outcome> {
  const done: Step[] = [];
  const perform = async (step: Step) => done.push(await performStep(connection, step));
  let isMismatch = false;
  try {
    await connection.query('BEGIN');
    if (f === 'txn') for (const step of value as unknown as readonly Step[]) await perform(step);
    if (f === 'read' || f === 'cas') await perform(['r', key, null]);
    if (f === 'write') await perform(['w', key, value]);
    if (f === 'cas') {
      const [expected, wanted = null] = value as readonly Value[];
      isMismatch = done[0]?.[2] !== expected;
      if (!isMismatch) await perform(['w', key, wanted]);
    }
  } catch (error) {
    throw new Error(`failed before COMMIT: ${error}`);
  }
  await connection.query('COMMIT');
  if (isMismatch) return outcomes.casMismatch();
  if (f === 'txn') return outcomes.ok(done);
  return f === 'read' ? outcomes.ok(done[0]?.[2]) : outcomes.ok();
}

/** Returns the step, with the value that a read found. */
async function performStep(connection: Connection, [f, key, value]: Step): Promise<Step> {
  if (f === 'r') {
    const [[row]] = await connection.query<RowDataPacket[]>('SELECT value FROM assay.pairs WHERE name = ?', [key]);
    return [f, key, row ? storedValue(row.value) : null];
  }
  const isAppend = f === 'append';
  const next = isAppend ? 'JSON_MERGE_PRESERVE(value, VALUES(value))' : 'VALUES(value)';
  const insert = `INSERT INTO assay.pairs VALUES (?, ?) ON DUPLICATE KEY UPDATE value = ${next}`;
  await connection.query(insert, [key, JSON.stringify(isAppend ? [value] : value)]);
  return [f, key, value];
}
