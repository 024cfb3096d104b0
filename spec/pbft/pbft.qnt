/// PBFT's normal case and one view change for readers of Quint, with the same variables, actions and messages as the
/// TypeScript specification in this folder. If the two differ, the TypeScript one is right.
/// `test/unit/spec/pbft/quint.slow.test.ts` compares them. There are 4 replicas, and the primary of view 0 is a traitor.
/// There are no checkpoints, so the low watermark is always 0. Sections are those of Castro and Liskov, "Practical
/// Byzantine Fault Tolerance" (OSDI '99).
module pbft {
  pure val REPLICAS = 0.to(3)
  pure val TRAITOR = 0
  pure val CORRECT = REPLICAS.exclude(Set(TRAITOR))
  pure val REQUESTS = 0.to(1)
  pure val SEQUENCES = 1.to(2)
  pure val VIEWS = 1
  /// QUORUM is 2f+1, and WEAK is f+1.
  pure val QUORUM = 3
  pure val WEAK = 2
  /// The digest of the null request.
  pure val NULL = -1

  type Phase = PrePrepared | Prepared | Committed
  type Slot = { digest: int, phase: Phase, votes: Set[int] }
  type Assignment = { sequence: int, digest: int }
  type Certificate = { sequence: int, view: int, digest: int }
  type SignedViewChange = { view: int, prepared: Set[Certificate], replica: int }

  type Replica = {
    view: int,
    // False between its VIEW-CHANGE for `view` and its entry into that view.
    active: bool,
    // By sequence number: the request that it accepted in its view, and the other honest replicas that voted for it.
    slots: int -> Slot,
    // `prepared` has the latest certificate for each sequence number. `committed` has what is committed-local but not
    // executed yet.
    prepared: Set[Certificate],
    committed: Set[Certificate],
    executed: List[Certificate],
    // The requests that had an effect, in order.
    service: List[int],
    // Only at the primary of `view`, until it enters that view: the VIEW-CHANGEs for it.
    viewChanges: Set[SignedViewChange],
  }

  type Body =
    | PrePrepareBody(Certificate)
    | PrepareBody(Certificate)
    | CommitBody(Certificate)
    | ViewChangeBody(SignedViewChange)
    | NewViewBody({ view: int, viewChanges: Set[SignedViewChange], prePrepares: Set[Assignment] })

  type Message = { from: int, to: int, body: Body }

  var nodes: int -> Replica
  /// Messages between honest replicas. They are never removed, so each may be delivered again at any time. The traitor
  /// knows all of them.
  var messages: Set[Message]

  pure def max(left: int, right: int): int = if (left < right) right else left
  pure def greatest(some: Set[int]): int = some.fold(0, max)
  pure def primary(view: int): int = view % REPLICAS.size()
  pure def isEnough(count: int): bool = count >= QUORUM
  pure def has(list: List[int], value: int): bool = list.select(each => each == value) != []
  pure def latest(some: Set[Certificate], one: Certificate): Set[Certificate] =
    some.filter(each => each.sequence != one.sequence).union(Set(one))

  pure val started: Replica = {
    view: 0, active: true, slots: Map(), prepared: Set(), committed: Set(), executed: [], service: [],
    viewChanges: Set(),
  }

  action init = all { nodes' = CORRECT.mapBy(_ => started), messages' = Set() }

  action act(self: int, node: Replica, tells: Set[Body]): bool = all {
    nodes' = nodes.set(self, node),
    messages' = messages.union(
      tuples(CORRECT.exclude(Set(self)), tells).map(((peer, body)) => { from: self, to: peer, body: body })
    ),
  }

  /// A step that is never enabled, for a message whose type the handler does not expect.
  action never = all { false, nodes' = nodes, messages' = messages }

  // §4.2: votes. The traitor's vote always counts, because the traitor can send any vote at any time.

  /// prepared(m, v, n, i): the pre-prepare and the PREPAREs of backups together come from a quorum.
  pure def isPrepared(self: int, view: int, votes: Set[int]): bool =
    isEnough(1 + votes.union(Set(self, TRAITOR)).exclude(Set(primary(view))).size())

  /// committed-local(m, v, n, i) of a prepared request: its COMMITs come from a quorum.
  pure def isCommitted(self: int, votes: Set[int]): bool = isEnough(votes.union(Set(self, TRAITOR)).size())

  pure def isDecided(node: Replica, sequence: int): bool =
    sequence <= node.executed.length() or node.committed.exists(each => each.sequence == sequence)

  /// Counts votes. With enough of them, the request enters its next phase. Returns the replica, and what it multicasts.
  pure def advance(self: int, node: Replica, sequence: int, votes: Set[int]): (Replica, Set[Body]) = {
    val slot = node.slots.get(sequence)
    val certificate = { sequence: sequence, view: node.view, digest: slot.digest }
    def at(phase: Phase, some: Set[int]): int -> Slot =
      node.slots.set(sequence, { ...slot, phase: phase, votes: some })
    if (slot.phase == PrePrepared and isPrepared(self, node.view, votes))
      ({ ...node, slots: at(Prepared, Set()), prepared: node.prepared.latest(certificate) }, Set(CommitBody(certificate)))
    else if (slot.phase == Prepared and isCommitted(self, votes)) {
      val committed = if (isDecided(node, sequence)) node.committed else node.committed.latest(certificate)
      ({ ...node, slots: at(Committed, Set()), committed: committed }, Set())
    } else
      ({ ...node, slots: at(slot.phase, votes) }, Set())
  }

  action counting(self: int, sequence: int, votes: Set[int]): bool = {
    val after = advance(self, nodes.get(self), sequence, votes)
    all { after._1 != nodes.get(self), act(self, after._1, after._2) }
  }

  pure def accepting(node: Replica, sequence: int, digest: int): Replica =
    { ...node, slots: node.slots.put(sequence, { digest: digest, phase: PrePrepared, votes: Set() }) }

  // §4.2: steps that honest replicas take without a message.

  /// The primary gives a request the next sequence number and multicasts a PRE-PREPARE.
  action PrePrepare(self: int, digest: int): bool = {
    val node = nodes.get(self)
    val sequence = 1 + greatest(node.slots.keys())
    val known = node.slots.keys().map(each => node.slots.get(each).digest)
      .union(node.committed.map(each => each.digest))
      .union(node.executed.foldl(Set(), (some, each) => some.union(Set(each.digest))))
    all {
      node.active,
      self == primary(node.view),
      SEQUENCES.contains(sequence),
      not(known.contains(digest)),
      act(
        self,
        accepting(node, sequence, digest),
        Set(PrePrepareBody({ sequence: sequence, view: node.view, digest: digest }))
      ),
    }
  }

  /// A replica executes committed-local requests in order. The null request and repeated requests have no effect.
  action Execute(self: int): bool = {
    val node = nodes.get(self)
    val due = node.committed.filter(each => each.sequence == node.executed.length() + 1)
    all {
      due != Set(),
      nondet decision = oneOf(due)
      val isVain = decision.digest == NULL or node.service.has(decision.digest)
      act(
        self,
        {
          ...node,
          committed: node.committed.exclude(due),
          executed: node.executed.append(decision),
          service: if (isVain) node.service else node.service.append(decision.digest),
        },
        Set()
      ),
    }
  }

  // §4.2: steps that honest replicas take because of a message, also one of the traitor.

  action accept(self: int, sequence: int, digest: int): bool = {
    val node = nodes.get(self)
    all {
      node.active,
      not(node.slots.keys().contains(sequence)),
      act(
        self,
        accepting(node, sequence, digest),
        Set(PrepareBody({ sequence: sequence, view: node.view, digest: digest }))
      ),
    }
  }

  /// A backup accepts the first pre-prepare of its view for a sequence number, and multicasts a PREPARE.
  action AcceptPrePrepare(message: Message): bool = match message.body {
    | PrePrepareBody(vote) => all {
      nodes.get(message.to).view == vote.view,
      accept(message.to, vote.sequence, vote.digest),
    }
    | _ => never
  }

  /// A traitor that is the primary can send each backup a different pre-prepare.
  action TraitorPrePrepare(self: int, sequence: int, digest: int): bool = all {
    primary(nodes.get(self).view) == TRAITOR,
    accept(self, sequence, digest),
  }

  action hear(message: Message, vote: Certificate, phase: Phase): bool = {
    val node = nodes.get(message.to)
    all {
      node.active,
      node.view == vote.view,
      node.slots.keys().contains(vote.sequence),
      node.slots.get(vote.sequence).phase == phase,
      node.slots.get(vote.sequence).digest == vote.digest,
      counting(message.to, vote.sequence, node.slots.get(vote.sequence).votes.union(Set(message.from))),
    }
  }

  /// With enough matching PREPAREs, a request is prepared, and the replica multicasts a COMMIT.
  action HandlePrepare(message: Message): bool = match message.body {
    | PrepareBody(vote) => hear(message, vote, PrePrepared)
    | _ => never
  }

  /// With matching COMMITs from a quorum, a prepared request is committed-local.
  action HandleCommit(message: Message): bool = match message.body {
    | CommitBody(vote) => hear(message, vote, Prepared)
    | _ => never
  }

  /// The traitor's vote completes the PREPAREs or COMMITs that a replica has from honest replicas.
  action TraitorVotes(self: int, sequence: int): bool = {
    val node = nodes.get(self)
    all {
      node.slots.keys().contains(sequence),
      counting(self, sequence, node.slots.get(sequence).votes),
    }
  }

  // §4.4: view changes.

  pure def leave(self: int, node: Replica, received: Set[SignedViewChange]): (Replica, Set[Body]) = {
    val own = { view: node.view + 1, prepared: node.prepared, replica: self }
    val viewChanges = if (self == primary(own.view)) received.union(Set(own)) else Set()
    ({ ...node, view: own.view, active: false, slots: Map(), viewChanges: viewChanges }, Set(ViewChangeBody(own)))
  }

  /// A replica suspects its primary and leaves the view. Its VIEW-CHANGE contains what prepared at this replica.
  action ViewChange(self: int): bool = {
    val after = leave(self, nodes.get(self), Set())
    all { nodes.get(self).view < VIEWS, act(self, after._1, after._2) }
  }

  /// A replica joins a view change as soon as one honest replica has started it, because the traitor's VIEW-CHANGE
  /// makes f+1. The primary of the new view keeps the VIEW-CHANGEs for its NEW-VIEW.
  action HandleViewChange(message: Message): bool = match message.body {
    | ViewChangeBody(content) => {
      val node = nodes.get(message.to)
      val leads = message.to == primary(content.view)
      if (content.view > node.view) {
        val after = leave(message.to, node, if (leads) Set(content) else Set())
        all { 1 + 1 >= WEAK, act(message.to, after._1, after._2) }
      } else all {
        leads,
        content.view == node.view,
        not(node.active),
        not(node.viewChanges.contains(content)),
        not(isEnough(node.viewChanges.size())),
        act(message.to, { ...node, viewChanges: node.viewChanges.union(Set(content)) }, Set()),
      }
    }
    | _ => never
  }

  /// What a new view must propose again: for each sequence number, the request that prepared in the highest view, or
  /// the null request if none prepared.
  pure def planOf(viewChanges: Set[SignedViewChange]): Set[Assignment] = {
    val prepared = viewChanges.map(each => each.prepared).flatten()
    1.to(greatest(prepared.map(each => each.sequence))).map(sequence => {
      val here = prepared.filter(each => each.sequence == sequence)
      val highest = greatest(here.map(each => each.view))
      {
        sequence: sequence,
        digest: here.filter(each => each.view == highest).fold(NULL, (_, each) => each.digest),
      }
    })
  }

  pure def entered(node: Replica, view: int, plan: Set[Assignment]): Replica = {
    ...node, view: view, active: true, viewChanges: Set(),
    slots: plan.map(each => each.sequence).mapBy(sequence => {
      digest: plan.filter(each => each.sequence == sequence).fold(NULL, (_, each) => each.digest),
      phase: PrePrepared,
      votes: Set(),
    }),
  }

  /// Whether the traitor can prove this certificate: its pre-prepare and PREPAREs are signed by a quorum.
  def isShown(certificate: Certificate): bool = {
    val signers = CORRECT.filter(replica => messages.exists(message =>
      message.from == replica and (message.body == PrepareBody(certificate) or message.body == PrePrepareBody(certificate))))
    val proposed = primary(certificate.view) == TRAITOR or signers.contains(primary(certificate.view))
    proposed and isEnough(1 + signers.size())
  }

  /// The primary begins its view with VIEW-CHANGEs from a quorum. If one is missing, the traitor adds its own, with any
  /// certificates that it can prove.
  action NewView(self: int, told: Set[Certificate]): bool = {
    val node = nodes.get(self)
    val isNeeded = not(isEnough(node.viewChanges.size()))
    val lie = { view: node.view, prepared: told, replica: TRAITOR }
    val viewChanges = if (isNeeded) node.viewChanges.union(Set(lie)) else node.viewChanges
    val plan = planOf(viewChanges)
    all {
      not(node.active),
      self == primary(node.view),
      isEnough(viewChanges.size()),
      told.forall(isShown),
      // Certificates that honest replicas have sent as well would change nothing.
      told.intersect(node.viewChanges.map(each => each.prepared).flatten()) == Set(),
      isNeeded or told == Set(),
      act(
        self,
        entered(node, node.view, plan),
        Set(NewViewBody({ view: node.view, viewChanges: viewChanges, prePrepares: plan }))
      ),
    }
  }

  /// A backup enters a new view if its proposals follow from its VIEW-CHANGEs, and multicasts a PREPARE for each
  /// proposal.
  action HandleNewView(message: Message): bool = match message.body {
    | NewViewBody(content) => {
      val node = nodes.get(message.to)
      all {
        content.view > node.view or (content.view == node.view and not(node.active)),
        isEnough(content.viewChanges.size()),
        content.prePrepares == planOf(content.viewChanges),
        act(
          message.to,
          entered(node, content.view, content.prePrepares),
          content.prePrepares.map(each =>
            PrepareBody({ sequence: each.sequence, view: content.view, digest: each.digest }))
        ),
      }
    }
    | _ => never
  }

  action step = any {
    nondet self = oneOf(CORRECT)
    nondet sequence = oneOf(SEQUENCES)
    nondet digest = oneOf(REQUESTS)
    nondet told = oneOf(CERTIFICATES.powerset())
    any {
      PrePrepare(self, digest),
      Execute(self),
      ViewChange(self),
      NewView(self, told),
      TraitorPrePrepare(self, sequence, digest),
      TraitorVotes(self, sequence),
    },
    nondet message = oneOf(messages)
    any {
      AcceptPrePrepare(message),
      HandlePrepare(message),
      HandleCommit(message),
      HandleViewChange(message),
      HandleNewView(message),
    },
  }

  /// All certificates of the views before the last one.
  pure val CERTIFICATES: Set[Certificate] = tuples(SEQUENCES, 0.to(VIEWS - 1), REQUESTS)
    .map(((sequence, view, digest)) => { sequence: sequence, view: view, digest: digest })

  // Invariants of each state of the honest replicas.

  /// The requests that are committed-local at a replica, or were when it executed them.
  pure def decisions(node: Replica): Set[Certificate] =
    node.executed.foldl(Set(), (some, each) => some.union(Set(each)))
      .union(node.committed)
      .union(node.slots.keys().filter(sequence => node.slots.get(sequence).phase == Committed).map(sequence =>
        { sequence: sequence, view: node.view, digest: node.slots.get(sequence).digest }))

  def forPairs(holds: (Replica, Replica) => bool): bool =
    tuples(CORRECT, CORRECT).forall(((one, other)) => holds(nodes.get(one), nodes.get(other)))

  /// §4.5.1: no two honest replicas commit or execute different requests for the same sequence number.
  val Agreement = forPairs((one, other) => tuples(decisions(one), decisions(other)).forall(((left, right)) =>
    left.sequence == right.sequence implies left.digest == right.digest))

  /// §4.2: an honest replica executes sequence numbers in order, from 1 on and without gaps.
  val AppliedContiguous = CORRECT.forall(replica => {
    val executed = nodes.get(replica).executed
    executed.indices().forall(index => executed[index].sequence == index + 1)
  })

  /// §4.1, §4.2: an honest replica executes each request at most once.
  val ExactlyOnce = CORRECT.forall(replica => {
    val service = nodes.get(replica).service
    tuples(service.indices(), service.indices()).forall(((one, other)) =>
      one == other or service[one] != service[other])
  })

  /// §4.2: an honest replica accepts and executes only requests that a client signed, and the null request.
  val Validity = CORRECT.forall(replica => {
    val node = nodes.get(replica)
    node.slots.keys().map(sequence => node.slots.get(sequence).digest)
      .union(decisions(node).map(each => each.digest))
      .subseteq(REQUESTS.union(Set(NULL)))
  })

  /// §4.2: no two digests prepare for the same view and sequence number.
  val PreparedUnique = forPairs((one, other) => tuples(one.prepared, other.prepared).forall(((left, right)) =>
    left.sequence == right.sequence and left.view == right.view implies left.digest == right.digest))

  /// §4.2: a request that is committed-local at an honest replica has prepared at f+1 honest replicas.
  val CommittedImpliesPrepared = CORRECT.forall(replica => decisions(nodes.get(replica)).forall(decision =>
    CORRECT.filter(holder => nodes.get(holder).prepared.exists(each =>
      each.sequence == decision.sequence and each.digest == decision.digest and each.view >= decision.view)).size() >= WEAK))

  /// §4.4, §4.5.1: a request that is committed-local in a view is proposed again in every later view.
  val NewViewJustified = forPairs((one, later) => decisions(one).forall(decision =>
    later.active and later.view > decision.view implies
      later.slots.keys().contains(decision.sequence) and later.slots.get(decision.sequence).digest == decision.digest))

  /// §4.1: no two different results of a request have replies from f+1 replicas, even with the traitor's replies.
  val ReplyCertificate = forPairs((one, other) => tuples(one.service.indices(), other.service.indices()).forall(
    ((left, right)) => one.service[left] == other.service[right] implies left == right))
}
