/// Two-phase commit: a coordinator commits a transaction only if every participant has voted for it.
module commit {
  const PARTICIPANTS: Set[str]

  type Phase = Working | Prepared | Committed | Aborted
  type Message = Vote({ from: str, yes: bool }) | Commit | Abort

  var phase: str -> Phase
  var decision: Phase
  var sent: Set[Message]

  action init = all {
    phase' = PARTICIPANTS.mapBy(_ => Working),
    decision' = Working,
    sent' = Set(),
  }

  /// A participant is free to vote either way.
  action vote(self: str): bool = {
    nondet yes = Bool.oneOf()
    all {
      phase.get(self) == Working,
      phase' = phase.set(self, if (yes) Prepared else Aborted),
      sent' = sent.union(Set(Vote({ from: self, yes: yes }))),
      decision' = decision,
    }
  }

  action announce(outcome: Phase, message: Message): bool = all {
    decision == Working,
    decision' = outcome,
    sent' = sent.union(Set(message)),
    phase' = phase,
  }

  action decide = any {
    all {
      PARTICIPANTS.forall(each => sent.contains(Vote({ from: each, yes: true }))),
      announce(Committed, Commit),
    },
    announce(Aborted, Abort),
  }

  action learn(self: str, message: Message): bool = all {
    sent.contains(message),
    phase' = phase.set(self, if (message == Commit) Committed else Aborted),
    decision' = decision,
    sent' = sent,
  }

  action step = {
    nondet self = PARTICIPANTS.oneOf()
    nondet message = Set(Commit, Abort).oneOf()
    any { vote(self), decide, learn(self, message) }
  }

  def someone(wanted: Phase): bool = PARTICIPANTS.exists(each => phase.get(each) == wanted)

  val Agreement = not(someone(Committed) and someone(Aborted))

  /// Not a property of the protocol.
  val NobodyAborts = and {
    decision != Aborted,
    not(someone(Aborted)),
  }
}

module two {
  import commit(PARTICIPANTS = Set("a", "b")).*
}
