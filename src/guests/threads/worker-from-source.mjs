// Runs the TypeScript source of a worker or the supervisor. The built package starts their JavaScript instead.
// Unlike tsImport, this starts no further thread for each worker.
import { require } from 'tsx/cjs/api';

require(process.argv[2].replace(/js$/, 'ts'), import.meta.url);
