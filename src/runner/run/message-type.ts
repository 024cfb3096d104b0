/** The type of a message of any protocol: its field `type` or `kind`. */
export function messageType(message: unknown): string {
  const { type, kind } = (message ?? {}) as { type?: unknown; kind?: unknown };
  return String(type ?? kind ?? 'message');
}
