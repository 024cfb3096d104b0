import { AssayError } from '../../../core/kernel/errors.js';

/** The values of variables. */
export interface Variables {
  get(name: string): string | undefined;
  /** Called for a variable that has neither a value nor a default, and so becomes an empty string. */
  onUnset(name: string): void;
  /** Called for a variable that has a value, and no default in this place. */
  onNeeded?(name: string): void;
  /** Called for a variable that a service or a build lists without a value. */
  onInherited?(name: string, value: string | undefined): void;
  /** Called with each text that depends on a variable, after the replacement. */
  onFilled?(text: string): void;
  /** Called with anything else that may have been read differently than the user means it. */
  onWarning(text: string): void;
}

const NAME = /^[_a-z][_a-z0-9]*/i;
const BRACED = /^([_a-z][_a-z0-9]*)(?:(:?)([-+?])(.*))?$/is;

/**
 * Replaces `$NAME` and `${NAME}`, with `:-`, `-`, `:+`, `+`, `:?` and `?` (Compose specification, "Interpolation").
 *
 * @param place the file and line, for errors
 * @throws AssayError `bad-file` for a malformed expression, or a required variable without a value
 */
export function interpolate(text: string, variables: Variables, place: string): string {
  let result = '';
  let at = 0;
  let isFilled = false;
  for (let dollar = text.indexOf('$'); dollar >= 0; dollar = text.indexOf('$', at)) {
    result += text.slice(at, dollar);
    const rest = text.slice(dollar + 1);
    if (rest.startsWith('{')) {
      const end = closingBrace(rest);
      if (end === undefined) throw malformed(`$${rest}`, place);
      result += evaluate(rest.slice(1, end), variables, place);
      at = dollar + end + 2;
      isFilled = true;
    } else {
      const name = NAME.exec(rest)?.[0];
      result += name === undefined ? '$' : evaluate(name, variables, place);
      at = dollar + 1 + (name?.length ?? (rest.startsWith('$') ? 1 : 0));
      isFilled ||= name !== undefined;
    }
  }
  result += text.slice(at);
  if (isFilled) variables.onFilled?.(result);
  return result;
}

function closingBrace(text: string): number | undefined {
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '{') depth++;
    if (text[at] === '}' && --depth === 0) return at;
  }
  return undefined;
}

function evaluate(expression: string, variables: Variables, place: string): string {
  const [, name, colon, operator, word = ''] = BRACED.exec(expression) ?? [];
  if (name === undefined) throw malformed(`\${${expression}}`, place);
  const value = variables.get(name);
  const isSet = value !== undefined && !(colon && value === '');
  if (operator === '+') return isSet ? interpolate(word, variables, place) : '';
  if (isSet && operator !== '-') variables.onNeeded?.(name);
  if (isSet) return value;
  if (operator === '-') return interpolate(word, variables, place);
  if (operator === '?') {
    const reason = word === '' ? '' : `: ${interpolate(word, variables, place)}`;
    const wayOut = 'Set the variable in your shell, or in the file .env beside the compose file.';
    throw new AssayError('bad-file', `${place} needs the variable ${name}${reason}`, wayOut);
  }
  variables.onUnset(name);
  return '';
}

function malformed(expression: string, place: string): AssayError {
  return new AssayError('bad-file', `${place}: ${expression} is not a valid variable`, 'For a dollar sign, write $$.');
}
