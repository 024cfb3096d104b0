package assay;

import static assay.Json.field;
import static assay.Reflect.get;

import assay.Reflect.TlcException;
import assay.Walk.Branch;
import assay.Walk.Guide;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Takes the steps of traces in one specification. Assay refers to its states by number. */
final class Follower {
  /** The step can be neither taken nor refused. */
  private static final class Undecided extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why. Empty if there are too many states. */
    final transient Map<String, Object> json;

    Undecided(Object... fields) {
      json = Json.object(fields);
    }
  }

  final Object[] variables;
  final Actions actions;
  final Invariants invariants;

  private final Tlc tlc;
  private final Map<Integer, State> states = new HashMap<>();
  private int lastId;
  private Object settings;

  Follower(Tlc tlc) {
    this.tlc = tlc;
    variables = tlc.variables();
    actions = new Actions(tlc.node(get(tlc.tool("getNextStateSpec"), "pred")), new Draws(tlc));
    invariants = new Invariants(tlc, actions);
  }

  /** The names that events can use, and what is checked. */
  Map<String, Object> describe() {
    return Json.object(
        "variables", List.of(variables).stream().map(String::valueOf).collect(Collectors.toList()),
        "next", actions.next.form == Node.Form.CALL ? actions.next.name : null,
        "actions", actions.listedNames(),
        "parameters", actions.parameters,
        "picks", actions.namesIn(actions.next).stream()
            .filter(name -> name.startsWith(Actions.BOUND))
            .map(name -> name.substring(Actions.BOUND.length()))
            .collect(Collectors.toList()),
        "invariants", invariants.names(),
        "hasLiveness", !tlc.<Boolean>tool("livenessIsTrue"),
        "falseAssumption", falseAssumption());
  }

  /** Forgets the last trace, and begins another with these settings. */
  void begin(Object settings) {
    this.settings = settings;
    states.clear();
    actions.draws.forget();
    tlc.forgetWarnings();
  }

  /**
   * Takes a step from the states {@code from}, or the first step if there are none.
   */
  Map<String, Object> take(Object request) {
    try {
      List<State> found = search(request, null);
      if (!found.isEmpty() && Json.<Boolean>field(request, "forgets")) {
        Json.<List<Double>>field(request, "from").forEach(id -> states.remove(id.intValue()));
      }
      List<Object> candidates = found.stream().map(this::register).collect(Collectors.toList());
      return Json.object("candidates", candidates);
    } catch (Undecided e) {
      return Json.object("undecided", e.json);
    } catch (Invariants.Undefined e) {
      return Json.object("undecided", e.toJson());
    } catch (TlcException e) {
      return Json.object("undecided", Json.object("error", e.toJson()));
    }
  }

  /**
   * Says why {@link #take} found no state.
   */
  Map<String, Object> explainRefusal(Object request) {
    var reasons = new Reasons();
    search(request, reasons);
    List<State> from = statesOf(request);
    boolean isAnyAction = guideOf(field(request, "step")).action.isEmpty();
    return reasons.toJson(from.isEmpty() ? null : from.get(0), isAnyAction);
  }

  Map<String, Object> explainViolation(int id) {
    return invariants.explain(states.get(id).violating, Json.integer(settings, "toldSteps"));
  }

  Map<String, Object> describeState(int id) {
    State state = states.get(id);
    int steps = Json.integer(settings, "toldSteps");
    return Json.object("state", state.toJson(), "path", state.path(steps));
  }

  private List<State> search(Object request, Reasons reasons) {
    Object step = field(request, "step");
    int event = Json.integer(step, "event");
    tlc.seed(event);
    Map<Long, State> found = new LinkedHashMap<>();
    List<State> layer = statesOf(request);
    if (layer.isEmpty()) {
      var hasStates = new AtomicBoolean();
      tlc.eachInitialState(raw -> {
        hasStates.set(true);
        if (found.size() <= Json.integer(settings, "maxStates")) {
          keepIfObserved(assigned(new State(raw, variables, null, event)), step, found, reasons);
        }
      });
      if (!hasStates.get()) {
        throw new Undecided("hasNoState", true);
      }
    }
    Set<Long> seen = layer.stream().map(Follower::identityOf).collect(Collectors.toSet());
    for (int left = Json.integer(settings, "maxUnrecorded"); !layer.isEmpty(); left--) {
      for (State before : layer) {
        for (State after : successors(before, guideOf(step), event, reasons)) {
          keepIfObserved(after, step, found, reasons);
        }
        requireFew(found.size());
      }
      boolean isDone = left == 0 || !found.isEmpty() && Json.<Boolean>field(settings, "isFrugal");
      layer = isDone ? List.of() : unrecordedSteps(layer, seen);
    }
    requireFew(found.size());
    return new ArrayList<>(found.values());
  }

  /** The new states that one unrecorded step reaches. */
  private List<State> unrecordedSteps(List<State> from, Set<Long> seen) {
    var guide = new Guide(field(settings, "unrecorded"), Map.of(), Map.of());
    Map<Long, State> found = new LinkedHashMap<>();
    for (State before : from) {
      for (State after : successors(before, guide, State.UNRECORDED, null)) {
        keep(after, found);
      }
      requireFew(found.size());
    }
    found.values().removeIf(state -> !seen.add(identityOf(state)));
    return new ArrayList<>(found.values());
  }

  private static long identityOf(State state) {
    return state.isClean ? state.fingerprint() : ~state.fingerprint();
  }

  private List<State> successors(State before, Guide guide, int event, Reasons reasons) {
    List<State> found = new ArrayList<>();
    for (Branch branch : new Walk(tlc, actions, guide, before, reasons).steps()) {
      State after = assigned(new State(branch.after, variables, before, event));
      if (branch.action != null) {
        after.action = branch.action.name;
        after.call = () -> callOf(branch, before.raw);
      }
      found.add(after);
    }
    return found;
  }

  private String callOf(Branch branch, Object before) {
    List<String> args = new ArrayList<>();
    try {
      for (Node arg : branch.action.args()) {
        args.add(tlc.evaluate(arg, branch.context, before, branch.after).toString());
      }
    } catch (TlcException notValues) {
      args.clear();
    }
    return branch.action.name + (args.isEmpty() ? "" : "(" + String.join(", ", args) + ")");
  }

  private State assigned(State state) {
    for (int i = 0; i < variables.length; i++) {
      if (state.get(i) == null) {
        throw new Undecided("unassigned", variables[i].toString());
      }
    }
    return state;
  }

  private void keepIfObserved(State state, Object step, Map<Long, State> found, Reasons reasons) {
    List<Difference> differences = new ArrayList<>();
    for (Object observed : Json.<List<Object>>field(step, "observed")) {
      Value part = state.get(Json.integer(observed, "variable"));
      for (String key : Json.<List<String>>field(observed, "keys")) {
        boolean hasParts = part != null && part.kind == Value.Kind.FUNCTION;
        int index = hasParts ? Match.indexOf(key, part) : -1;
        part = index < 0 ? null : part.items().get(index);
      }
      Object json = field(observed, "value");
      if (part == null || !Match.WHOLE.test(json, part)) {
        if (reasons == null) {
          return;
        }
        differences.add(Difference.of(field(observed, "path"), json, part));
      }
    }
    if (differences.isEmpty()) {
      keep(state, found);
    } else {
      reasons.addDifferences(state.parent(), differences);
    }
  }

  /** Adds a state. Of two equal ones it keeps a clean one, which remembers any violation. */
  private void keep(State state, Map<Long, State> found) {
    long fingerprint = state.fingerprint();
    invariants.judge(state);
    found.merge(fingerprint, state, (old, now) -> {
      State kept = old.isClean || !now.isClean ? old : now;
      kept.violating = old.violating == null ? now.violating : old.violating;
      return kept;
    });
  }

  private void requireFew(int states) {
    if (states > Json.integer(settings, "maxStates")) {
      throw new Undecided();
    }
  }

  private Object register(State state) {
    states.put(++lastId, state);
    state.keepSteps(Json.integer(settings, "toldSteps"));
    Set<String> taken = new HashSet<>();
    for (State at = state; at != null && (at == state || at.event == State.UNRECORDED); ) {
      taken.add(at.action);
      at = at.parent();
    }
    taken.remove(null);
    return Json.object(
        "id", lastId,
        "fingerprint", Long.toHexString(state.fingerprint()),
        "isClean", state.isClean,
        "mayViolate", state.violating != null,
        "actions", taken);
  }

  private List<State> statesOf(Object request) {
    List<Double> ids = field(request, "from");
    return ids.stream().map(id -> states.get(id.intValue())).collect(Collectors.toList());
  }

  private static Guide guideOf(Object step) {
    return new Guide(field(step, "action"), field(step, "args"), field(step, "picks"));
  }

  private Object falseAssumption() {
    for (Object raw : tlc.<Object[]>tool("getAssumptions")) {
      Node assumption = tlc.node(raw);
      try {
        Object none = tlc.emptyState();
        if (!tlc.evaluate(assumption, tlc.emptyContext(), none, none).isTrue()) {
          return assumption.location();
        }
      } catch (TlcException e) {
        // Traces need no finite constants, and TLC cannot evaluate some assumptions about others.
        continue;
      }
    }
    return null;
  }
}
