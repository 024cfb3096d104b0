/** Says which limit kept a check from deciding. @param scope what is undecided: "2 of 5 keys" */
export function limitReached(reason: 'time' | 'memory', scope: string): string {
  return `Undecided within the ${reason} limit: ${scope}.`;
}
