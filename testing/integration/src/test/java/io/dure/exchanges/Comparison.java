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
 * Compares Dure's responses with the recorded responses of Apache Kafka. Error messages may differ.
 * Any other difference must be listed in on-purpose.txt with the expected response and a reason.
 *
 * @param different the requests whose responses differ, each with both responses
 * @param intended the number of differences listed in on-purpose.txt
 * @param wordings the requests whose responses differ only in an error message, each with both
 *     responses
 */
public record Comparison(
    int requests, List<String> different, int intended, List<String> wordings) {
  private static final Pattern ERROR_MESSAGE =
      Pattern.compile("(error_message|status_detail): \"[^\"]*\"");
  private static final Path ON_PURPOSE = Family.DIRECTORY.resolve("on-purpose.txt");
  private static final String STALE = " (run ./dev exchanges to update the recordings)";

  /** Sends all requests of a family to the broker on the given port. */
  public static Comparison of(Family family, int port) throws Exception {
    return of(family.recorded().responses(), family.run(port), Recording.read(ON_PURPOSE));
  }

  /** Sends all requests of a family to the broker on the given port. */
  public static Comparison of(FileFamily family, int port) throws Exception {
    return of(family.recorded().responses(), family.run(port), family.onPurpose());
  }

  static Comparison of(
      Map<RequestKey, String> recorded, Map<RequestKey, String> ours, Recording onPurpose)
      throws IOException {
    Map<RequestKey, String> theirs = SharedResponses.unfold(recorded, ours.keySet());
    // A shared intention does not apply to a user whom the recording lists separately.
    var sharing = new LinkedHashSet<>(ours.keySet());
    sharing.removeAll(recorded.keySet());
    Map<RequestKey, String> intentions = SharedResponses.unfold(onPurpose.responses(), sharing);
    List<String> different = new ArrayList<>();
    List<String> wordings = new ArrayList<>();
    int intended = 0;
    var all = new LinkedHashSet<>(theirs.keySet());
    all.addAll(ours.keySet());
    for (RequestKey request : all) {
      String their = theirs.getOrDefault(request, "no recorded response" + STALE);
      String our = ours.getOrDefault(request, "not sent");
      if (their.equals(Exchange.UNSUPPORTED)) {
        continue;
      }
      String both = request + "\n  kafka: " + their + "\n  ours:  " + our;
      Optional<String> told = Optional.ofNullable(intentions.get(request));
      if (withoutErrorMessages(their).equals(withoutErrorMessages(our))) {
        if (told.isPresent()) {
          different.add(both + "\n  the responses match, but on-purpose.txt lists a difference");
        } else if (!their.equals(our)) {
          wordings.add(both);
        }
      } else if (told.isPresent()
          && withoutErrorMessages(told.get()).equals(withoutErrorMessages(our))) {
        intended++;
      } else {
        different.add(ours.containsKey(request) ? both : both + STALE);
      }
    }
    return new Comparison(all.size(), different, intended, wordings);
  }

  /** Returns the requests that are listed in on-purpose.txt but are never sent. */
  public static List<String> unusedIntendedDifferences() throws IOException {
    var unasked = new LinkedHashSet<>(Recording.read(ON_PURPOSE).responses().keySet());
    for (Family family : Family.values()) {
      unasked.removeAll(family.recorded().responses().keySet());
    }
    for (List<FileFamily> directory :
        List.of(List.of(FileFamily.EVERY_VERSION), FileFamily.authorization())) {
      var titles = new LinkedHashSet<String>();
      for (FileFamily family : directory) {
        family.recorded().responses().keySet().forEach(request -> titles.add(request.title()));
      }
      directory.getFirst().onPurpose().responses().keySet().stream()
          .filter(request -> !titles.contains(request.title()))
          .forEach(unasked::add);
    }
    return unasked.stream().map(RequestKey::toString).toList();
  }

  static String withoutErrorMessages(String response) {
    return ERROR_MESSAGE.matcher(response).replaceAll("$1: …");
  }
}
