package io.dure.http;

import io.dure.http.login.Accounts;
import java.util.Optional;

/** Writes the records that are posted to a topic on the registry's port. */
public interface RecordPosts {
  /**
   * Blocks until the records are committed or rejected.
   *
   * @param query has the request's user
   * @param accounts empty if the port requires no login
   */
  Response post(
      String topic, String contentType, Query query, byte[] body, Optional<Accounts> accounts);
}
