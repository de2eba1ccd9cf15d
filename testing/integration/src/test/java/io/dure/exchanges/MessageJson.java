package io.dure.exchanges;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.InvocationTargetException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;

/**
 * Converts Kafka messages and their nested structures to and from JSON using Kafka's generated
 * converters.
 */
final class MessageJson {
  private MessageJson() {}

  static JsonNode write(Message message, int version) {
    return (JsonNode)
        call(
            message.getClass(),
            "write",
            new Class<?>[] {message.getClass(), short.class},
            message,
            (short) version);
  }

  /**
   * @throws IllegalArgumentException if a value does not match the type of its field
   */
  static ApiMessage read(Class<? extends ApiMessage> type, JsonNode json, int version) {
    return (ApiMessage)
        call(type, "read", new Class<?>[] {JsonNode.class, short.class}, json, (short) version);
  }

  /**
   * Invokes a converter method. The converter for a message is a class in the same package; the
   * converters for its nested structures are nested in that class.
   */
  private static Object call(Class<?> of, String name, Class<?>[] types, Object... arguments) {
    String[] names = of.getName().split("\\$");
    String converter =
        names[0] + "JsonConverter" + (names.length == 1 ? "" : "$" + names[1] + "JsonConverter");
    try {
      return Class.forName(converter).getMethod(name, types).invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(e.getCause().getMessage(), e);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError("the structure of Kafka's generated message classes has changed", e);
    }
  }
}
