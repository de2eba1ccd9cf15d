package io.dure.broker.request;

import io.dure.metadata.Access;
import io.dure.security.Author;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * What a broker needs to act for the author of a setting, long after the request. Thread-safe.
 *
 * @param access returns the author's current permissions; empty until the broker knows the ACLs
 * @param allowance returns the author's quotas for a write of so many bytes
 * @param audit records changes and their cause, without blocking
 */
public record Delegation(
    Function<Author, Optional<Access>> access,
    BiFunction<Author, Integer, Allowance> allowance,
    BiConsumer<String, List<String>> audit) {
  /** The client ID that selects the author's quotas. */
  public static final String CLIENT_ID = "dure-broker";
}
