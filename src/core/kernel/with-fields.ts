/**
 * Like `{ ...object, ...more }`, for hot paths in which `more` adds new fields. V8 gives each result of such a spread
 * its own hidden class. That takes a microsecond, and slows down all code that reads the result.
 */
export function withFields<Base extends object, const More extends object>(object: Base, more: More): Base & More {
  return Object.assign({}, object, more);
}
