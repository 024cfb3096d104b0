/** Older results hold commands with `npx assay`, which fetches a stranger's package where Assay is not installed. */
export function withoutNpxDownload(text: string): string {
  return text.replaceAll('npx assay ', 'npx --no assay ');
}
