/** Note on a file whose last line is incomplete, as a killed process leaves it. */
export function cutOffNote(file: string, line: number): string {
  return `line ${line}, the last of ${file}, is cut off and was skipped: its writer was killed`;
}
