package io.dure.console.security;

import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.text.JsonWriter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Writes one page of a list, selected by the parameters {@code filter} and {@code from}. */
final class Listing {
  static final int PAGE = 100;

  private Listing() {}

  /**
   * @param text returns the text of an item that must contain the filter, ignoring case
   */
  static <T> Response of(
      Query query,
      String name,
      Collection<T> all,
      Function<T, String> text,
      Function<T, Record> row) {
    String filter = query.value("filter").orElse("").toLowerCase(Locale.ROOT);
    List<T> matching =
        all.stream()
            .filter(
                it -> filter.isEmpty() || text.apply(it).toLowerCase(Locale.ROOT).contains(filter))
            .toList();
    int lastPage = Math.max(0, matching.size() - 1) / PAGE * PAGE;
    long requested = query.number("from", 0, 0, Integer.MAX_VALUE);
    long from = requested < matching.size() ? requested : lastPage;
    var json =
        new JsonWriter().begin().put("total", matching.size()).put("from", from).put("page", PAGE);
    json.put(name, matching.stream().skip(from).limit(PAGE).map(row).toList());
    return Response.json(json.end().toString());
  }
}
