// Adds the names of a built checkout to the stored ones: `npx tsx test/unit/compatibility/add-names.ts FOLDER`.
// The lists began with the commits 915a9804 and 5531e0c29.
import { resolve } from 'node:path';
import { addToStored, valueNames } from './public-names.js';
import { typeNames } from './type-names.js';

const root = resolve(process.argv[2] ?? '.');
addToStored('values', await valueNames(root, 'built'));
addToStored('types', typeNames(root));
