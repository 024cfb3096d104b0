/** Records a node's partial trace: its starts, its state, its log, the votes and acknowledgements that it gets, and what it applies. */
export const TRACING_SCRIPT = String.raw`
import json, os, zlib

class Trace:
    def __init__(self, joined_index):
        path = os.environ.get('ASSAY_TRACE')
        self.file = path and open(path, 'ab', buffering=0)
        self.role, self.last, self.voters, self.last_applied = 'follower', None, None, 0
        self.lines, self.entries, self.end = [], {}, None
        self.record({'name': 'InitState', 'joinedIndex': joined_index})
        self.flush()

    def record(self, *steps):
        if self.file: self.lines += [json.dumps(step) + '\n' for step in steps]

    def flush(self):
        """Called once in a tick, and at once for elections. A kill may lose the last acknowledgements and applied entries."""
        lines, self.lines = self.lines, []
        if lines: self.file.write(''.join(lines).encode())

    def role_changed(self, _, state):
        self.role = ('follower', 'candidate', 'leader')[state]

    def state(self, term, commit_index, voters):
        now = {'name': 'State', 'role': self.role, 'term': term, 'commitIndex': commit_index}
        # In one tick, a leader first commits and then changes the members.
        steps = [{**now, 'voters': [self.voters or voters]}] if now != self.last else []
        if voters != self.voters: steps.append({**now, 'voters': [voters]})
        self.record(*steps)
        if self.last is None or (self.role, term) != (self.last['role'], self.last['term']): self.flush()
        self.last, self.voters = now, voters

    def log(self, log, term):
        """Records how the library's log differs from the last call. An entry is (command, index, term)."""
        if not len(log) or log[-1] == self.end: return
        count = len(log)
        while count and log[count - 1] != self.entries.get(log[count - 1][1]): count -= 1
        later = [log[place] for place in range(count, len(log))]
        if count:
            first = log[count - 1][1] + 1
            for index in range(first, self.end[1] + 1): self.entries.pop(index, None)
            entries = [{'term': entry[2], 'digest': zlib.crc32(entry[0])} for entry in later]
            self.record({'name': 'Append', 'term': term, 'from': first, 'entries': entries})
        else:
            # The log comes from the disk, or from a snapshot.
            if self.end: self.record({'name': 'InstallSnapshot'})
            self.record({'name': 'State', 'lastIndex': log[-1][1]})
            self.entries = {}
        self.entries.update((entry[1], entry) for entry in later)
        self.end = log[-1]

    def received(self, sender, message, own_term):
        if message['type'] == 'response_vote':
            told = {'type': 'RequestVoteResponse', 'term': message['term'], 'granted': True}
        elif message['type'] == 'next_node_idx' and message['success']:
            # An acknowledgement has no term, so the library takes it for one of its own.
            told = {'type': 'AppendEntriesResponse', 'term': own_term, 'success': True, 'matchIndex': message['next_node_idx'] - 1}
        else:
            return
        self.record({'name': 'Receive', 'from': sender, 'message': told})

    def applied(self, index, digest):
        # The store sees neither the library's own entries nor the index of a snapshot.
        skipped = [{'name': 'State', 'applied': index - 1}] if index - 1 != self.last_applied else []
        self.record(*skipped, {'name': 'Apply', 'from': index, 'entries': [{'digest': digest}]})
        self.last_applied = index
`;
