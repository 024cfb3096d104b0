/**
 * `{ ...object, ...more }`, for frequent code in which `more` has new fields. V8 gives each result of such a spread a shape of
 * its own. That takes a microsecond, and slows down all code that reads the result.
 */
export function withFields<Base extends object, const More extends object>(object: Base, more: More): Base & More {
  return Object.assign({}, object, more);
}
