package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Compares the responses of Dure with the recorded ones of Apache Kafka. Error messages may differ.
 * Any other difference must be listed in on-purpose.txt, with the response and its reason.
 *
 * @param different each request with another response, with both responses
 * @param intended number of differences listed in on-purpose.txt
 * @param wordings responses that differ only in an error message, with both
 */
public record Comparison(
    int questions, List<String> different, int intended, List<String> wordings) {
  private static final Pattern WORDS = Pattern.compile("error_message: \"[^\"]*\"");
  private static final Path ON_PURPOSE = Family.FOLDER.resolve("on-purpose.txt");
  private static final String STALE = " (./dev exchanges records anew)";

  /** Sends all requests of a family to the broker at this port. */
  public static Comparison of(Family family, int port) throws Exception {
    return of(family.recorded().answers(), family.ask(port), Recording.read(ON_PURPOSE));
  }

  /** Sends all requests of a family to the broker at this port. */
  public static Comparison of(RightsFamily family, int port) throws Exception {
    return of(family.recorded().answers(), family.ask(port), RightsFamily.onPurpose());
  }

  static Comparison of(
      Map<Question, String> recorded, Map<Question, String> ours, Recording onPurpose)
      throws IOException {
    Map<Question, String> theirs = SharedAnswers.unfold(recorded, ours.keySet());
    Map<Question, String> intentions = SharedAnswers.unfold(onPurpose.answers(), ours.keySet());
    List<String> different = new ArrayList<>();
    List<String> wordings = new ArrayList<>();
    int intended = 0;
    var all = new LinkedHashSet<>(theirs.keySet());
    all.addAll(ours.keySet());
    for (Question question : all) {
      String their = theirs.getOrDefault(question, "nothing is recorded" + STALE);
      String our = ours.getOrDefault(question, "not asked");
      if (their.equals(Exchange.NOT_SERVED)) {
        continue;
      }
      String both = question + "\n  kafka: " + their + "\n  ours:  " + our;
      Optional<String> told = Optional.ofNullable(intentions.get(question));
      if (withoutWords(their).equals(withoutWords(our))) {
        if (told.isPresent()) {
          different.add(both + "\n  is the same, but on-purpose.txt tells of a difference");
        } else if (!their.equals(our)) {
          wordings.add(both);
        }
      } else if (told.isPresent() && withoutWords(told.get()).equals(withoutWords(our))) {
        intended++;
      } else {
        different.add(ours.containsKey(question) ? both : both + STALE);
      }
    }
    return new Comparison(all.size(), different, intended, wordings);
  }

  /** Requests that are in on-purpose.txt and are never sent. */
  public static List<String> neverAsked() throws IOException {
    var unasked = new LinkedHashSet<>(Recording.read(ON_PURPOSE).answers().keySet());
    for (Family family : Family.values()) {
      unasked.removeAll(family.recorded().answers().keySet());
    }
    var titles = new LinkedHashSet<String>();
    for (RightsFamily family : RightsFamily.all()) {
      family.recorded().answers().keySet().forEach(question -> titles.add(question.title()));
    }
    RightsFamily.onPurpose().answers().keySet().stream()
        .filter(question -> !titles.contains(question.title()))
        .forEach(unasked::add);
    return unasked.stream().map(Question::toString).toList();
  }

  static String withoutWords(String answer) {
    return WORDS.matcher(answer).replaceAll("error_message: …");
  }
}
