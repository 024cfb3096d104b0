/** The type of a message of any protocol: its field `type` or `kind`, or else the names of its fields. */
export function messageType(message: unknown): string {
  if (typeof message !== 'object' || message === null || Symbol.iterator in message) return 'message';
  const { type, kind } = message as { type?: unknown; kind?: unknown };
  return String(type ?? kind ?? Object.keys(message).join('+'));
}
