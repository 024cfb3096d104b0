import { type Address, messageOf, type ProbeResult } from 'assay/plugin';
import { connect } from './client.js';

export const MAINTENANCE_ACTIONS = ['flush-tables', 'flush-logs'] as const;

export async function runMaintenance(address: Address, action: string): Promise<ProbeResult> {
  const sql = `FLUSH LOCAL ${action === 'flush-logs' ? 'LOGS' : 'TABLES'}`;
  try {
    const connection = await connect(address);
    await connection.query({ sql, timeout: 5000 }).finally(() => connection.destroy());
    return { confirmed: true, detail: 'done' };
  } catch (error) {
    return { confirmed: false, detail: messageOf(error) };
  }
}
