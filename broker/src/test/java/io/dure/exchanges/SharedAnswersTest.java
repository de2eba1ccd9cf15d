package io.dure.exchanges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class SharedAnswersTest {
  private static Question by(String user) {
    return new Question(ApiKeys.FETCH, 12, "a topic", user);
  }

  private static Map<Question, String> answers(String... usersAndAnswers) {
    var answers = new LinkedHashMap<Question, String>();
    for (int i = 0; i < usersAndAnswers.length; i += 2) {
      answers.put(by(usersAndAnswers[i]), usersAndAnswers[i + 1]);
    }
    return answers;
  }

  @Test
  void whatMostUsersOfOneBeginningGotIsThereOnceAndTheOthersAreNamed() {
    Map<Question, String> answers =
        answers(
            "nobody", "denied", "only-a", "denied", "only-b", "read", "only-c", "denied", "only-d",
            "denied", "not-a", "denied");

    Map<Question, String> folded = SharedAnswers.fold(answers);

    assertThat(folded)
        .containsExactly(
            entry(by("nobody"), "denied"),
            entry(by("only-*"), "denied"),
            entry(by("only-b"), "read"),
            entry(by("not-a"), "denied"));
    assertThat(SharedAnswers.unfold(folded, answers.keySet())).isEqualTo(answers);
  }

  @Test
  void aSharedAnswerThatNobodyAskedForStays() {
    Map<Question, String> recorded = answers("only-*", "denied", "bob", "read");

    assertThat(SharedAnswers.unfold(recorded, answers("bob", "").keySet())).isEqualTo(recorded);
  }
}
