import {
  type FieldType,
  FROM_SUPERVISOR,
  type MessageLayouts,
  REPORTS_WITH_EFFECT,
  TO_SUPERVISOR,
} from '../../src/guests/linux/wire/messages.js';

/** A field's type in C, and its letter in a layout. */
const IN_C: Readonly<Record<FieldType, readonly [type: string, letter: string]>> = {
  number: ['int64_t ', 'n'],
  nanos: ['int64_t ', 'n'],
  flag: ['int64_t ', 'n'],
  text: ['const char *', 't'],
  bytes: ['Bytes ', 'b'],
};

const snake = (name: string) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
const typeOf = (kind: string) => kind.replace(/^./, (letter) => letter.toUpperCase());
const layoutOf = (fields: MessageLayouts[string]) =>
  `"${Object.values(fields).reduce((all, type) => all + IN_C[type][1], '')}"`;

function structs(definitions: MessageLayouts, suffix: string): string[] {
  return Object.entries(definitions).map(([kind, fields]) => {
    const members = Object.entries(fields).map(([name, type]) => `${IN_C[type][0]}${snake(name)}; `);
    return `typedef struct { ${members.join('')}} ${typeOf(kind)}${suffix};`;
  });
}

/** The text of supervisor/wire/messages.h. */
export function messagesHeader(): string {
  const [orders, reports] = [Object.entries(TO_SUPERVISOR), Object.entries(FROM_SUPERVISOR)];
  return [
    '// Generated from ../../wire/messages.ts, which says what each message means. Do not edit.',
    '// clang-format off',
    '#pragma once',
    '#include "../base/base.h"',
    '',
    ...structs(TO_SUPERVISOR, 'Order'),
    '',
    'typedef enum {',
    ...orders.map(([kind]) => `  ${snake(kind).toUpperCase()},`),
    '} OrderKind;',
    '',
    'typedef struct {',
    '  OrderKind kind;',
    '  union {',
    '    char fields;',
    ...orders.map(([kind]) => `    ${typeOf(kind)}Order ${snake(kind)};`),
    '  };',
    '} Order;',
    '',
    `#define ORDER_LAYOUTS {${orders.map(([, fields]) => layoutOf(fields)).join(', ')}}`,
    '',
    ...structs(FROM_SUPERVISOR, 'Report'),
    '',
    '// The number, the layout, and whether it has an effect.',
    ...reports.map(
      ([kind, fields], at) =>
        `#define FORM_OF_${typeOf(kind)} {${at}, ${layoutOf(fields)}, ${kind in REPORTS_WITH_EFFECT}}`,
    ),
    '',
  ].join('\n');
}
