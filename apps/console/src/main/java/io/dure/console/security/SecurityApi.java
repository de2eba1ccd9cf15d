package io.dure.console.security;

import io.dure.console.access.UserPermissions;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.NodeView;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.util.EnumMap;
import java.util.Map;

/** Determines what the Security view offers to a user. */
public record SecurityApi(NodeView nodeView, UserPermissions permissions, boolean mayWrite) {
  /** Returns whether the user may see any part of the Security view. */
  public static boolean isOffered(UserPermissions permissions) {
    return permissions.showsCluster() || permissions.showsOnCluster(AclOperation.DESCRIBE_CONFIGS);
  }

  /**
   * Returns whether the user is anonymous on a secure cluster. Such a user is a super user while
   * plaintext clients are allowed, but must not grant lasting access.
   */
  private boolean needsAuthentication() {
    return nodeView.security().isSecure() && permissions.user().isAnonymous();
  }

  /** Returns what the view should offer, and the valid operations of each resource type. */
  public Response summary(Query query) {
    var json =
        new JsonWriter().begin().put("authorizer", nodeView.security().authorizer().isPresent());
    json.put("describe", permissions.showsCluster())
        .put(
            "alter",
            mayWrite && permissions.showsOnCluster(AclOperation.ALTER) && !needsAuthentication())
        .put("logins", nodeView.security().hasLogins())
        .put("describeQuotas", permissions.showsOnCluster(AclOperation.DESCRIBE_CONFIGS))
        .put("alterQuotas", mayWrite && permissions.showsOnCluster(AclOperation.ALTER_CONFIGS));
    Map<ResourceType, Object> operations = new EnumMap<>(ResourceType.class);
    for (ResourceType type : ResourceType.values()) {
      operations.put(type, type.operations());
    }
    return Response.json(json.put("operations", operations).end().toString());
  }
}
