package io.dure.console.access;

import io.dure.console.http.Page;
import io.dure.console.http.Response;
import io.dure.console.login.ConsoleUser;
import io.dure.console.node.UserQuotas;
import io.dure.console.node.UserQuotas.Kind;

/**
 * Applies a user's quotas to the pages. As with Kafka clients, a request may exceed the quota, and
 * the next request is throttled. That request is rejected with 429 and {@code Retry-After}, because
 * a delayed request would occupy a slot that other users need.
 */
public record ConsoleQuotas(UserQuotas quotas, ConsoleUser visitor) {
  /** Returns a page that is served only within the quota. The page must call {@link #count}. */
  public Page limiting(Kind kind, Page page) {
    return query -> {
      long seconds = Math.ceilDiv(quotas.waitMs(kind, principal()), 1_000L);
      return seconds == 0
          ? page.answer(query)
          : Response.rejected(
                  429,
                  "the %s quota of %s is exceeded; try again in %d s"
                      .formatted(kind.key(), principal(), seconds))
              .with("Retry-After", String.valueOf(seconds));
    };
  }

  /** Returns a page of records whose responses count as consumed bytes. */
  public Page consuming(Page page) {
    return limiting(
        Kind.CONSUME,
        query -> {
          Response response = page.answer(query);
          count(Kind.CONSUME, response.body().length);
          return response;
        });
  }

  public void count(Kind kind, long amount) {
    quotas.count(kind, principal(), amount);
  }

  private String principal() {
    return visitor.isAnonymous() ? ConsoleUser.ANONYMOUS_PRINCIPAL : visitor.principal();
  }
}
