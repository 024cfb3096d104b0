import { existsSync } from 'node:fs';
import { lack, lacksGo } from './requirements.js';

const FOLDERS = ['github.com/hashicorp/raft', 'go.etcd.io/etcd/raft'];

/** Whether this machine cannot build `hashicorp-raft` and `etcd-raft` without a network. Prints the reason. */
export async function lacksRaftLibraries(): Promise<boolean> {
  if (await lacksGo()) return true;
  const found = FOLDERS.every((folder) => existsSync(`/usr/share/gocode/src/${folder}`));
  return lack(
    'go-libraries',
    found ? undefined : 'install golang-github-hashicorp-raft-dev and golang-etcd-server-dev',
  );
}
