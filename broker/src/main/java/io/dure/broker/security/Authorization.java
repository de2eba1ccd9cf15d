package io.dure.broker.security;

import io.dure.broker.request.Access;
import io.dure.broker.request.Cluster;
import io.dure.security.Authorizer;
import io.dure.wire.AdminFrame;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Finds out what the sender of each request may do, by the ACLs in the newest image that this node
 * has. Thread-safe.
 */
public final class Authorization {
  private static final Optional<Access> EVERYTHING = Optional.of(Access.ALL);

  private final Optional<Authorizer> authorizer;
  private final Cluster cluster;
  private final AccessLog log;

  /**
   * @param authorizer empty: everybody may do everything
   */
  public Authorization(Optional<Authorizer> authorizer, Cluster cluster, AccessLog log) {
    this.authorizer = authorizer;
    this.cluster = cluster;
    this.log = log;
  }

  /**
   * What a client may do with one request. Empty while this node has not caught up with the
   * metadata after its start: by what it has, a right that was taken away meanwhile would still be
   * there, and a new one would not. Super users need no ACLs.
   *
   * @param host the client's IP address
   */
  public Optional<Access> of(ApiKeys api, String principal, String host) {
    return of(api.name, needsRights(api), principal, host);
  }

  /** As {@link #of(ApiKeys, String, String)}, for a request of the admin API. */
  public Optional<Access> ofAdmin(String principal, String host) {
    return of(AdminFrame.NAME, true, principal, host);
  }

  private Optional<Access> of(String api, boolean needsRights, String principal, String host) {
    if (authorizer.isEmpty()) {
      return EVERYTHING;
    }
    Authorizer rules = authorizer.get();
    if (needsRights && !rules.isSuperUser(principal) && !cluster.hasCaughtUp()) {
      return Optional.empty();
    }
    return Optional.of(
        new ClientAccess(rules.rightsOf(principal, host, cluster.image().acls()), api, log));
  }

  private static boolean needsRights(ApiKeys api) {
    return api != ApiKeys.API_VERSIONS
        && api != ApiKeys.SASL_HANDSHAKE
        && api != ApiKeys.SASL_AUTHENTICATE;
  }
}
