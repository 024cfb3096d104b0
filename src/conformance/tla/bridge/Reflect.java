package assay;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Calls TLC by the names of its members. So the bridge is compiled without TLC, and one build fits
 * releases whose signatures differ.
 */
final class Reflect {
  /** TLC threw an exception: it cannot load or evaluate something. */
  static final class TlcException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The innermost expression that failed, if it is known. */
    transient Node node;

    TlcException(Throwable cause) {
      super(cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
    }

    Map<String, Object> toJson() {
      return Json.object("message", getMessage(), "at", node == null ? null : node.location());
    }
  }

  /** The members of one class, found on first use. */
  private static final class Members {
    final Map<String, List<Method>> methods = new ConcurrentHashMap<>();
    final Map<String, Field> fields = new ConcurrentHashMap<>();
  }

  private static final ClassValue<Members> MEMBERS =
      new ClassValue<>() {
        @Override
        protected Members computeValue(Class<?> type) {
          return new Members();
        }
      };

  private static final Map<Class<?>, Class<?>> BOXES =
      Map.of(int.class, Integer.class, long.class, Long.class, boolean.class, Boolean.class);

  private Reflect() {}

  /** Calls a method of an object, or a static one of a class. */
  @SuppressWarnings("unchecked")
  static <T> T call(Object target, String name, Object... args) {
    Class<?> type = typeOf(target);
    var methods = MEMBERS.get(type).methods.computeIfAbsent(name, key -> methodsOf(type, name));
    try {
      return (T) overload(methods, name, args).invoke(target, args);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  static Object create(Class<?> type, Object... args) {
    try {
      var constructors = Arrays.asList(type.getConstructors());
      return overload(constructors, type.getName(), args).newInstance(args);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  @SuppressWarnings("unchecked")
  static <T> T get(Object target, String name) {
    try {
      return (T) field(typeOf(target), name).get(target);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  static void set(Object target, String name, Object value) {
    try {
      field(typeOf(target), name).set(target, value);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  static boolean is(Object object, String simpleClassName) {
    return object.getClass().getSimpleName().equals(simpleClassName);
  }

  private static Class<?> typeOf(Object target) {
    return target instanceof Class ? (Class<?>) target : target.getClass();
  }

  private static List<Method> methodsOf(Class<?> type, String name) {
    var methods = new ArrayList<>(Arrays.asList(type.getMethods()));
    for (Class<?> each = type; each != Object.class; each = each.getSuperclass()) {
      methods.addAll(Arrays.asList(each.getDeclaredMethods()));
    }
    methods.removeIf(method -> !method.getName().equals(name) || !method.trySetAccessible());
    return methods;
  }

  private static Field field(Class<?> type, String name) {
    return MEMBERS.get(type).fields.computeIfAbsent(name, key -> findField(type, name));
  }

  private static Field findField(Class<?> type, String name) {
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        if (field.getName().equals(name) && field.trySetAccessible()) {
          return field;
        }
      }
    }
    throw new NoSuchFieldError(type.getName() + "." + name);
  }

  private static <T extends Executable> T overload(List<T> all, String name, Object[] args) {
    for (T each : all) {
      if (each.getParameterCount() == args.length && accepts(each.getParameterTypes(), args)) {
        return each;
      }
    }
    throw new NoSuchMethodError(name);
  }

  private static boolean accepts(Class<?>[] types, Object[] args) {
    for (int i = 0; i < args.length; i++) {
      Class<?> type = types[i].isPrimitive() ? BOXES.getOrDefault(types[i], Void.class) : types[i];
      if (args[i] != null && !type.isInstance(args[i])) {
        return false;
      }
    }
    return true;
  }

  private static RuntimeException unwrapped(ReflectiveOperationException e) {
    if (!(e instanceof InvocationTargetException)) {
      throw new LinkageError(e.toString(), e);
    }
    if (e.getCause() instanceof Error) {
      throw (Error) e.getCause();
    }
    // TLC also calls the bridge, whose own exceptions pass through it.
    boolean isOwn = e.getCause().getClass().getPackage() == Reflect.class.getPackage();
    return isOwn ? (RuntimeException) e.getCause() : new TlcException(e.getCause());
  }
}
