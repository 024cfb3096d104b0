import { Option } from 'commander';

export function packSecretFlag(): Option {
  return new Option(
    '--pack-secret <name>',
    'with --pack: put this file, or this variable of an image, into the archive although it looks like a secret; can be repeated',
  ).argParser((name: string, earlier: readonly string[] = []) => [...earlier, name]);
}

export function secretsFlag(): Option {
  return new Option('--secrets <folder>', 'for an archive: the folder with the secret files that were left out of it');
}
