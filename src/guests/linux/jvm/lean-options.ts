/** Options that save CPU time in the simulator, each with the user's options that take its place. */
const LEAN: readonly { readonly options: readonly string[]; readonly unless: RegExp }[] = [
  // No process lives long enough to earn back the optimizing compiler.
  {
    options: ['-XX:TieredStopAtLevel=1'],
    unless: /^-(Xint|XX:(-TieredCompilation|TieredStopAtLevel|CompilationMode|\+UseJVMCI))/,
  },
  // The compiler's thread runs only after a system call, so a hot loop would otherwise stay interpreted.
  { options: ['-Xbatch'], unless: /^-XX:[+-]BackgroundCompilation/ },
  // Most methods that are called a few hundred times belong to the start, and never run again.
  { options: ['-XX:CompileThresholdScaling=4'], unless: /^-(Xcomp|XX:(CompileThreshold|Tier\d))/ },
  // Moving an archive to a random address writes to each of its pages.
  { options: ['-XX:+UnlockDiagnosticVMOptions', '-XX:ArchiveRelocationMode=0'], unless: /^-XX:ArchiveRelocationMode/ },
];

export function leanJvmOptions(users: readonly string[]): string[] {
  return LEAN.flatMap(({ options, unless }) => (users.some((option) => unless.test(option)) ? [] : options));
}
