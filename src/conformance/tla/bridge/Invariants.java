package assay;

import static assay.Reflect.get;

import assay.Reflect.TlcException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The configuration's invariants, and the parts of its properties that judge a single step. */
final class Invariants {
  /** TLC cannot evaluate an invariant. */
  static final class Undefined extends RuntimeException {
    private static final long serialVersionUID = 1;

    final String invariant;

    Undefined(String invariant, TlcException cause) {
      super(cause);
      this.invariant = invariant;
    }

    Map<String, Object> toJson() {
      return Json.object("invariant", invariant, "error", ((TlcException) getCause()).toJson());
    }
  }

  private enum Scope {
    STATE, FIRST_STATE, STEP
  }

  private static final class Formula {
    String name;
    Scope scope;
    Object raw;
  }

  private final Tlc tlc;
  private final Actions actions;
  private final List<Formula> formulas = new ArrayList<>();
  private final List<String> properties;

  Invariants(Tlc tlc, Actions actions) {
    this.tlc = tlc;
    this.actions = actions;
    properties = tlc.properties();
    add(Scope.STATE, tlc.tool("getInvariants"), tlc.tool("getInvNames"));
    add(Scope.FIRST_STATE, tlc.tool("getImpliedInits"), tlc.tool("getImpliedInitNames"));
    add(Scope.STEP, tlc.tool("getImpliedActions"), tlc.tool("getImpliedActNames"));
  }

  List<String> names() {
    List<String> names = new ArrayList<>();
    formulas.stream().map(formula -> formula.name).distinct().forEach(names::add);
    names.remove(null);
    return names;
  }

  boolean isEmpty() {
    return formulas.isEmpty();
  }

  /** Keeps TLC's model checker from checking them, because it would stop at the first violation. */
  void takeOver() {
    Object none = tlc.arrayOf("tlc2.tool.Action", List.of());
    for (String field : List.of("invariants", "impliedInits", "impliedActions")) {
      Reflect.set(tlc.tool("getSpecProcessor"), field, none);
    }
  }

  /** Whether the state, or the step to it, violates something. */
  boolean areViolatedBy(State state) {
    return violatedBy(state) != null;
  }

  /** Marks the state if it is the first on its path that violates something. */
  void judge(State state) {
    if (state.isClean && areViolatedBy(state)) {
      state.isClean = false;
      state.violating = state;
    }
  }

  /** What a state violates, why, and the last steps to it. Null if it violates nothing. */
  Map<String, Object> explain(State state, int steps) {
    Formula formula = violatedBy(state);
    if (formula == null) {
      return null;
    }
    var reasons = new Reasons();
    boolean isOfStep = formula.scope == Scope.STEP;
    State before = isOfStep ? state.parent() : state;
    Object after = isOfStep ? state.raw : tlc.emptyState();
    new Walk(tlc, actions, Walk.Guide.ANY, before, reasons).explain(formula.raw, after);
    return Json.object(
        "invariant", nameOf(formula),
        "reasons", reasons.toJson(before, true).get("reasons"),
        "event", state.event,
        "state", state.toJson(),
        "path", state.path(steps));
  }

  private String nameOf(Formula formula) {
    return formula.name == null ? String.join(" or ", properties) : formula.name;
  }

  private Formula violatedBy(State state) {
    State parent = state.parent();
    for (Formula formula : formulas) {
      try {
        boolean holds =
            formula.scope == Scope.STEP
                ? parent == null || tlc.<Boolean>tool("isValid", formula.raw, parent.raw, state.raw)
                : formula.scope == Scope.FIRST_STATE && parent != null
                    || tlc.<Boolean>tool("isValid", formula.raw, state.raw);
        if (!holds) {
          return formula;
        }
      } catch (TlcException e) {
        throw new Undefined(nameOf(formula), e);
      }
    }
    return null;
  }

  /** TLC splits a property into parts. This finds the property of a part, or returns null. */
  private String propertyWith(Object formula) {
    Node part = tlc.node(get(formula, "pred"));
    for (String name : properties) {
      Node body = tlc.bodyOf(name);
      if (body != null && body.mentions(part::equals)) {
        return name;
      }
    }
    return null;
  }

  private void add(Scope scope, Object[] raws, String[] names) {
    for (int i = 0; i < raws.length; i++) {
      var formula = new Formula();
      boolean isNamed = scope == Scope.STATE && !names[i].contains(" ");
      formula.name = isNamed ? names[i] : propertyWith(raws[i]);
      formula.scope = scope;
      formula.raw = raws[i];
      formulas.add(formula);
    }
  }
}
