/** The note about a flag, option or file that the user gave but that had no effect. */
export function unusedInputNote(what: string, because: string): string {
  return `Not used: ${what}, because ${because}.`;
}

/** The note on a file whose last line is incomplete, as a killed process leaves it. */
export function cutOffNote(file: string, line: number): string {
  return `the last line of ${file} (line ${line}) is cut off and was skipped: the program that wrote the file was probably killed`;
}
