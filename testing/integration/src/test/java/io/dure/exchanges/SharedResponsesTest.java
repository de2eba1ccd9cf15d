package io.dure.exchanges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class SharedResponsesTest {
  private static RequestKey by(String user) {
    return new RequestKey(ApiKeys.FETCH, 12, "a topic", user);
  }

  private static Map<RequestKey, String> answers(String... usersAndResponses) {
    var responses = new LinkedHashMap<RequestKey, String>();
    for (int i = 0; i < usersAndResponses.length; i += 2) {
      responses.put(by(usersAndResponses[i]), usersAndResponses[i + 1]);
    }
    return responses;
  }

  @Test
  void mostFrequentResponseIsRecordedOncePerUserPrefix() {
    Map<RequestKey, String> responses =
        answers(
            "nobody", "denied", "only-a", "denied", "only-b", "read", "only-c", "denied", "only-d",
            "denied", "not-a", "denied");

    Map<RequestKey, String> folded = SharedResponses.fold(responses);

    assertThat(folded)
        .containsExactly(
            entry(by("nobody"), "denied"),
            entry(by("only-*"), "denied"),
            entry(by("only-b"), "read"),
            entry(by("not-a"), "denied"));
    assertThat(SharedResponses.unfold(folded, responses.keySet())).isEqualTo(responses);
  }

  @Test
  void unusedSharedResponseIsRetained() {
    Map<RequestKey, String> recorded = answers("only-*", "denied", "bob", "read");

    assertThat(SharedResponses.unfold(recorded, answers("bob", "").keySet())).isEqualTo(recorded);
  }
}
