/** A command that installs Java and these packages. Java's package needs a folder for manuals, which small images lack. */
export function installJava(...packages: readonly string[]): string {
  return `mkdir -p /usr/share/man/man1 && apt-get update -q
apt-get install -q -y --no-install-recommends ${['openjdk-17-jre-headless', ...packages].join(' ')}`;
}
