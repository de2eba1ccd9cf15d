package io.dure.codec;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;

/**
 * A call of a record's accessor or constructor. It starts with native reflection, which needs no
 * preparation and keeps startup short, and changes to a method handle once it is frequent.
 *
 * <p>Threads share an instance without synchronization. A lost update only delays the change or
 * creates the handle again.
 */
final class RecordCall {
  static final int FREQUENT_CALLS = 10_000;

  private interface Reflection {
    Object call(Object argument) throws ReflectiveOperationException;
  }

  private interface Linker {
    MethodHandle link() throws IllegalAccessException;
  }

  private final Reflection reflection;
  private final Linker linker;
  private int calls;
  private Optional<MethodHandle> handle = Optional.empty();

  private RecordCall(Reflection reflection, Linker linker) {
    this.reflection = reflection;
    this.linker = linker;
  }

  /** Returns a call whose argument is the record. */
  static RecordCall of(Method accessor) {
    accessor.setAccessible(true);
    return new RecordCall(
        record -> accessor.invoke(record), () -> MethodHandles.lookup().unreflect(accessor));
  }

  /** Returns a call whose argument is the array of the record's components. */
  static RecordCall of(Constructor<?> constructor) {
    constructor.setAccessible(true);
    return new RecordCall(
        values -> constructor.newInstance((Object[]) values),
        () ->
            MethodHandles.lookup()
                .unreflectConstructor(constructor)
                .asSpreader(Object[].class, constructor.getParameterCount()));
  }

  /**
   * Makes the call.
   *
   * @throws InvocationTargetException if the accessor or constructor throws
   */
  Object call(Object argument) throws ReflectiveOperationException {
    Optional<MethodHandle> linked = handle;
    if (linked.isEmpty()) {
      if (++calls >= FREQUENT_CALLS) {
        handle = Optional.of(linker.link().asType(methodType(Object.class, Object.class)));
      }
      return reflection.call(argument);
    }
    try {
      return (Object) linked.get().invokeExact(argument);
    } catch (Throwable e) {
      throw new InvocationTargetException(e);
    }
  }
}
