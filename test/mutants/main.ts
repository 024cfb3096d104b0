// `npm run mutants` hunts the documented bugs, or generated ones. Each has its own options.
if (process.argv.includes('--generated')) await import('./generated/main.js');
else await import('./catalogue/main.js');
