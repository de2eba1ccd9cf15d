package io.dure.broker.security;

import io.dure.broker.request.Cluster;
import io.dure.metadata.Access;
import io.dure.security.Authorizer;
import io.dure.wire.AdminFrame;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Determines the permissions of the sender of each request from the ACLs in this node's latest
 * image. Thread-safe.
 *
 * <p>Clients treat a denial as final, so the creation of a topic is denied only after a short wait,
 * in case another broker has just created it.
 */
public final class Authorization {
  private static final Optional<Access> EVERYTHING = Optional.of(Access.ALL);

  private final Optional<Authorizer> authorizer;
  private final Cluster cluster;
  private final AccessLog log;

  /**
   * @param authorizer empty if all operations are allowed for all users
   */
  public Authorization(Optional<Authorizer> authorizer, Cluster cluster, AccessLog log) {
    this.authorizer = authorizer;
    this.cluster = cluster;
    this.log = log;
  }

  /**
   * Returns a client's permissions for a request. Returns empty until this node has caught up with
   * the metadata after startup, because stale ACLs could grant a revoked permission or miss a new
   * one. Super users do not depend on ACLs.
   *
   * @param host the client's IP address
   */
  public Optional<Access> of(ApiKeys api, String principal, String host) {
    return of(api.name, needsPermissions(api), principal, host);
  }

  /** Like {@link #of(ApiKeys, String, String)}, but for an admin API request. */
  public Optional<Access> ofAdmin(String principal, String host) {
    return of(AdminFrame.NAME, true, principal, host);
  }

  private Optional<Access> of(String api, boolean needsPermissions, String principal, String host) {
    if (authorizer.isEmpty()) {
      return EVERYTHING;
    }
    Authorizer rules = authorizer.get();
    if (needsPermissions && !rules.isSuperUser(principal) && !cluster.hasCaughtUp()) {
      return Optional.empty();
    }
    return Optional.of(
        new ClientAccess(rules.permissionsOf(principal, host, cluster.image().acls()), api, log));
  }

  private static boolean needsPermissions(ApiKeys api) {
    return api != ApiKeys.API_VERSIONS
        && api != ApiKeys.SASL_HANDSHAKE
        && api != ApiKeys.SASL_AUTHENTICATE;
  }
}
