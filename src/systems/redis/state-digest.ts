import type { Address, StateDigest } from 'assay/plugin';
import { connect } from './client.js';

/**
 * Reads the replication id, the offset and the data in one step. Equal ids and offsets mean equal data, which is what
 * PSYNC relies on. `DEBUG DIGEST` is off by default since 7.0.
 *
 * It gives nothing if the offset does not describe the data: on a master that has never had a replica, on a replica
 * without its master, which may have emptied itself, and while keys can expire.
 */
const SCRIPT = `
local info = redis.call('info', 'replication')
local function field(name) return string.match(info, '\\n' .. name .. ':(%w+)') end
local isMaster = field('role') == 'master'
if isMaster and field('repl_backlog_active') ~= '1' then return nil end
if not isMaster and field('master_link_status') ~= 'up' then return nil end
if string.match(redis.call('info', 'keyspace'), 'expires=[1-9]') then return nil end
local function sorted(list) table.sort(list) return list end
local digest = ''
for _, key in ipairs(sorted(redis.call('keys', '*'))) do
  local held = redis.call('type', key).ok
  if held == 'string' then held = redis.call('get', key)
  elseif held == 'set' then held = table.concat(sorted(redis.call('smembers', key)), ',') end
  digest = redis.sha1hex(digest .. key .. ' ' .. held)
end
return { field('master_replid'), field(isMaster and 'master_repl_offset' or 'slave_repl_offset'), redis.sha1hex(digest) }`;

export async function readStateDigest(address: Address): Promise<StateDigest | undefined> {
  const redis = await connect(address).catch(() => undefined);
  const answer = (await redis?.eval(SCRIPT, 0).catch(() => undefined)) as [string, string, string] | null | undefined;
  redis?.disconnect();
  if (!answer) return undefined;
  const [id, offset, digest] = answer;
  return { index: Number(offset), digest: digest.slice(0, 12), scope: `replication ${id.slice(0, 12)}` };
}
