import { Option } from 'commander';

export function trustFlag(): Option {
  return new Option('--trust', 'run the code in an archive that `replay --pack` has written');
}
