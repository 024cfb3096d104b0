package assay;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Why the ways to take a step end. Keeps for each place the way that came closest to the event. */
final class Reasons {
  private static final class Reason {
    State before;
    /** 2 for a step with other values, 1 inside the event's action, 0 on the way to it. */
    int stage;

    double closeness;
    Map<String, Object> json;
  }

  private static final Comparator<Reason> CLOSEST_FIRST =
      Comparator.<Reason>comparingInt(each -> -each.stage).thenComparing(each -> -each.closeness);

  private final Map<Object, Reason> byPlace = new LinkedHashMap<>();

  /** Notes that a branch ends at a node. The details are alternating names and values. */
  void addFailure(State before, Walk.Branch branch, Node node, String kind, Object... details) {
    var failure = new HashMap<>(Json.object(details));
    failure.putAll(Json.object("kind", kind, "at", node.location(), "chosen", branch.chosen));
    var json = Json.object("kind", "failed", "failure", failure, "hasCalled", branch.hasCalled);
    add(node, before, branch.hasCalled ? 1 : 0, branch.passed, json);
  }

  /** Notes a step that leads to other values than the recorded ones. */
  void addDifferences(State before, List<Difference> differences) {
    List<Object> told = differences.stream().map(each -> each.told).collect(Collectors.toList());
    double distance = differences.stream().mapToDouble(each -> each.distance).sum();
    add(this, before, 2, -distance, Json.object("kind", "differs", "differences", told));
  }

  /**
   * The closest reasons, and the state in which they apply.
   *
   * @param onlyClosest whether to leave out the other branches of the same action
   */
  Map<String, Object> toJson(State otherwise, boolean onlyClosest) {
    List<Reason> all = new ArrayList<>(byPlace.values());
    all.sort(CLOSEST_FIRST);
    Reason first = all.isEmpty() ? null : all.get(0);
    State before = first == null ? otherwise : first.before;
    List<Object> kept =
        all.stream()
            .filter(each -> each.before == before && each.stage == first.stage)
            .filter(each -> !onlyClosest || each.closeness == first.closeness)
            .map(each -> each.json)
            .collect(Collectors.toList());
    return Json.object("reasons", kept, "before", before == null ? List.of() : before.toJson());
  }

  private void add(Object place, State before, int stage, double close, Map<String, Object> json) {
    var reason = new Reason();
    reason.before = before;
    reason.stage = stage;
    reason.closeness = close;
    reason.json = json;
    byPlace.merge(place, reason, (old, now) -> CLOSEST_FIRST.compare(now, old) < 0 ? now : old);
  }
}
