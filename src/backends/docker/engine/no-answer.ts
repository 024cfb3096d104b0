import { dockerScript } from '../../package-files.js';
import type { EngineChoice } from './choice.js';

/** What to do if the chosen engine does not answer. It depends on the setting that chose the engine. */
export function adviceForNoAnswer({ address, chosenBy }: EngineChoice, complaint: string): string {
  const elsewhere = 'name another engine with DOCKER_HOST or a Docker context (`docker context use`)';
  if (complaint.includes('EACCES')) {
    return `This user may not use the engine: run as root, add the user to the group docker, or ${elsewhere}.`;
  }
  if (/HTTPS server|wrong version number|certificate/i.test(complaint)) {
    return (
      'If the engine uses TLS, set DOCKER_HOST, DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH, the folder of ca.pem, ' +
      `cert.pem and key.pem. Otherwise set only DOCKER_HOST. Or ${elsewhere}.`
    );
  }
  if (address.startsWith('ssh:') && /open failed|prohibited/.test(complaint)) {
    return (
      'The SSH connection works, but reaches no engine. Docker must be running on that host, and the SSH server must allow forwarding ' +
      `(AllowTcpForwarding yes in its sshd_config). Or ${elsewhere}.`
    );
  }
  if (chosenBy !== 'the default') {
    const look = address.startsWith('ssh:') ? '`ssh` must connect there without a prompt' : 'an engine must run there';
    return `Check the address, which comes from ${chosenBy}: ${look}. Or ${elsewhere}.`;
  }
  const script = dockerScript('engine');
  const starter = script === undefined ? '' : ` (on Debian \`sudo ${script} up\` installs and starts it)`;
  return `Start Docker${starter}, or ${elsewhere}.`;
}
