// A value that a replay needs cannot just be hidden. It is stored as `secret(VARIABLE)`, and read from that variable.
import { AssayError } from '../kernel/errors.js';
import { replaceSpans } from './find-secrets.js';
import { rememberSecrets } from './hide-secrets.js';
import { mapSettings, type Setting, secretSpansOf } from './plain-data.js';
import { isSecretSetting } from './settings.js';

type Variables = Record<string, string | undefined>;

const REFERENCE = /secret\(([A-Za-z_]\w*)\)/g;

/**
 * Replaces the secrets in the value of an option or a setting by references. A secret that one of the variables has
 * refers to that. Any other is added to them, as `ASSAY_SECRET_` and the setting's name.
 *
 * @example
 * withReferences('dbUrl', 'pg://app:hunter2@db', {}); // pg://app:secret(ASSAY_SECRET_DB_URL)@db
 * withReferences('password', 'hunter2', { DB_PASSWORD: 'hunter2' }); // secret(DB_PASSWORD)
 */
export function withReferences<Data>(name: string, data: Data, variables: Variables): Data {
  const refer = (secret: string, setting: string): string => {
    const words = setting.replace(/(?<=[a-z])(?=[A-Z])/g, '_').match(/[a-z\d]+/gi) ?? ['ARGUMENT'];
    const own = `ASSAY_SECRET_${words.join('_').toUpperCase()}`;
    const holders = Object.keys(variables).filter(
      (each) =>
        variables[each] === secret &&
        /^\w+$/.test(each) &&
        (each.startsWith(own) || isSecretSetting(each, secret, 'given')),
    );
    return referenceTo(secret, holders.sort()[0] ?? own, variables);
  };
  const change = (setting: Setting): string =>
    replaceSpans(setting.value, secretSpansOf(setting, 'given'), (secret) => refer(secret, setting.name));
  return mapSettings(data, change, name);
}

/** Stores a secret in a variable, whose name gets a number if another value has it. */
export function referenceTo(secret: string, wanted: string, variables: Variables): string {
  const base = wanted.replace(/\W|^(?=\d)/g, '_');
  let variable = base;
  for (let number = 2; (variables[variable] ?? secret) !== secret; number++) variable = `${base}_${number}`;
  variables[variable] = secret;
  rememberSecrets([secret]);
  return `secret(${variable})`;
}

/** The variables to which plain data refers. */
export function variablesReferredToBy(data: unknown): string[] {
  return [...new Set([...JSON.stringify(data).matchAll(REFERENCE)].map(([, name = '']) => name))];
}

/**
 * Copies plain data, with each reference replaced by its secret.
 *
 * @param owner whose settings they are, for the error
 * @throws AssayError `bad-option` if a variable is not set
 */
export function withSecrets<Data>(data: Data, variables: Readonly<Variables>, owner: string): Data {
  return mapSettings(data, ({ name, value }) =>
    value.replace(REFERENCE, (_, variable: string) => {
      const secret = variables[variable];
      if (secret === undefined)
        throw new AssayError(
          'bad-option',
          `${name === '' ? owner : `"${name}" of ${owner}`} needs a secret, which Assay does not store`,
          `Set the variable ${variable} to it.`,
        );
      rememberSecrets([secret]);
      return secret;
    }),
  );
}

/** The value of an option without its secrets or their references. A new password is no new configuration. */
export function withoutSecrets(name: string, value: string): string {
  return withReferences(name, value, {}).replace(REFERENCE, '');
}
