package io.dure.console.access;

import io.dure.console.http.Answer;
import io.dure.console.http.Page;
import io.dure.console.login.Visitor;
import io.dure.console.node.UserQuotas;
import io.dure.console.node.UserQuotas.Kind;

/**
 * Applies a visitor's quotas to the pages. As for Kafka clients, a request may take the user beyond
 * the quota, and the next one has to wait. It is rejected with 429 and {@code Retry-After}: a
 * delayed request would hold a place that other users need.
 */
public record VisitorQuotas(UserQuotas quotas, Visitor visitor) {
  private static final String ANONYMOUS = "User:ANONYMOUS";

  /** Returns a page that is served only within the quota. The page has to {@link #count}. */
  public Page limiting(Kind kind, Page page) {
    return query -> {
      long seconds = Math.ceilDiv(quotas.waitMs(kind, principal()), 1_000L);
      return seconds == 0
          ? page.answer(query)
          : Answer.refused(
                  429,
                  "the quota %s of %s is used up; try again in %d s"
                      .formatted(kind.key(), principal(), seconds))
              .with("Retry-After", String.valueOf(seconds));
    };
  }

  /** Returns a page of records whose responses count as consumed bytes. */
  public Page consuming(Page page) {
    return limiting(
        Kind.CONSUME,
        query -> {
          Answer answer = page.answer(query);
          count(Kind.CONSUME, answer.body().length);
          return answer;
        });
  }

  public void count(Kind kind, long amount) {
    quotas.count(kind, principal(), amount);
  }

  private String principal() {
    return visitor.principal().isEmpty() ? ANONYMOUS : visitor.principal();
  }
}
