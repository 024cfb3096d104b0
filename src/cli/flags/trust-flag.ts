import { Option } from 'commander';

export function trustFlag(): Option {
  return new Option('--trust', 'allow running the code in an archive that `replay --pack` has written');
}
