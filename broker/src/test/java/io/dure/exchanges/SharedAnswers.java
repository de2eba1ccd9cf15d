package io.dure.exchanges;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Shortens recordings of many users. Where most users whose names begin with the same word got the
 * same answer, it is recorded once: that of "only-*" is the answer to each user only-… who is not
 * named. Stateless.
 */
final class SharedAnswers {
  /** Fewer users than this are named. */
  private static final int MANY = 4;

  private SharedAnswers() {}

  static Map<Question, String> fold(Map<Question, String> answers) {
    var counts = new HashMap<Question, Map<String, Integer>>();
    answers.forEach((question, answer) ->
        counts
            .computeIfAbsent(kin(question), _ -> new LinkedHashMap<>())
            .merge(answer, 1, Integer::sum));
    var folded = new LinkedHashMap<Question, String>();
    answers.forEach((question, answer) -> {
      Question kin = kin(question);
      Map<String, Integer> given = counts.get(kin);
      boolean isShared =
          given.values().stream().mapToInt(Integer::intValue).sum() >= MANY
              && answer.equals(mostFrequent(given));
      folded.put(isShared ? kin : question, answer);
    });
    return folded;
  }

  /** Returns the recorded answers with one for each user who was asked. */
  static Map<Question, String> unfold(Map<Question, String> recorded, Set<Question> asked) {
    var answers = new LinkedHashMap<>(recorded);
    for (Question question : asked) {
      Question kin = kin(question);
      if (recorded.containsKey(kin)) {
        answers.remove(kin);
        answers.putIfAbsent(question, recorded.get(kin));
      }
    }
    return answers;
  }

  /** The question as recorded for all whose names begin with the same word. */
  private static Question kin(Question question) {
    int end = question.user().indexOf('-');
    return end < 0
        ? question
        : new Question(
            question.api(),
            question.version(),
            question.what(),
            question.user().substring(0, end) + "-*");
  }

  /** The first of those that were given most often. */
  private static String mostFrequent(Map<String, Integer> given) {
    int most = Collections.max(given.values());
    return given.entrySet().stream()
        .filter(each -> each.getValue() == most)
        .findFirst()
        .orElseThrow()
        .getKey();
  }
}
