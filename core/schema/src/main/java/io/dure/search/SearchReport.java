package io.dure.search;

import io.dure.search.Verdict.Reason;
import io.dure.search.Verdict.Unexamined;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What a search must tell the user in addition to its matches. Not thread-safe. */
public final class SearchReport {
  /**
   * @param count the number of records that were not examined for this reason; may be 0
   * @param message what happened and what to do, without the count
   */
  public record Notice(String code, long count, String message) {
    /** Returns the notice as one sentence. */
    public String text() {
      return count == 0
          ? message
          : String.format(
              Locale.ROOT,
              "%,d %s could not be examined: %s",
              count,
              count == 1 ? "record" : "records",
              message);
    }
  }

  private final Map<Reason, Long> counts = new EnumMap<>(Reason.class);
  private final Map<Reason, String> firstDetails = new EnumMap<>(Reason.class);

  public void add(Unexamined verdict, long records) {
    counts.merge(verdict.reason(), records, Long::sum);
    firstDetails.putIfAbsent(verdict.reason(), verdict.detail());
  }

  /** Returns a notice for each reason, and one for the fields that no record had. */
  public List<Notice> notices(Map<String, Boolean> fieldPresence) {
    List<Notice> notices = new ArrayList<>();
    counts.forEach((reason, count) -> {
      String detail = firstDetails.getOrDefault(reason, "");
      String cause = detail.isEmpty() ? reason.cause : reason.cause + " (" + detail + ")";
      notices.add(new Notice(reason.code(), count, cause + "; " + reason.remedy));
    });
    List<String> missing =
        fieldPresence.entrySet().stream()
            .filter(field -> !field.getValue())
            .map(Map.Entry::getKey)
            .toList();
    if (!missing.isEmpty()) {
      String message = "no record that was tested has the field " + String.join(" or ", missing);
      notices.add(new Notice("missing_field", 0, message + "; check the spelling and the path"));
    }
    return notices;
  }
}
