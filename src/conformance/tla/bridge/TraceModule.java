package assay;

import assay.Walk.Guide;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Watches TLC check a module that reads the trace by itself, and notes how far it gets. */
final class TraceModule {
  /**
   * A place where the module reads its current event: {@code log[index]}.
   */
  private static final class Cursor {
    Node log;
    Node index;
    /** Whether a step reads the event at the index that it leads to. */
    boolean isPrimed;
  }

  private static final int MOST_EXPLAINED = 50;
  /** Users may give TLC another queue, with JAVA_TOOL_OPTIONS. */
  private static final boolean IS_BREADTH_FIRST =
      System.getProperty("tlc2.tool.queue.IStateQueue") == null;

  private final Tlc tlc;
  private final int toldSteps;
  private final List<State> furthest = new ArrayList<>();
  private Follower follower;
  private Cursor cursor;
  /** The states of the level that TLC expands, and of the next. */
  private Map<Object, State> level = new IdentityHashMap<>();

  private Map<Object, State> nextLevel = new IdentityHashMap<>();
  private State latest;
  private int reached;
  /** The first event that a first state expects. */
  private int first = Integer.MAX_VALUE;

  private final Paths paths = new Paths();
  private Map<String, Object> undecided;
  private boolean isStopped;

  TraceModule(Tlc tlc, int toldSteps) {
    this.tlc = tlc;
    this.toldSteps = toldSteps;
  }

  /** Takes a state that TLC has generated. TLC searches breadth first. */
  void observe(Object before, Object after) {
    if (follower == null) {
      follower = new Follower(tlc);
      follower.invariants.takeOver();
      cursor = findCursor();
    }
    if (isStopped) {
      return;
    }
    if (nextLevel.containsKey(before)) {
      level = nextLevel;
      nextLevel = new IdentityHashMap<>();
    }
    State parent = level.get(before);
    if (parent == null && before != null) {
      parent = new State(before, follower.variables, null, State.UNRECORDED);
    }
    latest = new State(after, follower.variables, parent, before == null ? 0 : nextEvent(before));
    nextLevel.put(after, latest);
    int event = nextEvent(after);
    first = before == null ? Math.min(first, event) : first;
    if (!follower.invariants.isEmpty()) {
      judge(before, latest, cursor == null ? latest.depth : event);
    }
    latest.keepSteps(toldSteps);
    if (event > reached) {
      reached = event;
      furthest.clear();
    }
    if (event == reached && furthest.size() < MOST_EXPLAINED) {
      furthest.add(latest);
    }
  }

  /** Checks the invariants, and stops TLC once the rest of the trace can change nothing. */
  private void judge(Object before, State state, int position) {
    isStopped = isSettled(before);
    try {
      boolean violates = !isStopped && follower.invariants.areViolatedBy(state);
      state.violating = violates && state.violating == null ? state : state.violating;
      paths.add(fingerprint(before), fingerprint(state.raw), position, violates ? state : null);
    } catch (Invariants.Undefined e) {
      undecided = e.toJson();
      undecided.put("event", state.event);
      isStopped = true;
    }
    if (isStopped) {
      Reflect.call(tlc.checker(), "stop");
    }
  }

  private boolean isSettled(Object expanded) {
    return IS_BREADTH_FIRST
        && expanded != null
        && paths.isViolated()
        && paths.hasPassedCleanStates(fingerprint(expanded));
  }

  /** TLC's own fingerprints respect the view and the symmetry by which it merges states. */
  private static Long fingerprint(Object state) {
    return state == null ? null : Reflect.<Long>call(state, "fingerPrint");
  }

  /** After TLC has ended: how far it came, and what stopped it. */
  Map<String, Object> outcome() {
    if (follower == null) {
      return Map.of();
    }
    State violating = paths.violation();
    Invariants invariants = follower.invariants;
    var outcome =
        Json.object(
            "invariants", invariants.names(),
            "undecided", undecided,
            "violation", violating == null ? null : invariants.explain(violating, toldSteps),
            "isViolated", paths.isViolated(),
            "isSettled", isSettled(Reflect.get(tlc.checker(), "predErrState")));
    if (cursor != null) {
      var log = (List<?>) valueOf(cursor.log, latest.raw).toJson();
      outcome.putAll(Json.object("log", log, "first", first, "reached", reached));
      if (!isStopped && reached <= log.size()) {
        outcome.put("refusal", refusal());
      }
    }
    return outcome;
  }

  private Map<String, Object> refusal() {
    var reasons = new Reasons();
    for (State state : furthest) {
      try {
        var walk = new Walk(tlc, follower.actions, Guide.ANY, state, reasons);
        var steps = new Walk(tlc, follower.actions, Guide.ANY, state, null).steps();
        if (steps.isEmpty()) {
          walk.steps();
        }
        steps.forEach(step -> walk.explainConstraints(actionConstraints(), step.after));
      } catch (Reflect.TlcException e) {
        // TLC has met this error too, and has reported it.
        break;
      }
    }
    return reasons.toJson(furthest.get(0), true);
  }

  /** The number, from 1, of the event that the next step must explain. */
  private int nextEvent(Object state) {
    if (cursor == null) {
      return 0;
    }
    return Integer.parseInt(valueOf(cursor.index, state).text()) + (cursor.isPrimed ? 1 : 0);
  }

  private Value valueOf(Node node, Object state) {
    return tlc.evaluate(node, tlc.emptyContext(), state, tlc.emptyState());
  }

  /**
   * Prefers {@code log[l]} to a look at a neighbour, such as {@code log[l - 1]}.
   */
  private Cursor findCursor() {
    List<Cursor> found = new ArrayList<>();
    collect(follower.actions.next, false, new HashSet<>(), found);
    actionConstraints().forEach(node -> collect(node, false, new HashSet<>(), found));
    Comparator<Cursor> simplest =
        Comparator.<Cursor, Boolean>comparing(each -> each.index.args().size() > 1)
            .thenComparing(each -> each.isPrimed);
    return found.stream().min(simplest).orElse(null);
  }

  /** Some modules keep the next-state relation, and let these pick the steps that fit the trace. */
  private List<Node> actionConstraints() {
    List<Node> constraints = new ArrayList<>();
    for (Object each : tlc.<Object[]>tool("getActionConstraints")) {
      constraints.add(tlc.node(each));
    }
    return constraints;
  }

  private void collect(Node node, boolean isPrimed, Set<Object> seen, List<Cursor> found) {
    if (!seen.add(List.of(node, isPrimed))) {
      return;
    }
    if (node.name.equals("$FcnApply") && isLog(node.arg(0))) {
      var each = new Cursor();
      boolean isNext = node.arg(1).name.equals("'");
      each.log = node.arg(0);
      each.index = isNext ? node.arg(1).arg(0) : node.arg(1);
      each.isPrimed = isPrimed || isNext;
      if (isPosition(each.index)) {
        found.add(each);
      }
    }
    for (Node child : node.children()) {
      collect(child, isPrimed || node.name.equals("'"), seen, found);
    }
  }

  private boolean isLog(Node node) {
    if (node.level() > 0
        || node.form != Node.Form.CALL
        || !node.args().isEmpty()
        || !node.mentions(part -> part.name.endsWith("Deserialize"))) {
      return false;
    }
    Value value = valueOf(node, tlc.emptyState());
    return value.kind == Value.Kind.FUNCTION && value.isIndexedFrom(1);
  }

  /** Whether an index depends on the state alone, and not on what the log contains. */
  private static boolean isPosition(Node index) {
    return !index.isAction()
        && (index.level() > 0 || index.mentions(part -> part.name.equals("TLCGet")))
        && !index.mentions(part -> part.isParameter() || part.name.endsWith("Deserialize"));
  }
}
