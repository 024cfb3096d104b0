"""Ten bugs for raft.py. Each breaks safety; raft_trial.py shows it."""

from raft import Raft


class StaleVote(Raft):
    """Counts a vote from an earlier election. Needs an answer that is delayed past an election timeout."""

    def on_request_vote_res(self, peer, answer, _request):
        if self.role == "candidate" and answer["vote_granted"]:
            self.count_vote(peer)


class DuplicateVote(Raft):
    """Counts votes, not voters. Needs a duplicated answer and five nodes."""

    def count_vote(self, voter):
        super().count_vote((voter, len(self.votes)))


class ForgetsVote(Raft):
    """Clears its vote whenever it follows a leader, also within a term. Needs a rival's delayed request."""

    def become_follower(self):
        super().become_follower()
        if self.storage.voted_for is not None:
            self.storage.set_vote(self.term, None)


class LongestLog(Raft):
    """Votes by the length of the log alone. Needs a deposed leader with many entries of its own."""

    def is_up_to_date(self, _last_term, last_index):
        return last_index >= self.storage.size


class MajorityOfThree(Raft):
    """Takes two nodes for a majority. Needs four nodes or more."""

    def majority(self):
        return min(2, super().majority())


class StaleAppend(Raft):
    """Always cuts the log behind the previous entry. Needs an AppendEntries that a later one has overtaken."""

    def merge(self, previous, entries):
        self.storage.replace_after(previous, entries)


class StaleAnswer(Raft):
    """Takes any success as the answer to its latest AppendEntries. Needs a delayed answer and a lost request."""

    def become_leader(self):
        self.last_sent = {}
        super().become_leader()

    def rpc(self, dest, body, on_answer):
        if body["type"] == "append_entries":
            self.last_sent[dest] = body
        super().rpc(dest, body, on_answer)

    def acknowledged_index(self, peer, _request):
        return super().acknowledged_index(peer, self.last_sent[peer])


class Figure8(Raft):
    """Commits an entry of an earlier term by counting its copies. Needs the changes of leader in the paper's Figure 8."""

    def may_commit(self, _index):
        return True


class UncheckedCommit(Raft):
    """A follower commits entries that it has not compared with the leader's. Needs a deposed leader's entries."""

    def follow_commit(self, leader_commit, _last_checked):
        self.commit(min(leader_commit, self.storage.size))


class LocalRead(Raft):
    """The leader answers reads from its own state. Needs a leader that is deposed, or new and behind."""

    def propose(self, message, op):
        if op["type"] == "read":
            self.reply(message, self.store.apply(op))
        else:
            super().propose(message, op)


BUGS = {
    "stale-vote": StaleVote,
    "duplicate-vote": DuplicateVote,
    "forgets-vote": ForgetsVote,
    "longest-log": LongestLog,
    "majority-of-three": MajorityOfThree,
    "stale-append": StaleAppend,
    "stale-answer": StaleAnswer,
    "figure-8": Figure8,
    "unchecked-commit": UncheckedCommit,
    "local-read": LocalRead,
}
