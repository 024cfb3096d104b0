import { type Address, messageOf, type ProbeResult } from 'assay/plugin';
import { connect } from './client.js';

/** Each is a command of Redis. */
export const MAINTENANCE_ACTIONS = ['bgrewriteaof', 'bgsave'] as const;

export async function runMaintenance(address: Address, action: string): Promise<ProbeResult> {
  try {
    const redis = await connect(address);
    return { confirmed: true, detail: String(await redis.call(action).finally(() => redis.disconnect())) };
  } catch (error) {
    return { confirmed: false, detail: messageOf(error) };
  }
}
