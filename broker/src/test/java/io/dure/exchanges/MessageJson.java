package io.dure.exchanges;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.InvocationTargetException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;

/**
 * Converts Kafka messages, and parts of them, from and to JSON with Kafka's generated converters.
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
   * @throws IllegalArgumentException if a value is not of its field's type
   */
  static ApiMessage read(Class<? extends ApiMessage> type, JsonNode json, int version) {
    return (ApiMessage)
        call(type, "read", new Class<?>[] {JsonNode.class, short.class}, json, (short) version);
  }

  /** The converter of a message is a class in the same package; that of a part is nested in it. */
  private static Object call(Class<?> of, String name, Class<?>[] types, Object... arguments) {
    String[] names = of.getName().split("\\$");
    String converter =
        names[0] + "JsonConverter" + (names.length == 1 ? "" : "$" + names[1] + "JsonConverter");
    try {
      return Class.forName(converter).getMethod(name, types).invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(e.getCause().getMessage(), e);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError("Kafka's messages are built otherwise than they were", e);
    }
  }
}
