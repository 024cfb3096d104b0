package assay;

import static assay.Reflect.call;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** An expression in TLC's syntax tree. */
final class Node {
  /** The forms that give an action its structure. TLC evaluates all others as a whole. */
  enum Form {
    AND, OR, EXISTS, FORALL, IF, CASE, IMPLIES, WRAPPER, CALL, OTHER
  }

  private static final int ACTION_LEVEL = 2;
  private static final Map<String, Form> FORMS =
      Map.of(
          "$ConjList", Form.AND,
          "\\land", Form.AND,
          "$DisjList", Form.OR,
          "\\lor", Form.OR,
          "$BoundedExists", Form.EXISTS,
          "$BoundedForall", Form.FORALL,
          "$IfThenElse", Form.IF,
          "$Case", Form.CASE,
          "=>", Form.IMPLIES,
          "$Nop", Form.WRAPPER);

  final Object raw;
  final Form form;
  /** The operator, variable or parameter that is applied. Null for literals and wrappers. */
  final Object symbol;
  /** The name of the symbol, or nothing. */
  final String name;

  private final Tlc tlc;
  private List<Node> args;
  private int conjuncts;

  Node(Tlc tlc, Object raw) {
    this.tlc = tlc;
    this.raw = raw;
    symbol = Reflect.is(raw, "OpApplNode") ? call(raw, "getOperator") : null;
    name = symbol == null ? "" : nameOf(symbol);
    if (symbol == null) {
      boolean wraps = raw.getClass().getSimpleName().matches("(LetIn|Label|(AP)?SubstIn)Node");
      form = wraps ? Form.WRAPPER : Form.OTHER;
    } else {
      boolean isBuiltIn = Reflect.is(symbol, "OpDefNode") && call(symbol, "getBody") == null;
      form = isBuiltIn ? FORMS.getOrDefault(name, Form.OTHER) : Form.CALL;
    }
  }

  static String nameOf(Object symbol) {
    return call(symbol, "getName").toString();
  }

  /** The operands, or the body of a wrapper. The missing condition of OTHER in a CASE is null. */
  List<Node> args() {
    if (args == null) {
      Object[] none = {};
      Object[] body = form == Form.WRAPPER && symbol == null ? new Object[] {body(raw)} : none;
      args = nodes(symbol == null ? body : call(raw, "getArgs"));
    }
    return args;
  }

  Node arg(int index) {
    return args().get(index);
  }

  /** The expression inside its wrappers. That of an instance may have no level of its own. */
  Node unwrapped() {
    return form == Form.WRAPPER ? arg(0).unwrapped() : this;
  }

  /** The sets over which a quantifier ranges. */
  List<Node> bounds() {
    Object[] bounds = symbol == null ? null : call(raw, "getBdedQuantBounds");
    return bounds == null ? List.of() : nodes(bounds);
  }

  /** For each of the bounds, its variables. */
  Object[][] boundVariables() {
    return call(raw, "getBdedQuantSymbolLists");
  }

  /** The operands that can assign variables, unlike the condition of an IF. */
  List<Node> parts() {
    List<Node> parts = new ArrayList<>(form == Form.OTHER ? List.of() : args());
    if (form == Form.IF || form == Form.IMPLIES) {
      parts.remove(0);
    } else if (form == Form.CASE) {
      parts.replaceAll(arm -> arm.arg(1));
    }
    return parts;
  }

  /** The definition that a call runs, after the configuration's overrides. Null if it has none. */
  Object definition() {
    Object found = form == Form.CALL ? tlc.tool("lookup", symbol, tlc.emptyContext(), false) : null;
    return found != null && Reflect.is(found, "OpDefNode") && body(found) != null ? found : null;
  }

  /** The body of the called operator, also if TLC has replaced it by its value. May be null. */
  Node calledBody() {
    Object definition = definition();
    if (definition == null && form == Form.CALL && Reflect.is(symbol, "OpDefNode")) {
      definition = symbol;
    }
    return definition == null ? null : tlc.node(body(definition));
  }

  /** What an instance of a module puts in place of the module's constants and variables. */
  Object[] substitutions() {
    boolean hasSome = raw.getClass().getSimpleName().contains("SubstIn");
    return hasSome ? call(raw, "getSubsts") : new Object[0];
  }

  /** The operands, the bounds, the substitutions, and the body of the operator. */
  List<Node> children() {
    List<Node> children = new ArrayList<>(args());
    children.addAll(bounds());
    children.add(calledBody());
    if (Reflect.is(raw, "OpArgNode") && Reflect.is(call(raw, "getOp"), "OpDefNode")) {
      children.addAll(nodes(new Object[] {body(call(raw, "getOp"))}));
    }
    for (Object each : substitutions()) {
      children.add(tlc.node(call(each, "getExpr")));
    }
    children.removeIf(child -> child == null);
    return children;
  }

  /** Whether the expression has such a part, also inside the operators that it calls. */
  boolean mentions(Predicate<Node> isWanted) {
    return find(isWanted) != null;
  }

  /** A part that the expression mentions. Null if it has none. */
  Node find(Predicate<Node> isWanted) {
    List<Node> open = new ArrayList<>(List.of(this));
    for (Set<Node> seen = new HashSet<>(); !open.isEmpty(); ) {
      Node next = open.remove(open.size() - 1);
      if (isWanted.test(next)) {
        return next;
      }
      if (seen.add(next)) {
        open.addAll(next.children());
      }
    }
    return null;
  }

  /** How many conjuncts hold if this does, along its longest alternative. At least 1. */
  int conjuncts() {
    if (conjuncts == 0) {
      // Set before the parts are counted, because an operator may be recursive.
      conjuncts = 1;
      List<Node> parts = form != Form.CALL ? parts() : new ArrayList<>();
      if (definition() != null) {
        parts.add(calledBody());
      }
      var counts = parts.stream().mapToInt(Node::conjuncts).summaryStatistics();
      long all = form == Form.AND ? counts.getSum() : counts.getMax();
      conjuncts = (int) Math.max(1, Math.min(all, Short.MAX_VALUE));
    }
    return conjuncts;
  }

  boolean isParameter() {
    return symbol != null && Reflect.is(symbol, "FormalParamNode");
  }

  int level() {
    return call(raw, "getLevel");
  }

  boolean isAction() {
    return level() == ACTION_LEVEL;
  }

  /** The module, and the line and column of the first and the last character. */
  Map<String, Object> location() {
    Object location = call(raw, "getLocation");
    int[] ends = call(location, "getCoordinates");
    List<Integer> span = List.of(ends[0], ends[1], ends[2], ends[3]);
    return Json.object("module", call(location, "source"), "span", span);
  }

  private static Object body(Object holder) {
    return call(holder, "getBody");
  }

  private List<Node> nodes(Object[] expressions) {
    List<Node> nodes = new ArrayList<>();
    for (Object expression : expressions) {
      nodes.add(expression == null ? null : tlc.node(expression));
    }
    return nodes;
  }
}
