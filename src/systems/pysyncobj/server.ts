export const CLIENT_PORT = 8080;
export const PEER_PORT = 4321;

/** The ids of the members at the time when this node joined, separated by spaces. The library stores later changes. */
export const MEMBERS_FILE = '/assay/data/members';

/** The leader's commit index when this node last joined. A founder has no such file. */
export const JOINED_FILE = '/assay/data/joined';

/**
 * PySyncObj is a library, so the adapter brings a program that uses it: a replicated dictionary, served over HTTP. Its
 * arguments are the node's id, and the system's options as JSON.
 */
export const SERVER_SCRIPT = `
import itertools, json, os, sys, threading, time, traceback, zlib
# The library needs this package only for a password, and importing it takes most of a start.
sys.modules['cryptography'] = None
from http_loop import serve_http
from steps import Trace
from pysyncobj import SyncObj, SyncObjConf, SyncObjConsumer, SyncObjException, replicated
from pysyncobj.config import FAIL_REASON
from pysyncobj.transport import TCPTransport

SURELY_NOT = [FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.NOT_LEADER, FAIL_REASON.REQUEST_DENIED]
CHANGE_TIMEOUT = 2
own, options = sys.argv[1], json.loads(sys.argv[2])
election = options['electionTimeoutMs'] / 1000
slow, reported = {'ms': 0, 'delayed': 0}, {}
changing, resigning, started = threading.Lock(), threading.Event(), threading.Event()

def exit_with(*error):
    traceback.print_exception(*error)
    os._exit(1)

def die(thread):
    """Without the library's thread, the node would answer but do nothing. An exit shows Assay the cause."""
    exit_with(thread.exc_type, thread.exc_value, thread.exc_traceback)

class Registers(SyncObjConsumer):
    def __init__(self):
        super().__init__()
        self.values = {}
        self.digest = 0

    @replicated
    def execute(self, f, key, value):
        if slow['ms']:
            slow['delayed'] += 1
            time.sleep(slow['ms'] / 1000)
        self.digest = zlib.crc32(json.dumps([f, key, value]).encode(), self.digest)
        if self is registers:
            started.wait()
            observe()
            trace.applied(raft.raftLastApplied + 1, self.digest)
        held = self.values.get(key)
        if f == 'cas' and held != value[0]: return [False, held]
        if f != 'read': self.values[key] = value[1] if f == 'cas' else value
        return [True, held]

def address(node):
    return node + ':${PEER_PORT}'

def name_of(node):
    return node.id.split(':')[0]

def joined_index():
    if not os.path.exists('${JOINED_FILE}'): return 0
    with open('${JOINED_FILE}') as file: return int(file.read())

def start(own_address, others, store, transport, **more):
    """The times keep the proportions of the library's defaults, but a connection is retried sooner."""
    conf = SyncObjConf(
        raftMinTimeout=election, raftMaxTimeout=3.5 * election, appendEntriesPeriod=election / 4,
        autoTickPeriod=election / 8, connectionTimeout=8.75 * election, connectionRetryTime=1.25 * election,
        leaderFallbackTimeout=options['fallbackMs'] / 1000, commandsWaitLeader=options['waitForLeader'],
        appendEntriesUseBatch=options['batch'], appendEntriesBatchSizeBytes=options['maxBytesPerMessage'],
        logCompactionMinEntries=options['snapshotEntries'], logCompactionBatchSize=options['snapshotPartBytes'],
        useFork=options['fork'], dynamicMembershipChange=True, bindAddress='0.0.0.0:${PEER_PORT}', **more)
    return SyncObj(own_address, [address(node) for node in others], conf, consumers=[store], transportClass=transport)

def members():
    return sorted([own] + [name_of(node) for node in raft.otherNodes])

def sit_out_election():
    if resigning.is_set():
        time.sleep(5 * election)
        resigning.clear()

def change_members(change, node):
    """Returns why the change is not known to be committed, or None."""
    is_wanted = change != 'remove'
    # The addition of a second member cannot be committed before that member runs, and the leader may step down meanwhile.
    awaits_second = lambda: change == 'add' and members() == sorted([own, node])
    if awaits_second(): return None
    # The library wants one change at a time. A committed read shows that all earlier ones have ended.
    registers.execute('read', None, None, sync=True, timeout=CHANGE_TIMEOUT)
    if not raft._isLeader(): return 'it does not lead'
    if (node in members()) == is_wanted: return None
    if node == own:
        resigning.set()
        return 'the library cannot remove its leader, which now lets another node take over'
    errors, ended = [], threading.Event()
    call = raft.addNodeToCluster if is_wanted else raft.removeNodeFromCluster
    call(address(node), callback=lambda _, error: (errors.append(error), ended.set()))
    if not ended.wait(CHANGE_TIMEOUT): return None if awaits_second() else 'the change is not committed yet'
    return None if errors == [FAIL_REASON.SUCCESS] else 'error %s' % errors[0]

def status():
    """Only the library's thread can read role and term at one instant."""
    leader = raft._getLeader()
    known = {'leader': name_of(leader)} if leader else {}
    return {**trace.last, **reported, **known}

def serve(path, request, answer):
    def answer_result(result, error):
        if error == FAIL_REASON.SUCCESS: answer(200, result)
        else: answer(503 if error in SURELY_NOT else 500, error)
    def answer_change():
        try:
            with changing:
                error = change_members(request['change'], request['node'])
                answer(200, {'error': error, 'members': members(), 'commitIndex': raft.raftCommitIndex})
        except SyncObjException as failure:
            answer(500, failure.errorCode)
    if request is None:
        answer(200, status())
    elif path == '/slow-apply':
        slow['ms'] = request['ms']
        answer(200, slow)
    elif path == '/members':
        threading.Thread(target=answer_change).start()
    else:
        next(entrances).execute(*(request.get(name) for name in ('f', 'key', 'value')), callback=answer_result)

class TracedTransport(TCPTransport):
    def setOnMessageReceivedCallback(self, handle):
        def receive(node, message):
            started.wait()
            if node in raft.otherNodes: trace.received(name_of(node), message, raft._getTerm())
            handle(node, message)
            observe()
        super().setOnMessageReceivedCallback(receive)

def observe_state():
    trace.state(raft._getTerm(), raft.raftCommitIndex, members())

def observe():
    """Runs in the library's thread. The library has no public way to read its log."""
    trace.log(raft._SyncObj__raftLog, raft._getTerm())
    observe_state()

def note_applied():
    reported['applied'] = {'index': raft.raftLastApplied, 'digest': registers.digest}
    if trace.end: reported['lastIndex'] = trace.end[1]

threading.excepthook = die
with open('${MEMBERS_FILE}') as file: first_members = file.read().split()
trace = Trace(joined_index())
files = {'journalFile': '/assay/data/journal', 'fullDumpFile': '/assay/data/dump'} if options['files'] else {}
registers = Registers()
others = [node for node in first_members if node != own]
raft = start(address(own), others, registers, TracedTransport, onStateChanged=trace.role_changed, **files)
observe_state()
raft.addOnTickCallback(observe)
raft.addOnTickCallback(note_applied)
raft.addOnTickCallback(trace.flush)
raft.addOnTickCallback(sit_out_election)
started.set()
stores = [registers]
if options['readOnlyNodes']:
    stores.append(Registers())
    reader = start(None, first_members, stores[1], TCPTransport)
entrances = itertools.cycle(stores)
try:
    serve_http(${CLIENT_PORT}, serve)
except Exception:
    exit_with(*sys.exc_info())
`;
