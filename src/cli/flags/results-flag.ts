import { Option } from 'commander';

/** The same flag for every command that reads or writes results. */
export function resultsFlag(): Option {
  return new Option('--results <folder>', 'folder for results').default('results', 'results').env('ASSAY_RESULTS');
}
