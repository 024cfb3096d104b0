/**
 * Former names of entries that began with an example, such as `clientPort: 8080`. Today's name is the first word. A general
 * rule for first words would make `assay docs seed verdict` print only the first of its two topics.
 */
const FIELDS_WITH_EXAMPLES = `
  address-1020011 atrestms-600 beside-sentinel-redis-sentinel byzantine-traitors-1 catchupms-60000
  checksummedfiles-assaydatawal clientport-8080 command-id datafolder-varlibdb dependson-init-completed
  electionms-electiontimeoutms-2-electiontimeoutms env-log-debug envfile-assaydataenv
  files-assaydataserverconf-port-8080 firstnode-0 guessesroles-true healthcheck-redis-cli
  immune-clock-jump-it-is-a-go-program intolerable-reads-reads-lease-clock-rate isolation-snapshot-isolation
  keepsconnections-true leaderless-true leastnodes-3 leastthroughput-200 maybejob-true mayfailunder-kill
  membershipchangems-3000 modes-assaydatakey-0o400 mostclients-20 mostnodes-7 packages-hashicorpraft peerports-7000
  pernode-n1-hostnames-primary ports-admin-9000 poststart-command-mkdir program-server reportedterm-applied
  rundefaults-rate-20 steadiness-options stickyclients-true takesanyjson-true volumes-name-certs
`
  .trim()
  .split(/\s+/);

/**
 * Topics that were renamed, each with its name of today. Stored reports and users' notes still have the former names.
 * A few entries are other words that users try for a topic, such as its singular.
 */
export const FORMER_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '--peers': 'command',
    '4-try-it': '4-check-the-adapter',
    'a-changed-program': 'replay-with-a-changed-program',
    'a-command': 'run-a-command-on-a-node',
    'a-library-or-another-machine': 'guide',
    'after-a-fix': 'prove-a-fix',
    'and-what-never-ran': 'coverage',
    assaydatasentinelconf: 'beside',
    audits: 'data-loss-checks',
    binary: 'guide',
    calibration: 'campaigns-in-docker',
    'changes-of-members': 'membership-changes-in-a-trace',
    'code-coverage': 'coverage',
    dataa: 'poststart',
    'early-breaks': 'early-connection-timeouts',
    'election-timeout': 'election-time',
    'electionms-600': 'steadiness',
    'expected-effect': 'findings-not-counted-as-violations',
    'false-alarm': 'false-alarms',
    'find-the-commit': 'bisect',
    fixed: 'when-a-bug-counts-as-fixed',
    flaky: 'flaky-failures',
    functions: 'faults-at-a-function',
    greetconnection: 'greet',
    guest: 'simulator',
    hosted: 'nodes-that-are-not-servers',
    hunting: 'hunt',
    'image-redis7': 'images',
    'in-the-morning': 'read-the-nightly-results',
    invalid: 'verdict',
    iscompletelines: 'iscomplete',
    'isreadonly-true': 'volumes',
    'json-output-for-scripts': 'json',
    lease: 'leases',
    libraft: 'packages',
    'n1-healthy': 'dependson',
    'n2-started': 'dependson',
    'nodes-quorum-majoritynodes': 'steadiness',
    'nodes-that-are-no-servers': 'nodes-that-are-not-servers',
    nodesjoin: 'command',
    'one-entry-is-one-cause': 'how-violations-are-grouped-into-bugs',
    operation: 'iscomplete',
    'options-server': 'command',
    'parallel-runs': 'jobs',
    'path-certs': 'volumes',
    ping: 'healthcheck',
    probe: 'kinds-of-fault',
    'quorum-3': 'byzantine',
    races: 'races-between-threads',
    'resume-a-campaign': 'resume',
    returned: 'a-folder-of-bugs',
    sequences: 'scripted-scenarios',
    snapshot: 'snapshots',
    'start-with-what-you-have': 'contents',
    'the-moment': 'choose-where-to-stop',
    'the-parts-of-the-services': 'which-services-get-faults',
    'toleratedstallms-100': 'steadiness',
    unknown: 'verdict',
    'use-several-machines': 'shards',
    'user-root': 'poststart',
    valid: 'verdict',
    'what-is-judged': 'what-assay-checks-with-traitors',
    'what-was-excused': 'findings-not-counted-as-violations',
    ...Object.fromEntries(FIELDS_WITH_EXAMPLES.map((name) => [name, name.replace(/-.*/, '')])),
  }),
);
