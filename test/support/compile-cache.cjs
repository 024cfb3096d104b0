// Preloaded by `PROGRAM_FLAGS` of compiler-flags.ts. `NODE_COMPILE_CACHE` would also reach the nodes and clients under test.
require('node:module').enableCompileCache?.();
