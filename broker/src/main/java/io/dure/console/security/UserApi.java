package io.dure.console.security;

import io.dure.admin.Grant;
import io.dure.console.http.Query;
import io.dure.console.http.Query.InvalidQueryException;
import io.dure.console.http.Response;
import io.dure.console.login.ConsoleUser;
import io.dure.console.node.NodeView;
import io.dure.console.node.SecurityClient;
import io.dure.metadata.ClusterImage;
import io.dure.security.Acl;
import io.dure.security.SaslText;
import io.dure.security.ScramMechanism;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Set;

/**
 * Lists, creates and deletes the users whose passwords are stored in the cluster, with the rules of
 * {@code dure user}. No message or response contains a password.
 */
final class UserApi {
  /** The longest name with which a user can log in to the console. */
  private static final int MAX_NAME_CHARS = 255;

  private static final int MAX_PASSWORD_CHARS = 1_024;

  private final NodeView nodeView;
  private final SecurityClient client;
  private final ConsoleUser visitor;

  UserApi(NodeView nodeView, SecurityClient client, ConsoleUser visitor) {
    this.nodeView = nodeView;
    this.client = client;
    this.visitor = visitor;
  }

  Response list(Query query) {
    ClusterImage image = nodeView.image();
    return Listing.of(
        query,
        "users",
        image.credentials().users(),
        name -> name,
        (json, name) -> {
          json.begin().put("name", name).put("acls", aclsOf(name, image).size());
          json.array(
              "mechanisms",
              into ->
                  image.credentials().of(name).keySet().stream()
                      .sorted()
                      .forEach(mechanism -> into.item(mechanism.saslName())));
          json.end();
        });
  }

  /** Creates a user. The ACLs are added first, so that a failed request can be repeated. */
  Response create(Query query) {
    String name = newName(query.required("user"));
    String password = password(query);
    List<Acl> acls = AclParameters.ofNewUser(query, principal(name));
    if (exists(name)) {
      return Response.rejected(
          409, "user %s already exists; change its password or add ACLs instead".formatted(name));
    }
    if (!acls.isEmpty()) {
      AclApi.requireAuthorizer(client);
      client.createAcls(acls);
    }
    setPassword(name, password);
    return done("created", name);
  }

  Response changePassword(Query query) {
    String name = query.required("user");
    String password = password(query);
    if (!exists(name)) {
      return unknown(name);
    }
    setPassword(name, password);
    return done("changed", name);
  }

  /** Kafka rejects a request that changes a user twice, so each mechanism has its own request. */
  private void setPassword(String name, String password) {
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      client.setPassword(name, mechanism, password);
    }
  }

  /** Deletes a user's credentials and then its ACLs. */
  Response delete(Query query) {
    String name = query.required("user");
    if (!query.value("confirm").orElse("").equals(name)) {
      throw new InvalidQueryException("type the name of the user to confirm the deletion");
    }
    if (visitor.principal().equals(principal(name))) {
      return Response.rejected(
          409,
          "cannot delete %s, because you are logged in as that user; log in as another user"
              .formatted(name));
    }
    ClusterImage image = nodeView.image();
    Set<ScramMechanism> mechanisms = image.credentials().of(name).keySet();
    List<Acl> acls = aclsOf(name, image);
    if (mechanisms.isEmpty() && acls.isEmpty()) {
      return unknown(name);
    }
    mechanisms.forEach(mechanism -> client.deleteCredential(name, mechanism));
    if (!acls.isEmpty()) {
      client.deleteAcls(acls);
    }
    return done("deleted", name);
  }

  private List<Acl> aclsOf(String name, ClusterImage image) {
    return client.authorizer().isPresent() ? AclApi.of(principal(name), image.acls()) : List.of();
  }

  private boolean exists(String name) {
    return !nodeView.image().credentials().of(name).isEmpty();
  }

  private static String principal(String name) {
    return ConsoleUser.USER_TYPE + name;
  }

  private static String newName(String name) {
    if (name.isBlank() || name.length() > MAX_NAME_CHARS || !SaslText.isPortable(name)) {
      throw new InvalidQueryException(
          ("a user name must not be blank, exceed %d characters, or contain characters that"
                  + " clients encode inconsistently")
              .formatted(MAX_NAME_CHARS));
    }
    if (Set.of(Acl.EVERYONE, ConsoleUser.ANONYMOUS_PRINCIPAL).contains(principal(name))) {
      throw new InvalidQueryException(
          name
              + " is reserved: its permissions would apply to other users; choose a different name");
    }
    if (Grant.isPrincipal(name)) {
      throw new InvalidQueryException(
          "specify the user name without a principal type: "
              + name.substring(name.indexOf(':') + 1));
    }
    return name;
  }

  private static String password(Query query) {
    String password = query.required("password");
    if (password.length() > MAX_PASSWORD_CHARS || !SaslText.isPortable(password)) {
      throw new InvalidQueryException(
          ("the password exceeds %d characters or contains characters that clients encode"
                  + " inconsistently; choose a different password")
              .formatted(MAX_PASSWORD_CHARS));
    }
    return password;
  }

  private static Response unknown(String name) {
    return Response.rejected(404, "the cluster stores no password for user " + name);
  }

  private static Response done(String what, String name) {
    return Response.json(new JsonWriter().begin().put(what, name).end().toString());
  }
}
