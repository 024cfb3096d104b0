package assay;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The steps that TLC has found in a trace module, and those among them that violate an invariant.
 * A violation counts only on a path that the later events do not rule out.
 */
final class Paths {
  /** A state, without its values. */
  private static final class Point {
    /** How many states TLC had found before it. */
    int order;
    /** How far it is in the trace. */
    int position;
    /** Whether some path to it has no violation. */
    boolean isClean;

    final List<Step> steps = new ArrayList<>(1);
  }

  private static final class Step {
    final Point to;
    /** Null if it violates nothing. */
    final State violating;

    Step(Point to, State violating) {
      this.to = to;
      this.violating = violating;
    }
  }

  private final Map<Long, Point> points = new HashMap<>();
  /** The point before the first states. */
  private final Point start = new Point();

  private int furthest = -1;
  private int furthestClean = -1;
  private int lastClean;

  Paths() {
    start.isClean = true;
  }

  /** Adds a step between two of TLC's fingerprints. A first state comes from null. */
  void add(Long from, long to, int position, State violating) {
    Point before = from == null ? start : points.get(from);
    Point after = points.get(to);
    if (after == null) {
      after = new Point();
      after.order = points.size();
      after.position = position;
      points.put(to, after);
      furthest = Math.max(furthest, position);
    }
    var step = new Step(after, violating);
    before.steps.add(step);
    var open = new ArrayDeque<>(before.isClean ? List.of(step) : List.<Step>of());
    while (!open.isEmpty()) {
      Step next = open.remove();
      if (next.violating == null && !next.to.isClean) {
        next.to.isClean = true;
        furthestClean = Math.max(furthestClean, next.to.position);
        lastClean = Math.max(lastClean, next.to.order);
        open.addAll(next.to.steps);
      }
    }
  }

  /** Whether a breadth-first search that expands this state has only violating paths left. */
  boolean hasPassedCleanStates(long expanded) {
    return points.containsKey(expanded) && points.get(expanded).order > lastClean;
  }

  /** Whether every path that comes furthest has a violation. */
  boolean isViolated() {
    return furthest > furthestClean;
  }

  /** The first violating state on one of the paths that come furthest. Null if none has one. */
  State violation() {
    Set<List<Object>> seen = new HashSet<>();
    for (var open = new ArrayDeque<>(start.steps); !open.isEmpty(); ) {
      Step path = open.remove();
      if (path.violating != null && path.to.position == furthest) {
        return path.violating;
      }
      if (seen.add(List.of(path.to, path.violating == null))) {
        for (Step step : path.to.steps) {
          open.add(path.violating == null ? step : new Step(step.to, path.violating));
        }
      }
    }
    return null;
  }
}
