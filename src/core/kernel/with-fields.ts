/**
 * Like `{ ...object, ...more }`, but faster on hot paths in which `more` adds new fields. With a spread, V8 gives each
 * result its own hidden class, which takes a microsecond and slows down all code that reads the result.
 */
export function withFields<Base extends object, const More extends object>(object: Base, more: More): Base & More {
  return Object.assign({}, object, more);
}
