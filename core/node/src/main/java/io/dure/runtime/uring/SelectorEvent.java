package io.dure.runtime.uring;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.nio.channels.Selector;
import java.util.OptionalInt;

/**
 * Finds the eventfd that {@link Selector#wakeup} signals, so that the kernel can wake the selector
 * too. The JDK has no API for this, and a selector cannot watch a descriptor that the JDK did not
 * open. The JVM must run with {@code --add-opens=java.base/sun.nio.ch=ALL-UNNAMED}.
 */
final class SelectorEvent {
  private SelectorEvent() {}

  /** Returns the descriptor, or empty if this JVM does not reveal it. */
  static OptionalInt descriptor(Selector selector) {
    try {
      return field(field(selector, "eventfd"), "efd") instanceof Integer descriptor
          ? OptionalInt.of(descriptor)
          : OptionalInt.empty();
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      return OptionalInt.empty();
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
