import { type Addressed, nodeName, type Words } from './specification.js';

/** Shows values as JSON, except that the fields in `nodeFields` are shown as node names. */
export function jsonWords(nodeFields: readonly string[]): Words<unknown, Addressed, unknown> {
  const variables = (values: unknown): Record<string, string> =>
    Object.fromEntries(Object.entries(values ?? {}).map(([name, value]) => [name, inWords(name, value, nodeFields)]));
  return {
    node: variables,
    shared: (shared) => variables(typeof shared === 'object' ? shared : { shared }),
    message: ({ type, from: _from, to: _to, ...fields }) => ({
      kind: type,
      content: fieldsInWords(fields, nodeFields),
    }),
  };
}

/** Lists the fields of an object with their values: `to n2, value "v1"`. */
export function fieldsInWords(fields: unknown, nodeFields: readonly string[]): string {
  return Object.entries(fields ?? {})
    .map(([name, value]) => `${name} ${inWords(name, value, nodeFields)}`)
    .join(', ');
}

function inWords(name: string, value: unknown, nodeFields: readonly string[]): string {
  if (typeof value === 'number' && nodeFields.includes(name)) return nodeName(value);
  if (Array.isArray(value)) return `[${value.map((item) => inWords(name, item, nodeFields)).join(', ')}]`;
  if (value?.constructor === Object) return `{${fieldsInWords(value, nodeFields)}}`;
  return JSON.stringify(value) ?? 'none';
}
