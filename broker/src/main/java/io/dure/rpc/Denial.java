package io.dure.rpc;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Optional;

/**
 * An operation that a client was denied, once or several times.
 *
 * @param principal in Kafka's notation
 * @param host the client's IP address
 * @param rule the ACL that denies it; empty if none allows it
 * @param times how often since {@code firstMs}
 * @param firstMs milliseconds since 1970, as {@code lastMs}
 */
public record Denial(
    String principal,
    String host,
    AclOperation operation,
    ResourceType type,
    String name,
    Optional<Acl> rule,
    long times,
    long firstMs,
    long lastMs) {}
