import { messageType } from '../../core/history/message-type.js';
import { count } from '../../core/kernel/count.js';
import { isObject } from '../../core/kernel/is-object.js';
import { isBase64 } from '../../core/kernel/log-lines.js';

/** Fields that say what a message is, or only route it. */
const ENVELOPE: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to']);

const MOST = { fields: 6, characters: 24 } as const;

/** "request_vote (term 3, last_log_index 7)". A message that is no object is quoted. */
export function describeMessage(message: unknown): string {
  if (typeof message === 'string' && isBase64(message)) return 'a message';
  if (!isObject(message)) return JSON.stringify(message) ?? 'a message';
  const fields = fieldsOf(message);
  const shown = fields.length > MOST.fields ? [...fields.slice(0, MOST.fields), '…'] : fields;
  const type = typeof message.type === 'string' ? messageType(message) : 'a message';
  return shown.length > 0 ? `${type} (${shown.join(', ')})` : type;
}

/** The fields that have a value, with those of inner objects. Base64 tells a reader nothing. */
function fieldsOf(message: Record<string, unknown>): string[] {
  return Object.entries(message).flatMap(([name, value]) => {
    if (
      (ENVELOPE.has(name) && (name !== 'type' || typeof value === 'string')) ||
      value === null ||
      value === undefined ||
      value === ''
    )
      return [];
    if (Array.isArray(value)) return [`${name}: ${count(value.length, 'item')}`];
    if (isObject(value)) return fieldsOf(value);
    const text = String(value);
    if (typeof value === 'string' && isBase64(text)) return [];
    return [`${name} ${text.length > MOST.characters ? `${text.slice(0, MOST.characters)}…` : text}`];
  });
}
