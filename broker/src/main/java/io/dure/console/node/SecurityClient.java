package io.dure.console.node;

import io.dure.metadata.QuotaEntity;
import io.dure.security.Acl;
import io.dure.security.Authorizer;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Changes users, ACLs and quotas with Kafka's requests. The requests are sent with the broker's
 * permissions, so the caller must authorize the user. A change blocks, and throws {@link
 * ClusterClient.Rejected} if the cluster rejects it.
 */
public interface SecurityClient {
  /** Returns whether the cluster was created as a secure cluster, or was converted to one. */
  boolean isSecure();

  /** Returns the rules by which this broker evaluates ACLs, or empty if ACLs are disabled. */
  Optional<Authorizer> authorizer();

  /** Derives a credential from the password and stores it. The password itself is not sent. */
  void setPassword(String user, ScramMechanism mechanism, String password);

  void deleteCredential(String user, ScramMechanism mechanism);

  void createAcls(List<Acl> acls);

  /** Deletes exactly these ACLs. */
  void deleteAcls(List<Acl> acls);

  /**
   * @param values the quotas to change, by Kafka's keys; an empty value removes the quota
   */
  void alterQuotas(QuotaEntity entity, Map<String, Optional<Double>> values);
}
