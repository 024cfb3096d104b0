// Runs the TypeScript source of a worker or the supervisor. The built package starts their JavaScript instead.
import { require } from 'tsx/cjs/api';

require(`./${process.argv[2]}.ts`, import.meta.url);
