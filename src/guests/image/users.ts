import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isFile } from '../../core/reading/files.js';
import { DEFAULT_USER_FILES } from '../linux/machine/machine-files.js';
import { realPath } from './root.js';

const ID = '1000';

/**
 * `/etc/passwd` and `/etc/group` of a node. The supervisor has only one user and one group, so all names of the image stand for
 * these. An entry point can then hand its files to the server's user, and become that user.
 */
export function passwdAndGroupFiles(folder: string): Record<string, string> {
  const withTheirs = (path: keyof typeof DEFAULT_USER_FILES, idFields: readonly number[]) => {
    const file = join(folder, realPath({ folder }, path));
    const text = isFile(file) ? readFileSync(file, 'utf8') : '';
    const theirs = text
      .split('\n')
      .map((line) => line.split(':'))
      .filter(([name, , id]) => id !== undefined && name !== 'root')
      .map((fields) => `${fields.map((field, index) => (idFields.includes(index) ? ID : field)).join(':')}\n`);
    return DEFAULT_USER_FILES[path] + theirs.join('');
  };
  return { '/etc/passwd': withTheirs('/etc/passwd', [2, 3]), '/etc/group': withTheirs('/etc/group', [2]) };
}
