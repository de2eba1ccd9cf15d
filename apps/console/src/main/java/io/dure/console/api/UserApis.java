package io.dure.console.api;

import io.dure.http.Page;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.http.login.ConsoleUser;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Provides a separate {@link Api} for each user, limited to what that user may see. Instances are
 * cached because they retain computed results. Thread-safe.
 */
public final class UserApis implements Page {
  private static final int MAX_USERS = 100;

  private final Function<ConsoleUser, Api> factory;
  private final Map<ConsoleUser, Api> apis =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<ConsoleUser, Api> eldest) {
          return size() > MAX_USERS;
        }
      };

  public UserApis(Function<ConsoleUser, Api> factory) {
    this.factory = factory;
  }

  @Override
  public Response handle(Query query) throws java.io.IOException {
    return of(query.user()).handle(query);
  }

  private synchronized Api of(ConsoleUser user) {
    return apis.computeIfAbsent(user, factory);
  }
}
