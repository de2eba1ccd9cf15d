package io.dure.broker;

import io.dure.wire.ClientActivity;
import io.dure.wire.WireError;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.Message;

/**
 * Counts the errors in any Kafka response, including those of its topics, partitions and groups.
 * The generated classes have no common accessor, so their getters are looked up once for each
 * class.
 */
final class ResponseErrors {
  @SuppressWarnings("ArrayRecordComponent") // never compared, and iterated without allocation
  private record Getters(MethodHandle[] codes, MethodHandle[] lists) {}

  private static final ClassValue<Getters> GETTERS =
      new ClassValue<>() {
        @Override
        protected Getters computeValue(Class<?> type) {
          List<MethodHandle> codes = new ArrayList<>();
          List<MethodHandle> lists = new ArrayList<>();
          for (Method method : type.getDeclaredMethods()) {
            // CreateTopics uses topicConfigErrorCode although it has succeeded.
            if (method.getName().matches("(e|partitionE|acknowledgeE)rrorCode")) {
              codes.add(handle(method, short.class));
            } else if (method.getParameterCount() == 0 && returnsEntries(method)) {
              lists.add(handle(method, Collection.class));
            }
          }
          return new Getters(
              codes.toArray(MethodHandle[]::new), lists.toArray(MethodHandle[]::new));
        }
      };

  private ResponseErrors() {}

  private static boolean returnsEntries(Method method) {
    Class<?> type = method.getReturnType();
    return Collection.class.isAssignableFrom(type)
        && (type == List.class ? method.getGenericReturnType() : type.getGenericSuperclass())
            instanceof ParameterizedType list
        && list.getActualTypeArguments()[0] instanceof Class<?> element
        && Message.class.isAssignableFrom(element);
  }

  private static MethodHandle handle(Method getter, Class<?> result) {
    try {
      return MethodHandles.publicLookup()
          .unreflect(getter)
          .asType(MethodType.methodType(result, Object.class));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(getter + " is not public", e);
    }
  }

  /** Returns the number of errors. */
  static int count(Object message, String api, ClientActivity into) {
    Getters getters = GETTERS.get(message.getClass());
    int errors = 0;
    try {
      for (MethodHandle getter : getters.codes()) {
        short code = (short) getter.invokeExact(message);
        if (code != 0) {
          into.onError(WireError.of(code), api, "");
          errors++;
        }
      }
      for (MethodHandle getter : getters.lists()) {
        Collection<?> entries = (Collection<?>) getter.invokeExact(message);
        if (entries != null && !entries.isEmpty()) {
          for (Object entry : entries) {
            errors += count(entry, api, into);
          }
        }
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("a getter of " + message.getClass() + " failed", e);
    }
    return errors;
  }
}
