/** The note about a flag, option or file that the user gave but that had no effect. */
export function notUsed(what: string, because: string): string {
  return `Not used: ${what}, because ${because}.`;
}

/** The note on a file whose last line is incomplete, as a killed process leaves it. */
export function cutOffNote(file: string, line: number): string {
  return `line ${line}, the last of ${file}, is cut off and was skipped: its writer was probably killed`;
}
