package io.dure.rpc;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Optional;

/**
 * An operation that was denied to a client one or more times.
 *
 * @param principal the principal in Kafka's notation
 * @param host the client's IP address
 * @param rule the ACL that denies the operation; empty if it was denied because no ACL allows it
 * @param times the number of denials since {@code firstMs}
 * @param firstMs milliseconds since the Unix epoch, like {@code lastMs}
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
