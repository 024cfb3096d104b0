/// Raft for readers of Quint, with the same variables, actions and messages as the TypeScript specification in this folder.
/// If the two differ, the TypeScript one is right. `test/unit/spec/raft/quint.slow.test.ts` compares them.
module raft {
  // Bounds of the model.
  pure val SERVERS = 0.to(2)
  pure val VALUES = 0.to(1)
  pure val ELECTIONS = 3
  pure val RESTARTS = 1

  type Option[a] = Some(a) | None
  type Entry = { term: int, value: int }
  type State = Follower | Candidate | Leader

  type Server = {
    // Figure 2: persistent state on all servers.
    currentTerm: int,
    votedFor: Option[int],
    log: List[Entry],
    // Volatile state on all servers, of candidates and of leaders.
    state: State,
    commitIndex: int,
    votesGranted: Set[int],
    nextIndex: List[int],
    matchIndex: List[int],
    pendingResponse: List[bool],
  }

  type Body =
    | RequestVoteRequest({ lastLogTerm: int, lastLogIndex: int })
    | RequestVoteResponse({ voteGranted: bool })
    | AppendEntriesRequest({ prevLogIndex: int, prevLogTerm: int, entries: List[Entry], commitIndex: int })
    | AppendEntriesResponse({ success: bool, matchIndex: int })

  type Message = { from: int, to: int, term: int, body: Body }
  type Bookkeeping = { elections: int, restarts: int, acked: List[Option[bool]] }

  var nodes: List[Server]
  /// For each message that was sent, the number of undelivered copies.
  var messages: Message -> int
  /// Counters for the bounds. `acked` maps a value to None until it is requested, then to whether it was acknowledged.
  var shared: Bookkeeping

  pure def min(left: int, right: int): int = if (left < right) left else right
  pure def max(left: int, right: int): int = if (left < right) right else left
  pure def forEach(some: Set[int], value: a): List[a] = some.fold([], (list, _) => list.append(value))
  pure def upTo(log: List[Entry], index: int): List[Entry] = log.slice(0, min(index, log.length()))
  pure def termAt(log: List[Entry], index: int): int = if (index == 0) 0 else log[index - 1].term
  pure def lastTerm(log: List[Entry]): int = termAt(log, log.length())
  pure def isQuorum(some: Set[int]): bool = 2 * some.size() > SERVERS.size()

  pure def started(currentTerm: int, votedFor: Option[int], log: List[Entry]): Server = {
    currentTerm: currentTerm, votedFor: votedFor, log: log, state: Follower, commitIndex: 0, votesGranted: Set(),
    nextIndex: SERVERS.forEach(1), matchIndex: SERVERS.forEach(0), pendingResponse: SERVERS.forEach(false),
  }

  action init = all {
    nodes' = SERVERS.forEach(started(1, None, [])),
    messages' = Map(),
    shared' = { elections: 0, restarts: 0, acked: VALUES.forEach(None) },
  }

  // The network keeps each message until it is delivered, and may deliver it at any time or never.

  /// Whether a message may be sent only once. Without this limit, empty AppendEntries would make the model unbounded.
  pure def sentOnce(message: Message): bool = match message.body {
    | RequestVoteRequest(_) => true
    | AppendEntriesRequest(request) => request.entries == []
    | _ => false
  }

  pure def sent(bag: Message -> int, message: Message): Message -> int =
    bag.put(message, if (bag.keys().contains(message)) bag.get(message) + 1 else 1)

  action act(self: int, node: Server, sends: Set[Message], bookkeeping: Bookkeeping): bool = all {
    sends.forall(message => not(sentOnce(message) and messages.keys().contains(message))),
    nodes' = nodes.replaceAt(self, node),
    messages' = sends.fold(messages, sent),
    shared' = bookkeeping,
  }

  action handle(message: Message, node: Server, replies: Set[Body]): bool = all {
    messages.get(message) > 0,
    nodes' = nodes.replaceAt(message.to, node),
    messages' = replies
      .map(body => { from: message.to, to: message.from, term: node.currentTerm, body: body })
      .fold(messages.setBy(message, count => count - 1), sent),
    shared' = shared,
  }

  /// A step that is never enabled, for a message whose type the handler does not expect.
  action never = all { false, nodes' = nodes, messages' = messages, shared' = shared }

  // Steps that a server can take without a message.

  /// Figure 2: a server restarts. It keeps only its term, its vote and its log.
  action Restart(self: int): bool = {
    val node = nodes[self]
    all {
      shared.restarts < RESTARTS,
      act(self, started(node.currentTerm, node.votedFor, node.log), Set(), { ...shared, restarts: shared.restarts + 1 }),
    }
  }

  /// §5.2: a server that is not the leader enters the next term as a candidate, votes for itself and asks the others for
  /// their votes.
  action RequestVote(self: int): bool = {
    val node = nodes[self]
    val term = node.currentTerm + 1
    val body = RequestVoteRequest({ lastLogTerm: lastTerm(node.log), lastLogIndex: node.log.length() })
    all {
      node.state != Leader,
      shared.elections < ELECTIONS,
      act(
        self,
        { ...node, state: Candidate, currentTerm: term, votedFor: Some(self), votesGranted: Set(self) },
        SERVERS.exclude(Set(self)).map(peer => { from: self, to: peer, term: term, body: body }),
        { ...shared, elections: shared.elections + 1 }
      ),
    }
  }

  /// §5.2: a candidate with the votes of a quorum becomes leader. At first it assumes that the others have its whole log.
  action BecomeLeader(self: int): bool = {
    val node = nodes[self]
    val leader = {
      ...node, state: Leader, nextIndex: SERVERS.forEach(node.log.length() + 1), matchIndex: SERVERS.forEach(0),
      pendingResponse: SERVERS.forEach(false),
    }
    all { node.state == Candidate, isQuorum(node.votesGranted), act(self, leader, Set(), shared) }
  }

  /// §5.3: a client requests a value, and the leader appends it to its log.
  action ClientRequest(self: int, value: int): bool = {
    val node = nodes[self]
    all {
      node.state == Leader,
      shared.acked[value] == None,
      act(
        self,
        { ...node, log: node.log.append({ term: node.currentTerm, value: value }) },
        Set(),
        { ...shared, acked: shared.acked.replaceAt(value, Some(false)) }
      ),
    }
  }

  /// §5.3, §5.4.2: a leader commits all entries up to the highest one that a quorum has, if that entry is from its own
  /// term.
  action AdvanceCommitIndex(self: int): bool = {
    val node = nodes[self]
    val agreed = 1.to(node.log.length())
      .filter(index => isQuorum(SERVERS.filter(server => server == self or node.matchIndex[server] >= index)))
      .fold(0, max)
    val committed = node.log.slice(node.commitIndex, max(node.commitIndex, agreed)).foldl(Set(), (values, entry) =>
      values.union(Set(entry.value)))
    val acked = VALUES.fold(shared.acked, (list, value) =>
      if (list[value] == Some(false)) list.replaceAt(value, Some(committed.contains(value))) else list)
    all {
      node.state == Leader,
      agreed > node.commitIndex,
      termAt(node.log, agreed) == node.currentTerm,
      act(self, { ...node, commitIndex: agreed }, Set(), { ...shared, acked: acked }),
    }
  }

  /// §5.3: a leader sends a follower the next entry, if there is one, with index and term of the preceding entry.
  action AppendEntries(self: int, peer: int): bool = {
    val node = nodes[self]
    val nextIndex = node.nextIndex[peer]
    val last = min(node.log.length(), nextIndex)
    val body = AppendEntriesRequest({
      prevLogIndex: nextIndex - 1,
      prevLogTerm: termAt(node.log, nextIndex - 1),
      entries: node.log.slice(nextIndex - 1, last),
      commitIndex: min(node.commitIndex, last),
    })
    all {
      node.state == Leader,
      self != peer,
      not(node.pendingResponse[peer]),
      act(
        self,
        { ...node, pendingResponse: node.pendingResponse.replaceAt(peer, true) },
        Set({ from: self, to: peer, term: node.currentTerm, body: body }),
        shared
      ),
    }
  }

  // Steps by which a server handles a message. It handles a message from a later term only after it has entered that term.

  /// §5.1: a server that sees a later term enters it, as a follower that has not voted.
  action UpdateTerm(message: Message): bool = {
    val node = nodes[message.to]
    all {
      message.term > node.currentTerm,
      act(message.to, { ...node, currentTerm: message.term, state: Follower, votedFor: None }, Set(), shared),
    }
  }

  /// §5.2, §5.4.1: a server grants one vote per term, to a candidate whose log is at least as up-to-date as its own.
  action HandleRequestVoteRequest(message: Message): bool = match message.body {
    | RequestVoteRequest(request) => {
      val node = nodes[message.to]
      val isFree = node.votedFor == None or node.votedFor == Some(message.from)
      val isUpToDate = request.lastLogTerm > lastTerm(node.log)
        or (request.lastLogTerm == lastTerm(node.log) and request.lastLogIndex >= node.log.length())
      val granted = message.term == node.currentTerm and isUpToDate and isFree
      all {
        message.term <= node.currentTerm,
        handle(
          message,
          if (granted) { ...node, votedFor: Some(message.from) } else node,
          Set(RequestVoteResponse({ voteGranted: granted }))
        ),
      }
    }
    | _ => never
  }

  /// §5.2: a server records who granted it a vote in its current term. Only a candidate uses this.
  action HandleRequestVoteResponse(message: Message): bool = match message.body {
    | RequestVoteResponse(response) => {
      val node = nodes[message.to]
      val granted = if (response.voteGranted) Set(message.from) else Set()
      all {
        message.term == node.currentTerm,
        handle(message, { ...node, votesGranted: node.votesGranted.union(granted) }, Set()),
      }
    }
    | _ => never
  }

  /// The consistency check of §5.3: whether the log has the entry that precedes the new ones.
  pure def logOk(log: List[Entry], prevLogIndex: int, prevLogTerm: int): bool =
    prevLogIndex <= log.length() and termAt(log, prevLogIndex) == prevLogTerm

  /// §5.1, §5.3: a server rejects entries of an earlier term, and entries whose preceding entry is not in its log.
  action RejectAppendEntriesRequest(message: Message): bool = match message.body {
    | AppendEntriesRequest(request) => {
      val node = nodes[message.to]
      val isUnfitting = node.state == Follower and not(logOk(node.log, request.prevLogIndex, request.prevLogTerm))
      all {
        message.term < node.currentTerm or (message.term == node.currentTerm and isUnfitting),
        handle(message, node, Set(AppendEntriesResponse({ success: false, matchIndex: 0 }))),
      }
    }
    | _ => never
  }

  /// §5.3: a server follows the leader of its term. It drops conflicting entries and appends the entries that it lacks.
  action AcceptAppendEntriesRequest(message: Message): bool = match message.body {
    | AppendEntriesRequest(request) => {
      val node = nodes[message.to]
      val index = request.prevLogIndex + 1
      val isThere = request.entries == []
        or (index <= node.log.length() and termAt(node.log, index) == request.entries[0].term)
      val log = if (isThere) node.log else upTo(node.log, request.prevLogIndex).concat(request.entries)
      all {
        message.term == node.currentTerm,
        node.state != Leader,
        logOk(node.log, request.prevLogIndex, request.prevLogTerm),
        handle(
          message,
          { ...node, state: Follower, log: log, commitIndex: request.commitIndex },
          Set(AppendEntriesResponse({ success: true, matchIndex: request.prevLogIndex + request.entries.length() }))
        ),
      }
    }
    | _ => never
  }

  /// §5.3: a leader records how much of its log a follower has. After a rejection, it sends the preceding entry next.
  action HandleAppendEntriesResponse(message: Message): bool = match message.body {
    | AppendEntriesResponse(response) => {
      val node = nodes[message.to]
      val from = message.from
      val answered = { ...node, pendingResponse: node.pendingResponse.replaceAt(from, false) }
      val nextIndex = if (response.success) response.matchIndex + 1 else max(node.nextIndex[from] - 1, 1)
      val matchIndex = if (response.success) response.matchIndex else node.matchIndex[from]
      all {
        message.term == node.currentTerm,
        handle(
          message,
          {
            ...answered,
            nextIndex: node.nextIndex.replaceAt(from, nextIndex),
            matchIndex: node.matchIndex.replaceAt(from, matchIndex),
          },
          Set()
        ),
      }
    }
    | _ => never
  }

  action step = any {
    nondet self = oneOf(SERVERS)
    nondet peer = oneOf(SERVERS)
    nondet value = oneOf(VALUES)
    any {
      Restart(self),
      RequestVote(self),
      BecomeLeader(self),
      ClientRequest(self, value),
      AdvanceCommitIndex(self),
      AppendEntries(self, peer),
    },
    nondet message = oneOf(messages.keys())
    any {
      UpdateTerm(message),
      HandleRequestVoteRequest(message),
      HandleRequestVoteResponse(message),
      RejectAppendEntriesRequest(message),
      AcceptAppendEntriesRequest(message),
      HandleAppendEntriesResponse(message),
    },
  }

  // Invariants of states: the properties of Figure 3, and some of the bounded model.

  def forPairs(holds: (Server, Server) => bool): bool =
    tuples(SERVERS, SERVERS).forall(((one, other)) => one != other implies holds(nodes[one], nodes[other]))

  /// §5.2: at most one leader can be elected in a given term.
  val ElectionSafety = forPairs((one, other) =>
    not(one.state == Leader and other.state == Leader and one.currentTerm == other.currentTerm))

  /// §5.3: if two logs contain an entry with the same index and term, they are identical up to that index.
  val LogMatching = forPairs((one, other) => 1.to(min(one.log.length(), other.log.length())).forall(index =>
    termAt(one.log, index) == termAt(other.log, index) implies upTo(one.log, index) == upTo(other.log, index)))

  /// §5.4.3: no two servers have committed different entries at the same index.
  val StateMachineSafety = forPairs((one, other) => {
    val end = min(one.commitIndex, other.commitIndex)
    upTo(one.log, end) == upTo(other.log, end)
  })

  /// §5.4: if an entry is committed in a term, it is in the logs of the leaders of that term and of all later terms.
  val LeaderCompleteness = forPairs((leader, other) =>
    leader.state == Leader and other.currentTerm <= leader.currentTerm
      implies upTo(leader.log, other.commitIndex) == upTo(other.log, other.commitIndex))

  /// §5.3: entries that a leader has committed are in the logs of a majority.
  val CommittedEntriesReachMajority = {
    val leaders = SERVERS.filter(server => nodes[server].state == Leader and nodes[server].commitIndex > 0)
    leaders == Set() or leaders.exists(leader => {
      val last = nodes[leader].commitIndex
      isQuorum(SERVERS.filter(server =>
        nodes[server].log.length() >= last and nodes[server].log[last - 1] == nodes[leader].log[last - 1]))
    })
  }

  /// §5.4, §8: the newest leader has every value that was acknowledged to a client.
  val LeaderHasAllAckedValues = SERVERS.forall(leader => {
    val node = nodes[leader]
    node.state == Leader and SERVERS.forall(other => nodes[other].currentTerm <= node.currentTerm)
      implies VALUES.forall(value =>
        shared.acked[value] == Some(true) implies node.log.select(entry => entry.value == value) != [])
  })
}
