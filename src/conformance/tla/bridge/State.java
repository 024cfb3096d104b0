package assay;

import static assay.Reflect.call;

import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A state of the specification, with the last steps that led to it. */
final class State {
  /** The number of a step that no event records. */
  static final int UNRECORDED = -1;

  final Object raw;
  /** The number of the event that led here. */
  final int event;

  /** The number of steps that led here. */
  final int depth;

  /** The action that led here, and its call with the arguments. Null if it has no name. */
  String action;

  Supplier<String> call = () -> null;
  /** Whether some path to this state satisfies all invariants. */
  boolean isClean = true;
  /** The first state on some path to this one that violates an invariant. */
  State violating;

  private final Object[] variables;
  private State parent;
  private long[] fingerprints;

  State(Object raw, Object[] variables, State parent, int event) {
    this.raw = raw;
    this.variables = variables;
    this.parent = parent;
    this.event = event;
    depth = parent == null ? 0 : parent.depth + 1;
    if (parent != null) {
      isClean = parent.isClean;
      violating = parent.violating;
    }
  }

  State parent() {
    return parent;
  }

  /** Frees the states that lie far more than this many steps back. */
  void keepSteps(int steps) {
    State oldest = depth % steps == 0 ? this : null;
    for (int i = 0; i < steps && oldest != null; i++) {
      oldest = oldest.parent;
    }
    // The story of a violation needs the steps to it.
    if (oldest != null && (violating == null || oldest.depth > violating.depth)) {
      oldest.parent = null;
    }
  }

  /** The value of a variable. Null if it is unassigned. */
  Value get(int variable) {
    Object value = call(raw, "lookup", variables[variable]);
    return value == null ? null : new Value(value);
  }

  /** Whether two states of TLC have the very same objects as values. */
  boolean isSame(Object one, Object other) {
    for (Object variable : variables) {
      if (call(one, "lookup", variable) != call(other, "lookup", variable)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Identifies the state by TLC's fingerprints. It reads only the variables that changed, and makes
   * TLC compute their lazy values.
   */
  long fingerprint() {
    if (fingerprints == null) {
      fingerprints = new long[variables.length];
      for (int i = 0; i < variables.length; i++) {
        Value value = get(i);
        boolean isKept = parent != null && parent.get(i).raw == value.raw;
        fingerprints[i] = isKept ? parent.fingerprints[i] : value.fingerprint();
      }
    }
    long all = 0;
    for (long each : fingerprints) {
      all = Long.rotateLeft((all ^ each) * 0x9e3779b97f4a7c15L, 31);
    }
    return all;
  }

  /** Each variable's name and value. */
  List<Object> toJson() {
    List<Object> values = new ArrayList<>();
    for (int i = 0; i < variables.length; i++) {
      values.add(List.of(variables[i].toString(), String.valueOf(get(i))));
    }
    return values;
  }

  /** The last steps to this state with their changes, and how many came before them. */
  Map<String, Object> path(int most) {
    var steps = new LinkedList<Object>();
    for (State at = this; at.parent != null && steps.size() < most; at = at.parent) {
      List<String> changes = new ArrayList<>();
      for (int i = 0; i < variables.length; i++) {
        at.get(i).addChanges(at.parent.get(i), variables[i].toString(), changes);
      }
      steps.addFirst(Json.object("event", at.event, "call", at.call.get(), "changes", changes));
    }
    return Json.object("steps", steps, "earlier", depth - steps.size());
  }
}
