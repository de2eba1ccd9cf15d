package io.dure.console.api;

import io.dure.console.http.Answer;
import io.dure.console.http.Page;
import io.dure.console.http.Query;
import io.dure.console.login.Visitor;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Gives each visitor an {@link Api} of his own, which shows what he may see. It is kept, as it
 * remembers what was computed for him. Thread-safe.
 */
public final class VisitorApis implements Page {
  private static final int MOST = 100;

  private final Function<Visitor, Api> maker;
  private final Map<Visitor, Api> apis =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Visitor, Api> eldest) {
          return size() > MOST;
        }
      };

  public VisitorApis(Function<Visitor, Api> maker) {
    this.maker = maker;
  }

  @Override
  public Answer answer(Query query) throws java.io.IOException {
    return of(query.visitor()).answer(query);
  }

  private synchronized Api of(Visitor visitor) {
    return apis.computeIfAbsent(visitor, maker);
  }
}
