package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.wire.Apis;
import io.dure.wire.ClientActivity;
import io.dure.wire.WireError;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Message;
import org.junit.jupiter.api.Test;

class ResponseErrorsTest {
  private final List<WireError> counted = new ArrayList<>();
  private final ClientActivity activity =
      new ClientActivity() {
        @Override
        public void onError(WireError error, String api, String topic) {
          counted.add(error);
        }
      };

  @Test
  void everyErrorFieldOfEveryResponseIsCounted() throws ReflectiveOperationException {
    for (ApiKeys api : Apis.table().keySet()) {
      Message response = api.messageType.newResponse();
      assertThat(ResponseErrors.count(response, api.name, activity)).isZero();

      int fields = fail(response);

      assertThat(ResponseErrors.count(response, api.name, activity))
          .as(api.name)
          .isEqualTo(fields)
          .isPositive();
    }
    assertThat(counted).containsOnly(WireError.POLICY_VIOLATION);
  }

  /** Gives each list one entry, sets all error codes, and returns their number. */
  @SuppressWarnings("unchecked") // the entry has the element type of its list
  private static int fail(Object message) throws ReflectiveOperationException {
    int count = 0;
    for (Field field : message.getClass().getDeclaredFields()) {
      field.setAccessible(true);
      if (field.getName().endsWith("rrorCode") && !field.getName().startsWith("topicConfig")) {
        field.setShort(message, WireError.POLICY_VIOLATION.code());
        count++;
      } else if (field.get(message) instanceof Collection<?> list
          && (list instanceof ArrayList
                  ? field.getGenericType()
                  : list.getClass().getGenericSuperclass())
              instanceof ParameterizedType type
          && type.getActualTypeArguments()[0] instanceof Class<?> element
          && Message.class.isAssignableFrom(element)) {
        Object entry = element.getConstructor().newInstance();
        count += fail(entry);
        ((Collection<Object>) list).add(entry);
      } else if (field.get(message) instanceof Message part) {
        count += fail(part);
      }
    }
    return count;
  }
}
