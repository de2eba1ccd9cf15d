package io.dure.console.api;

import io.dure.http.Query;
import java.util.List;
import java.util.function.Function;

/**
 * The position of a page in a list.
 *
 * @param page the maximum number of entries
 */
record Paging(int total, int from, int page) {
  /** Returns the page that starts at the index in {@code parameter}. */
  static Paging of(Query query, String parameter, List<?> all, int page) {
    return new Paging(all.size(), (int) query.number(parameter, 0, 0, Integer.MAX_VALUE), page);
  }

  /** Returns the entries of this page, converted for the response. */
  <T, R> List<R> map(List<T> all, Function<T, R> mapper) {
    return all.stream().skip(from).limit(page).map(mapper).toList();
  }
}
