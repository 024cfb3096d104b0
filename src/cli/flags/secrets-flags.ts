import { Option } from 'commander';

/** The values of the flags that name something for an archive. */
export interface PackFlags {
  readonly packFile?: readonly string[];
  readonly packSecret?: readonly string[];
}

const collect = (name: string, earlier: readonly string[] = []): string[] => [...earlier, name];

export function packFileFlag(): Option {
  return new Option(
    '--pack-file <path>',
    'with --pack: put this file, or the used files of this folder, into the archive although git does not track them; can be repeated',
  ).argParser(collect);
}

export function packSecretFlag(): Option {
  return new Option(
    '--pack-secret <name>',
    'with --pack: put this file, or this variable of an image, into the archive although it looks like a secret; can be repeated',
  ).argParser(collect);
}

export function secretsFlag(): Option {
  return new Option('--secrets <folder>', 'for an archive: the folder with the files that were left out of it');
}
