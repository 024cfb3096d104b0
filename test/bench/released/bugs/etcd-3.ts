import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';

/** A defragmentation that fails leaves the server without a transaction, so its next access to the database panics. */
export default {
  system: 'etcd',
  bad: '3.5.13',
  fixed: '3.7.4',
  firstFixed: '3.5.17',
  source: 'https://github.com/etcd-io/etcd/pull/18842',
  trigger: { line: /failed to defragment/ },
  isShownBy: (violation) =>
    /bbolt\.Tx\.\w+: invalid memory address/.test(violation.text) &&
    wasLogged(violation, /failed to defragment(?!.*starting an etcd server)/s, { by: violation.nodes }),
} satisfies BugDescription;
