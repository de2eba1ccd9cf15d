package io.dure.console.security;

import io.dure.console.access.UserPermissions;
import io.dure.console.http.Page;
import io.dure.console.http.Response;
import io.dure.console.node.NodeView;
import io.dure.console.node.SecurityClient;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.util.Map;

/**
 * The pages under {@code /api/security} for one user. Each page requires the permission on the
 * cluster that the corresponding Kafka request requires.
 */
public final class SecurityApi {
  private final SecurityClient client;
  private final UserPermissions permissions;
  private final boolean mayWrite;
  private final UserApi users;
  private final AclApi acls;
  private final QuotaApi quotas;

  public SecurityApi(
      NodeView nodeView, SecurityClient client, UserPermissions permissions, boolean mayWrite) {
    this.client = client;
    this.permissions = permissions;
    this.mayWrite = mayWrite;
    this.users = new UserApi(nodeView, client, permissions.visitor());
    this.acls = new AclApi(nodeView, client, permissions.visitor());
    this.quotas = new QuotaApi(nodeView, client);
  }

  /** Returns whether the user may see any part of the Security view. */
  public static boolean isOffered(UserPermissions permissions) {
    return permissions.showsCluster() || shows(permissions, AclOperation.DESCRIBE_CONFIGS);
  }

  /** Returns the pages for GET requests, by path. */
  public Map<String, Page> reads() {
    return Map.of(
        "/api/security", _ -> summary(),
        "/api/security/users", requiring(AclOperation.DESCRIBE, users::list),
        "/api/security/acls", requiring(AclOperation.DESCRIBE, acls::list),
        "/api/security/acls/add", requiring(AclOperation.ALTER, acls::previewAdd),
        "/api/security/acls/remove", requiring(AclOperation.ALTER, acls::previewRemove),
        "/api/security/quotas", requiring(AclOperation.DESCRIBE_CONFIGS, quotas::list));
  }

  /** Returns the pages for POST requests, by path. */
  public Map<String, Page> changes() {
    return Map.of(
        "/api/security/users/create", changingAccess(users::create),
        "/api/security/users/password", changingAccess(users::changePassword),
        "/api/security/users/delete", changingAccess(users::delete),
        "/api/security/acls/add", changingAccess(acls::add),
        "/api/security/acls/remove", changingAccess(acls::remove),
        "/api/security/quotas/set", requiring(AclOperation.ALTER_CONFIGS, quotas::set),
        "/api/security/quotas/remove", requiring(AclOperation.ALTER_CONFIGS, quotas::remove));
  }

  private Page requiring(AclOperation operation, Page page) {
    return query -> {
      permissions.require(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
      return page.answer(query);
    };
  }

  /** Wraps a page that changes passwords or ACLs. */
  private Page changingAccess(Page page) {
    return requiring(
        AclOperation.ALTER,
        query ->
            needsAuthentication()
                ? Response.rejected(
                    403,
                    "on a secure cluster, ANONYMOUS cannot change users or ACLs; log in as"
                        + " another user")
                : page.answer(query));
  }

  /**
   * Returns whether the user is anonymous on a secure cluster. Such a user is a super user while
   * plaintext clients are allowed, but must not grant lasting access.
   */
  private boolean needsAuthentication() {
    return client.isSecure() && permissions.visitor().isAnonymous();
  }

  /** Returns what the view should offer, and the valid operations of each resource type. */
  private Response summary() {
    var json = new JsonWriter().begin().put("authorizer", client.authorizer().isPresent());
    json.put("describe", permissions.showsCluster())
        .put("alter", mayWrite && shows(permissions, AclOperation.ALTER) && !needsAuthentication())
        .put("describeQuotas", shows(permissions, AclOperation.DESCRIBE_CONFIGS))
        .put("alterQuotas", mayWrite && shows(permissions, AclOperation.ALTER_CONFIGS));
    json.object(
        "operations",
        into -> {
          for (ResourceType type : ResourceType.values()) {
            into.array(type.name(), all -> type.operations().forEach(it -> all.item(it.name())));
          }
        });
    return Response.json(json.end().toString());
  }

  private static boolean shows(UserPermissions permissions, AclOperation operation) {
    return permissions.shows(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }
}
