package io.dure.sim.cost;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.Schema;
import org.jspecify.annotations.Nullable;

/** Builds Kafka requests from the values of their fields, at whatever depth these are. */
final class Messages {
  private Messages() {}

  /** Returns a request in which each list of structures that has no given value has one element. */
  static ApiMessage request(ApiKeys api, short version, Map<String, Object> values) {
    ApiMessage request = api.messageType.newRequest();
    try {
      fill(request, version, values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    return request;
  }

  @SuppressWarnings("unchecked") // the element has the type that the field declares
  private static void fill(Object message, short version, Map<String, Object> values)
      throws ReflectiveOperationException {
    var schemas = (Schema[]) message.getClass().getField("SCHEMAS").get(null);
    for (Field field : message.getClass().getDeclaredFields()) {
      if (Stream.of(schemas[version].fields())
          .noneMatch(it -> it.def.name.replace("_", "").equalsIgnoreCase(field.getName()))) {
        continue;
      }
      field.setAccessible(true);
      Object value = values.get(field.getName());
      Optional<Class<?>> structure = structureIn(field);
      if (value != null
          && (structure.isEmpty() || value.equals(List.of()) || value.equals(Optional.empty()))) {
        field.set(message, converted(value, field.getType()));
      } else if (structure.isPresent() && field.get(message) instanceof Collection<?> list) {
        Object element = structure.get().getConstructor().newInstance();
        fill(element, version, values);
        ((Collection<Object>) list).add(element);
      }
    }
  }

  private static Optional<Class<?>> structureIn(Field field) {
    Type type =
        field.getType() == List.class
            ? field.getGenericType()
            : field.getType().getGenericSuperclass();
    return type instanceof ParameterizedType list
            && list.getActualTypeArguments()[0] instanceof Class<?> element
            && Message.class.isAssignableFrom(element)
        ? Optional.of(element)
        : Optional.empty();
  }

  /** An empty {@link Optional} stands for null, and a single value also for a list of it. */
  private static @Nullable Object converted(Object value, Class<?> type)
      throws ReflectiveOperationException {
    return switch (value) {
      case Optional<?> _ -> null;
      case Integer it when type == byte.class -> Byte.valueOf(it.byteValue());
      case Integer it when type == short.class -> Short.valueOf(it.shortValue());
      case List<?> _ -> type == List.class ? value : type.getConstructor().newInstance();
      default -> type == List.class ? List.of(value) : value;
    };
  }

  /** Returns the errors at all depths of a response. */
  static Set<Errors> errorsIn(ApiMessage response) {
    return Pattern.compile("[eE]rrorCode=(-?[1-9]\\d*)")
        .matcher(response.toString())
        .results()
        .map(it -> Errors.forCode(Short.parseShort(it.group(1))))
        .collect(Collectors.toSet());
  }
}
