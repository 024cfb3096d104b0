package assay;

import static assay.Reflect.call;
import static assay.Reflect.get;

import assay.Node.Form;
import assay.Reflect.TlcException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Steers TLC through the next-state relation to the action of one event. It opens conjunctions,
 * disjunctions, quantifiers and calls only as far as needed to find that action, or the conjunct
 * that is false. TLC evaluates everything else.
 */
final class Walk {
  /** What an event says about its step. Without action names, any step fits. */
  static final class Guide {
    static final Guide ANY = new Guide(List.of(), Map.of(), Map.of());

    final List<String> action;
    /** The recorded arguments, by their indexes as strings. */
    final Map<String, Object> args;

    final Map<String, Object> picks;

    Guide(List<String> action, Map<String, Object> args, Map<String, Object> picks) {
      this.action = action;
      this.args = args;
      this.picks = picks;
    }
  }

  /** One way through the formula so far. */
  static final class Branch {
    /** The next state, in which some variables may still be unassigned. */
    Object after;
    /** Whether it has passed the call of the event's action. */
    boolean hasCalled;
    /** How many conjuncts held. */
    int passed;
    /** The listed action that it took, and the context of that call. */
    Node action;

    Object context;
    /** The values of the enclosing quantifiers' variables. Only kept for an explanation. */
    List<String> chosen = List.of();
    /** The names of the event's picks that it has made. */
    Set<String> picked = Set.of();

    Branch copy() {
      var copy = new Branch();
      copy.after = after;
      copy.hasCalled = hasCalled;
      copy.passed = passed;
      copy.action = action;
      copy.context = context;
      copy.chosen = chosen;
      copy.picked = picked;
      return copy;
    }
  }

  private final Tlc tlc;
  private final Actions actions;
  private final Guide guide;
  private final State before;
  /** Collects why branches end. Null unless an explanation is wanted. */
  private final Reasons reasons;

  private final List<String> picked;
  /** Set while a formula is only tested, so that it assigns nothing. */
  private boolean isTest;

  Walk(Tlc tlc, Actions actions, Guide guide, State before, Reasons reasons) {
    this.tlc = tlc;
    this.actions = actions;
    this.guide = guide;
    this.before = before;
    this.reasons = reasons;
    picked = guide.picks.keySet().stream().map(Actions.BOUND::concat).collect(Collectors.toList());
  }

  /** The steps of the next-state relation that fit the guide. */
  List<Branch> steps() {
    var start = new Branch();
    start.after = tlc.emptyState();
    start.hasCalled = guide.action.isEmpty();
    List<Branch> found = walk(actions.next, get(tlc.tool("getNextStateSpec"), "con"), start, true);
    return found.stream()
        .filter(branch -> branch.hasCalled && branch.picked.size() == picked.size())
        .collect(Collectors.toList());
  }

  /**
   * Finds the false part of an invariant, or of a property of the step to {@code after}.
   */
  void explain(Object formula, Object after) {
    var start = new Branch();
    start.after = after;
    start.hasCalled = true;
    isTest = true;
    walk(tlc.node(get(formula, "pred")), get(formula, "con"), start, false);
  }

  /** Finds the false parts of the conditions on a step. */
  void explainConstraints(List<Node> constraints, Object after) {
    var start = new Branch();
    start.after = after;
    start.hasCalled = true;
    constraints.forEach(constraint -> walk(constraint, tlc.emptyContext(), start, false));
  }

  /**
   * Walks a node. With {@code mustCall}, nothing after it can call the event's action.
   */
  private List<Branch> walk(Node node, Object context, Branch branch, boolean mustCall) {
    boolean leadsToCall = !branch.hasCalled && actions.mayReach(node, guide.action);
    if (mustCall && !branch.hasCalled && !leadsToCall) {
      return List.of();
    }
    boolean lacksName = !isTest && branch.action == null;
    if (leadsToCall
        || lacksName && actions.mayReach(node, actions.listedNames())
        || actions.mayReach(node, picked)) {
      return open(node, context, branch, mustCall);
    }
    try {
      List<Branch> found = evaluate(node, context, branch);
      if (found.isEmpty() && reasons != null) {
        open(node, context, branch, mustCall);
      }
      return found;
    } catch (TlcException e) {
      if (e.node == null) {
        // Fails again, at a smaller part.
        open(node, context, branch, mustCall);
      }
      throw e;
    }
  }

  private List<Branch> evaluate(Node node, Object context, Branch branch) {
    actions.draws.note(node);
    List<Object> states =
        !isTest
            ? tlc.extend(node, context, before.raw, branch.after)
            : valueOf(node, context, branch).isTrue() ? List.of(branch.after) : List.of();
    List<Branch> found = new ArrayList<>();
    for (Object state : states) {
      // A guard with several true disjuncts gives the same state several times.
      if (found.isEmpty() || !before.isSame(state, found.get(found.size() - 1).after)) {
        Branch next = branch.copy();
        next.after = state;
        next.passed += node.conjuncts();
        found.add(next);
      }
    }
    return found;
  }

  private List<Branch> open(Node node, Object context, Branch branch, boolean mustCall) {
    try {
      switch (isTest && (node.form == Form.OR || node.form == Form.EXISTS)
          ? Form.OTHER
          : node.form) {
        case AND:
          return conjunction(node, context, branch, mustCall);
        case OR:
          List<Branch> found = new ArrayList<>();
          node.args().forEach(each -> found.addAll(walk(each, context, branch, mustCall)));
          return found;
        case EXISTS:
        case FORALL:
          return quantifier(node, 0, 0, context, branch, mustCall);
        case IF:
        case IMPLIES:
        case CASE:
          Node arm = chosenArm(node, context, branch);
          return arm == null ? whole(node, context, branch) : walk(arm, context, branch, mustCall);
        case WRAPPER:
          return walk(node.arg(0), substituted(node, context), branch, mustCall);
        case CALL:
          return application(node, context, branch, mustCall);
        default:
          return whole(node, context, branch);
      }
    } catch (TlcException e) {
      e.node = e.node == null ? node : e.node;
      throw e;
    }
  }

  private List<Branch> whole(Node node, Object context, Branch branch) {
    List<Branch> found = evaluate(node, context, branch);
    if (found.isEmpty() && reasons != null) {
      List<Object> operands = operands(node, context, branch);
      reasons.addFailure(before, branch, node, "guard", "operands", operands);
    }
    return found;
  }

  private List<Branch> conjunction(Node node, Object context, Branch start, boolean mustCall) {
    List<Node> conjuncts = node.args();
    int last = conjuncts.size() - 1;
    while (last > 0 && !actions.mayReach(conjuncts.get(last), guide.action)) {
      last--;
    }
    List<Branch> branches = List.of(start);
    for (int i = 0; i < conjuncts.size(); i++) {
      List<Branch> next = new ArrayList<>();
      for (Branch branch : branches) {
        branch.chosen = start.chosen;
        next.addAll(walk(conjuncts.get(i), context, branch, mustCall && i >= last));
      }
      branches = next;
    }
    return branches;
  }

  /** Binds the quantifier's variables from this bound and this index in it on. */
  private List<Branch> quantifier(
      Node node, int bound, int index, Object context, Branch start, boolean mustCall) {
    Object[][] variables = node.boundVariables();
    boolean exists = node.form == Form.EXISTS;
    if (bound == variables.length) {
      return walk(node.arg(0), context, start, mustCall && exists);
    }
    boolean isTuple = Reflect.<boolean[]>call(node.raw, "isBdedQuantATuple")[bound];
    Object[] own = isTuple ? variables[bound] : new Object[] {variables[bound][index]};
    boolean isLast = isTuple || index == variables[bound].length - 1;
    List<Branch> found = new ArrayList<>(exists ? List.of() : List.of(start));
    for (Value element : choices(node, bound, own, isTuple, context, start)) {
      Object inner = context;
      List<String> chosen = new ArrayList<>(start.chosen);
      for (int i = 0; i < own.length; i++) {
        Value value = isTuple ? element.items().get(i) : element;
        inner = call(inner, "cons", own[i], value.raw);
        if (reasons != null && (start.hasCalled || !exists)) {
          chosen.add(Node.nameOf(own[i]) + " = " + value);
        }
      }
      List<Branch> next = exists ? found : new ArrayList<>();
      for (Branch earlier : exists ? List.of(start) : found) {
        Branch branch = earlier.copy();
        branch.chosen = chosen;
        branch.passed = start.passed;
        for (int i = 0; exists && !picked.isEmpty() && i < own.length; i++) {
          notePick(node, own[i], isTuple ? element.items().get(i) : element, branch);
        }
        next.addAll(
            quantifier(
                node, isLast ? bound + 1 : bound, isLast ? 0 : index + 1, inner, branch, mustCall));
      }
      found = next;
    }
    return found;
  }

  /**
   * Notes that a bound variable makes the event's pick. If it is an argument with another value,
   * only an inner variable of the same name can still make it.
   */
  private void notePick(Node quantifier, Object variable, Value value, Branch branch) {
    String name = Node.nameOf(variable);
    if (!guide.picks.containsKey(name)) {
      return;
    }
    List<Object> recorded = new ArrayList<>(arguments(quantifier, variable, branch));
    if (recorded.isEmpty() || Match.SOME_FIELDS.test(guide.picks.get(name), value)) {
      branch.picked = new HashSet<>(branch.picked);
      branch.picked.add(name);
    } else if (reasons != null) {
      recorded.add(guide.picks.get(name));
      reasons.addFailure(
          before, branch, quantifier, "contradiction", "name", name, "recorded", recorded);
    }
  }

  /** The values to try for a bound variable, or a tuple of them: all that fit the event. */
  private List<Value> choices(
      Node node, int bound, Object[] own, boolean isTuple, Object context, Branch at) {
    Node set = node.bounds().get(bound);
    Value all = valueOf(set, context, at);
    List<Value> found = null;
    for (int i = 0; node.form == Form.EXISTS && i < own.length; i++) {
      List<Object> recorded = recorded(node, own[i], at);
      if (recorded.isEmpty()) {
        continue;
      }
      if (isTuple) {
        int part = i;
        found = new ArrayList<>(found == null ? all.items() : found);
        found.removeIf(each -> !Match.SOME_FIELDS.test(recorded.get(0), each.items().get(part)));
      } else {
        found = new Elements(tlc).matching(recorded.get(0), all);
      }
      if (found.isEmpty() && reasons != null) {
        String name = Node.nameOf(own[i]);
        reasons.addFailure(before, at, set, "not-in-set", "name", name, "recorded", recorded);
        return found;
      }
    }
    if (found == null && all.items().isEmpty() && reasons != null && node.form == Form.EXISTS) {
      reasons.addFailure(before, at, set, "empty-set");
    }
    return found == null ? all.items() : found;
  }

  /** What the event says about a bound variable: one value or none. The value may be null. */
  private List<Object> recorded(Node quantifier, Object variable, Branch branch) {
    List<Object> argument = arguments(quantifier, variable, branch);
    String name = Node.nameOf(variable);
    return argument.isEmpty() && guide.picks.containsKey(name)
        ? Collections.singletonList(guide.picks.get(name))
        : argument;
  }

  /** The recorded argument that a bound variable becomes: one or none. It may be null. */
  private List<Object> arguments(Node quantifier, Object variable, Branch branch) {
    if (!branch.hasCalled && actions.mayReach(quantifier, guide.action)) {
      for (int index : actions.indexesOf(variable, quantifier, guide.action)) {
        if (guide.args.containsKey("" + index)) {
          return Collections.singletonList(guide.args.get("" + index));
        }
      }
    }
    return List.of();
  }

  private Node chosenArm(Node node, Object context, Branch branch) {
    if (node.form != Form.CASE) {
      boolean holds = valueOf(node.arg(0), context, branch).isTrue();
      return holds ? node.arg(1) : node.form == Form.IF ? node.arg(2) : null;
    }
    for (Node arm : node.args()) {
      if (arm.arg(0) == null || valueOf(arm.arg(0), context, branch).isTrue()) {
        return arm.arg(1);
      }
    }
    return null;
  }

  /** The context inside an instance of a module. */
  private Object substituted(Node node, Object context) {
    Object inner = context;
    for (Object each : node.substitutions()) {
      Object value = tlc.tool("getVal", call(each, "getExpr"), context, false);
      inner = call(inner, "cons", call(each, "getOp"), value);
    }
    return inner;
  }

  private List<Branch> application(Node node, Object context, Branch start, boolean mustCall) {
    Object found = tlc.tool("lookup", node.symbol, context, false);
    if (Reflect.is(found, "LazyValue")) {
      return walk(tlc.node(get(found, "expr")), get(found, "con"), start, mustCall);
    }
    if (!Reflect.is(found, "OpDefNode") || call(found, "getBody") == null) {
      return whole(node, context, start);
    }
    Branch branch = start.copy();
    if (!branch.hasCalled && actions.isCall(node, guide.action)) {
      branch.hasCalled = hasArguments(node, context, branch);
      if (!branch.hasCalled && mustCall) {
        return List.of();
      }
    }
    if (branch.action == null && actions.listed.contains(node)) {
      branch.action = node;
      branch.context = context;
    }
    node.args().forEach(actions.draws::note);
    Object inner = tlc.tool("getOpContext", found, call(node.raw, "getArgs"), context, false);
    return walk(tlc.node(call(found, "getBody")), inner, branch, mustCall);
  }

  private boolean hasArguments(Node call, Object context, Branch branch) {
    for (Map.Entry<String, Object> recorded : guide.args.entrySet()) {
      int index = Integer.parseInt(recorded.getKey());
      if (index >= call.args().size()
          || !Match.SOME_FIELDS.test(
              recorded.getValue(), valueOf(call.arg(index), context, branch))) {
        return false;
      }
    }
    return true;
  }

  /** The values on both sides of a false comparison, as far as they have any. */
  private List<Object> operands(Node node, Object context, Branch branch) {
    List<Object> operands = new ArrayList<>();
    boolean isComparison = node.args().size() == 2 && node.form != Form.OR;
    for (Node operand : isComparison ? node.args() : List.<Node>of()) {
      try {
        String value = valueOf(operand, context, branch).toString();
        operands.add(Json.object("at", operand.location(), "value", value));
      } catch (TlcException unassigned) {
        continue;
      }
    }
    return operands;
  }

  private Value valueOf(Node node, Object context, Branch branch) {
    actions.draws.note(node);
    return tlc.evaluate(node, context, before.raw, branch.after);
  }
}
